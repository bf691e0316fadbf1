// SPDX-License-Identifier: Apache-2.0
/** Auth tokens. To add a kind of token, register a {@link org.kvorum.spi.auth.TokenProvider} as a service. */
@Export
@Version("1.0.0")
@NullMarked
package org.kvorum.spi.auth;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
