// SPDX-License-Identifier: Apache-2.0
/**
 * The Java client API for Kvorum and etcd: keys, watches, leases and locks, all obtained from a {@link Client}.
 * Implemented by {@code org.kvorum.client} over the network, and by {@code org.kvorum.local} for a member in the same
 * process. All methods are thread-safe, and only those of {@link SyncClient} block. Dependent stages and listeners
 * never run on the threads of a member, and may block.
 *
 * <p>A request that is rejected, or whose outcome is unknown, completes its future with {@link KvorumException}.
 */
@Export
@Version("1.1.0")
@NullMarked
package org.kvorum.api.client;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
