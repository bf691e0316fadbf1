// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.kv;

import java.util.List;
import org.kvorum.bytes.Bytes;
import org.osgi.annotation.versioning.ProviderType;

/** The result of a read. */
@ProviderType
public sealed interface RangeResult {
    /**
     * The keys found.
     *
     * @param revision the store's current revision when the read began, even if an older one was requested
     * @param kvs the encoded pairs ({@link org.kvorum.command.KeyValue}), limited and sorted as requested
     * @param more whether the limit left out further pairs
     * @param count the keys in the range at that revision, before limit and filters
     */
    record Rows(long revision, List<Bytes> kvs, boolean more, long count) implements RangeResult, TxnOpResult {}

    /** The requested revision is below the compact revision. */
    record Compacted(long compactRevision) implements RangeResult {}

    /** The requested revision does not exist yet. */
    record FutureRevision(long currentRevision) implements RangeResult {}
}
