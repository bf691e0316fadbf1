// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.kv;

import org.osgi.annotation.versioning.ProviderType;

/** The result of hashing the store. */
@ProviderType
public sealed interface KvHash {
    /**
     * A hash as etcd computes it.
     *
     * @param hash CRC-32C
     * @param compactRevision the compact revision at that time, -1 if never compacted
     * @param hashRevision the last revision that the hash includes
     * @param currentRevision the store's revision
     */
    record Value(int hash, long compactRevision, long hashRevision, long currentRevision) implements KvHash {}

    /** The requested revision is below the compact revision. */
    record Compacted() implements KvHash {}

    /** The requested revision does not exist yet. */
    record FutureRevision() implements KvHash {}
}
