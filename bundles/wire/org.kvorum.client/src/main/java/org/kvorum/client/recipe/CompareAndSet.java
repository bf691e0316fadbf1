// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.recipe;

import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.kvorum.api.client.Get;
import org.kvorum.api.client.KvClient;
import org.kvorum.api.client.KvEntry;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.Put;
import org.kvorum.api.client.Txn;
import org.kvorum.api.client.TxnCondition;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.concurrent.Futures;

/** Updates a value with optimistic concurrency control (compare-and-swap), so that no concurrent update is lost. */
public final class CompareAndSet {
    private CompareAndSet() {}

    /** Changes a value that is UTF-8 text; see {@link #update(KvClient, Bytes, Function)}. */
    public static CompletableFuture<String> update(
            KvClient keys, String key, Function<Optional<String>, String> change) {
        return Futures.map(
                update(keys, Bytes.utf8(key), old -> Bytes.utf8(change.apply(old.map(Bytes::toStringUtf8)))),
                Bytes::toStringUtf8);
    }

    /**
     * Reads a key, and writes the changed value if the key has not changed. Otherwise retries. The key keeps its lease.
     *
     * @param change returns the new value for the current one, which is empty if the key does not exist; may be called
     *     several times
     * @return the value that was written. If it fails with an error that {@linkplain KvorumException#isIndeterminate()
     *     is indeterminate}, the change was made once or not at all
     */
    public static CompletableFuture<Bytes> update(KvClient keys, Bytes key, Function<Optional<Bytes>, Bytes> change) {
        var abandoned = new AtomicBoolean();
        var result = keys.get(key).thenCompose(old -> attempt(keys, key, change, old, abandoned));
        var _ = result.whenComplete((written, failure) -> abandoned.set(true));
        return result;
    }

    private static CompletableFuture<Bytes> attempt(
            KvClient keys,
            Bytes key,
            Function<Optional<Bytes>, Bytes> change,
            Optional<KvEntry> old,
            AtomicBoolean abandoned) {
        var value = change.apply(old.map(KvEntry::value));
        if (abandoned.get()) {
            throw new CancellationException();
        }
        long revision = old.map(KvEntry::modRevision).orElse(0L);
        var txn = Txn.when(TxnCondition.number(
                        key, TxnCondition.Target.MOD_REVISION, TxnCondition.Relation.EQUAL, revision))
                .then(Put.of(key, value).lease(old.map(KvEntry::lease).orElse(0L)))
                .otherwise(Get.of(KeyRange.single(key)));
        return keys.txn(txn)
                .thenCompose(done -> done.succeeded()
                        ? CompletableFuture.completedFuture(value)
                        : attempt(keys, key, change, done.entries(0).stream().findFirst(), abandoned));
    }
}
