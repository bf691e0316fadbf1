// SPDX-License-Identifier: Apache-2.0
/**
 * A member in the caller's JVM: {@link org.kvorum.embed.KvorumServer} starts a complete server. Called by applications
 * and by tests, on any thread. If a server cannot start, it throws a {@link org.kvorum.embed.KvorumServerException}
 * with the same message as in the server's log.
 */
@Export
@Version("1.0.0")
@NullMarked
package org.kvorum.embed;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
