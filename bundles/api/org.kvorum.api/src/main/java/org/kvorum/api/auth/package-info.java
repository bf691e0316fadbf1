// SPDX-License-Identifier: Apache-2.0
/**
 * Users, roles, permissions and logins. {@code org.kvorum.auth} stores them and checks permissions; a member checks
 * every request of a client with it; a bundle can add another kind of token as a
 * {@link org.kvorum.api.auth.TokenProvider} service.
 */
@Export
@Version("1.0.0")
@NullMarked
package org.kvorum.api.auth;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
