// SPDX-License-Identifier: Apache-2.0
/**
 * An embedded server: {@link org.kvorum.embed.KvorumServer} runs a complete member in the caller's JVM. Thread-safe. If
 * a server cannot start, it throws a {@link org.kvorum.embed.KvorumServerException} with the message that the
 * standalone server would log.
 */
@Export
@Version("1.0.0")
@NullMarked
package org.kvorum.embed;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
