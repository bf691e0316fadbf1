// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.kv;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.bytes.Bytes;
import org.osgi.annotation.versioning.ProviderType;

/** The result of applying a write. */
@ProviderType
public sealed interface WriteResult {
    /**
     * The result of a put.
     *
     * @param revision the revision that it created
     * @param prevKvs the previous encoded pair, if requested and existing; in a transaction, it may stay in the store
     */
    record Put(long revision, List<Bytes> prevKvs) implements WriteResult, TxnOpResult {
        /** Reads the previous pair, once; {@code null} if there is none. */
        public @Nullable Bytes prevKv() {
            return prevKvs.isEmpty() ? null : prevKvs.iterator().next();
        }
    }

    /**
     * The result of a delete.
     *
     * @param revision the revision that it created; the current one if nothing was deleted
     * @param deleted the number of deleted keys
     * @param prevKvs the previous encoded pairs in key order, if requested
     */
    record Deleted(long revision, long deleted, List<Bytes> prevKvs) implements WriteResult, TxnOpResult {}

    /**
     * The result of a transaction.
     *
     * @param revision the revision that it created; the current one if nothing changed
     * @param succeeded whether the success branch ran
     * @param responses one result for each operation of the branch that ran
     */
    record Txn(long revision, boolean succeeded, List<TxnOpResult> responses) implements WriteResult, TxnOpResult {}

    /** A write that was rejected; nothing changed. */
    record Refused(ErrorCode error) implements WriteResult {}
}
