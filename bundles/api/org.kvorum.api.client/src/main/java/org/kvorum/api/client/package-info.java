// SPDX-License-Identifier: Apache-2.0
/**
 * Kvorum and etcd for Java: keys, watches, leases and locks, all reached from a {@link Client}. Implemented by
 * {@code org.kvorum.client} over the network, and by {@code org.kvorum.local} for a member in the same process. Any
 * thread may call; nothing blocks. In the same process, futures complete on the member's event loops, so dependent
 * stages must not block: use the {@code Async} methods, or call {@code join} on a thread of your own.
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
