// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.recipe;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.kvorum.api.client.Codec;
import org.kvorum.api.client.KvClient;
import org.kvorum.api.client.KvEntry;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.Put;
import org.kvorum.api.client.Txn;
import org.kvorum.api.client.TxnCondition;
import org.kvorum.bytes.Bytes;
import org.kvorum.client.rpc.ClientFuture;
import org.kvorum.client.rpc.Scheduler;
import org.kvorum.client.spi.ClientRuntime;
import org.kvorum.concurrent.Futures;

/** Updates a value with optimistic concurrency control (compare-and-swap), so that no concurrent update is lost. */
public final class CompareAndSet {
    /** For a decorator of the application, which hides its client. Its threads end when they are idle. */
    private static final ClientRuntime SHARED = new ClientRuntime(Scheduler.system());

    private CompareAndSet() {}

    /** Changes a value that is UTF-8 text; see {@link #update(KvClient, Bytes, Function)}. */
    public static CompletableFuture<String> update(
            KvClient keys, String key, Function<Optional<String>, String> change) {
        return update(keys, key, Codec.<String>text(text -> text, text -> text), change);
    }

    /** Changes an encoded value; see {@link #update(KvClient, Bytes, Function)}. */
    public static <T> CompletableFuture<T> update(
            KvClient keys, String key, Codec<T> codec, Function<Optional<T>, T> change) {
        return Futures.map(
                update(keys, Bytes.utf8(key), old -> codec.encode(change.apply(old.map(codec::decode)))),
                codec::decode);
    }

    /**
     * Reads a key, and writes the changed value if the key has not changed. Otherwise retries after a random pause. The
     * updates of one key by one client run one at a time, in order. The key keeps its lease.
     *
     * @param change returns the new value for the current one, which is empty if the key does not exist; may be called
     *     several times
     * @return the value that was written. If it fails with an error that {@linkplain KvorumException#isIndeterminate()
     *     is indeterminate}, the change was made once or not at all
     */
    public static CompletableFuture<Bytes> update(KvClient keys, Bytes key, Function<Optional<Bytes>, Bytes> change) {
        var runtime = keys instanceof ClientRuntime.Source source ? source.runtime() : SHARED;
        var update = new Update(keys, key, change, runtime.scheduler().jobs(), new CompletableFuture<>());
        runtime.updates().run(List.of(keys, key), () -> {
            update.attempt(new Contention(runtime));
            return update.result();
        });
        return ClientFuture.of(update.result(), runtime.scheduler());
    }

    /** One update. It is abandoned by canceling its result. */
    private record Update(
            KvClient keys,
            Bytes key,
            Function<Optional<Bytes>, Bytes> change,
            Executor threads,
            CompletableFuture<Bytes> result) {
        void attempt(Contention contention) {
            if (result.isDone()) {
                return;
            }
            var _ = CompletableFuture.completedFuture(key)
                    .thenCompose(_ -> request(keys.get(key)))
                    // The function may block.
                    .thenComposeAsync(this::write, threads)
                    .whenComplete((written, failure) -> {
                        if (failure != null) {
                            result.completeExceptionally(Futures.unwrap(failure));
                        } else if (written.isPresent()) {
                            result.complete(written.get());
                        } else {
                            var _ = contention.pause().thenRun(() -> attempt(contention));
                        }
                    });
        }

        /** Completes with the new value; empty after a conflict. */
        private CompletableFuture<Optional<Bytes>> write(Optional<KvEntry> old) {
            var value = change.apply(old.map(KvEntry::value));
            if (result.isDone()) {
                throw new CancellationException();
            }
            long revision = old.map(KvEntry::modRevision).orElse(0L);
            var txn = Txn.when(TxnCondition.number(
                            key, TxnCondition.Target.MOD_REVISION, TxnCondition.Relation.EQUAL, revision))
                    .then(Put.of(key, value).lease(old.map(KvEntry::lease).orElse(0L)));
            return request(keys.txn(txn)).thenApply(done -> Optional.of(value).filter(_ -> done.succeeded()));
        }

        /** The caller may wait on the last free thread of the application. */
        private <T> CompletableFuture<T> request(CompletableFuture<T> call) {
            var _ = result.whenComplete((_, _) -> call.cancel(false));
            return ClientFuture.internal(call);
        }
    }
}
