// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.client;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.concurrent.Futures;
import org.osgi.annotation.versioning.ProviderType;

/** The key-value API of a cluster. Thread-safe; see the package documentation for errors and threading. */
@ProviderType
public interface KvClient {
    /**
     * Service property of the services of a member in the same framework: the id of the cluster, a {@code Long}.
     * Revisions of different clusters cannot be compared.
     */
    String CLUSTER_ID = "kvorum.cluster.id";

    /** Reads keys. */
    CompletableFuture<GetResult> get(Get request);

    /** Reads one key. */
    default CompletableFuture<Optional<KvEntry>> get(Bytes key) {
        return get(Get.of(KeyRange.single(key))).thenApply(GetResult::first);
    }

    /** Reads one key. */
    default CompletableFuture<Optional<KvEntry>> get(String key) {
        return get(Bytes.utf8(key));
    }

    /** Writes a key. */
    CompletableFuture<PutResult> put(Put request);

    /** Writes one key. */
    default CompletableFuture<PutResult> put(Bytes key, Bytes value) {
        return put(Put.of(key, value));
    }

    /** Writes one key. */
    default CompletableFuture<PutResult> put(String key, String value) {
        return put(Put.of(key, value));
    }

    /** Deletes keys. */
    CompletableFuture<DeleteResult> delete(Delete request);

    /** Deletes one key; completes with {@code true} if it existed. */
    default CompletableFuture<Boolean> delete(String key) {
        return Futures.map(delete(Delete.key(key)), done -> done.deleted() > 0);
    }

    /** Runs a transaction, with at most {@code --max-txn-ops} operations in each branch; 128 by default. */
    CompletableFuture<TxnResult> txn(Txn request);

    /**
     * Compacts the history, so that revisions below this one can no longer be read; completes with the current
     * revision.
     *
     * @param physical whether to wait until the records are removed from the engine
     */
    CompletableFuture<Long> compact(long revision, boolean physical);
}
