// SPDX-License-Identifier: Apache-2.0
/**
 * Kvorum for Java in the same process: keys, watches, leases and locks without a network. Implemented by
 * {@code org.kvorum.local} for each member, called by other bundles and by applications that embed a member, on any
 * thread; nothing blocks. Futures complete on the member's event loops, so dependent stages must not block: use the
 * {@code Async} methods with an executor of your own, or call {@code join} on a thread of your own.
 *
 * <p>A request that is refused, or whose outcome is unknown, completes its future with {@link KvorumException}.
 */
@Export
@Version("1.0.0")
@NullMarked
package org.kvorum.api.client;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
