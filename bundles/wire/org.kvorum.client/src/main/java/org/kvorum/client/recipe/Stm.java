// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.recipe;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.Client;
import org.kvorum.api.client.Codec;
import org.kvorum.api.client.Delete;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.Get;
import org.kvorum.api.client.KvEntry;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.Op;
import org.kvorum.api.client.Put;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.SyncClient;
import org.kvorum.api.client.Txn;
import org.kvorum.api.client.TxnCondition;
import org.kvorum.api.client.TxnResult;
import org.kvorum.bytes.Bytes;
import org.kvorum.client.spi.ClientRuntime;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A transaction over several keys that is written as plain code: software transactional memory (STM), as in Go's
 * {@code concurrency.STM}. All reads see one revision, and the transaction's own writes. The writes are applied
 * together, and only if no key that was read has changed. Otherwise the code runs again, so transactions are
 * serializable.
 *
 * <pre>{@code
 * Stm.run(client, txn -> {
 *     txn.put("to", txn.get("from").orElseThrow());
 *     txn.delete("from");
 * });
 * }</pre>
 *
 * <p>The code runs on the caller's thread, and its reads block. An object of this class is valid only there, and only
 * during that call. With the members' default {@code --max-txn-ops}, it can read 128 keys and write 128, less one for
 * each required condition.
 */
public final class Stm {
    private final SyncClient client;
    private final Map<String, Optional<KvEntry>> reads = new LinkedHashMap<>();
    private final Map<Bytes, Op> writes = new LinkedHashMap<>();
    private final List<TxnCondition> guards = new ArrayList<>();
    private long revision;

    /** The failure of a read. It ends the attempt, also if the code catches it. */
    private @Nullable KvorumException failure;

    private boolean over;

    /** The code of a transaction. It may run several times, so it must have no other effects. */
    @ConsumerType
    @FunctionalInterface
    public interface Action {
        /** Reads and writes keys. An exception aborts the transaction. */
        void run(Stm txn) throws InterruptedException;
    }

    /**
     * An {@link Action} with a result.
     *
     * @param <T> the type of the result
     */
    @ConsumerType
    @FunctionalInterface
    public interface Computation<T extends @Nullable Object> {
        /** Reads and writes keys. An exception aborts the transaction. */
        T call(Stm txn) throws InterruptedException;
    }

    private Stm(SyncClient client) {
        this.client = client;
    }

    /** Runs a transaction without a result; see {@link #call}. */
    public static void run(Client client, Action action) throws InterruptedException {
        var _ = call(client, txn -> {
            action.run(txn);
            return true;
        });
    }

    /**
     * Runs a transaction, and again after each conflict, with a random pause. Returns the result of the run that was
     * committed. An exception of the code reaches the caller, and nothing is written.
     *
     * @throws KvorumException if a request fails. If that {@linkplain KvorumException#isIndeterminate() is
     *     indeterminate}, all writes were applied once, or none. The status is {@code FAILED_PRECONDITION} if a
     *     {@linkplain #require required} condition does not hold
     */
    public static <T extends @Nullable Object> T call(Client client, Computation<T> code) throws InterruptedException {
        var contention = new Contention(ClientRuntime.of(client));
        while (true) {
            var txn = new Stm(client.sync());
            try {
                T result = code.call(txn);
                if (txn.commit()) {
                    return result;
                }
            } catch (RuntimeException e) {
                if (txn.failure == null || txn.failure.code() != ErrorCode.COMPACTED) {
                    throw e;
                }
            } finally {
                txn.over = true;
            }
            SyncClient.await(contention.pause());
        }
    }

    /** Returns the value of a key as UTF-8 text. */
    public Optional<String> get(String key) throws InterruptedException {
        return read(key).map(Bytes::toStringUtf8);
    }

    /** Returns the decoded value of a key. */
    public <T> Optional<T> get(String key, Codec<T> codec) throws InterruptedException {
        return read(key).map(codec::decode);
    }

    /** Writes a key, without a lease. */
    public void put(String key, String value) {
        put(Put.of(key, value));
    }

    /** Writes an encoded value, without a lease. */
    public <T> void put(String key, T value, Codec<T> codec) {
        put(Put.of(key, value, codec));
    }

    /** Writes a key, for example with a lease. */
    public void put(Put put) {
        requireOpen();
        writes.put(put.key(), put);
    }

    /** Deletes a key. */
    public void delete(String key) {
        requireOpen();
        writes.put(Bytes.utf8(key), Delete.key(key));
    }

    /**
     * Lets the transaction fail, without a retry, unless a condition holds. Use it for {@link HeldLock#condition()}.
     */
    public void require(TxnCondition condition) {
        requireOpen();
        guards.add(condition);
    }

    private void requireOpen() {
        if (over) {
            throw new IllegalStateException("the transaction has ended; use it only inside its function");
        }
    }

    private Optional<Bytes> read(String key) throws InterruptedException {
        requireOpen();
        var written = writes.get(Bytes.utf8(key));
        if (written != null) {
            return written instanceof Put put ? Optional.of(put.value()) : Optional.empty();
        }
        var entry = reads.get(key);
        if (entry == null) {
            try {
                var found = client.get(Get.key(key).at(revision));
                revision = revision == 0 ? found.revision() : revision;
                entry = found.first();
            } catch (KvorumException e) {
                failure = e;
                throw e;
            }
            reads.put(key, entry);
        }
        return entry.map(KvEntry::value);
    }

    /** Returns {@code false} after a conflict. */
    private boolean commit() throws InterruptedException {
        if (failure != null) {
            throw failure;
        }
        if (writes.isEmpty() && guards.isEmpty()) {
            return true;
        }
        var unchanged = reads.entrySet().stream()
                .map(read -> TxnCondition.modRevisionIs(
                        read.getKey(), read.getValue().map(KvEntry::modRevision).orElse(0L)))
                .toList();
        var txn = new Txn(unchanged, List.copyOf(writes.values()), List.of());
        if (guards.isEmpty()) {
            return client.txn(txn).succeeded();
        }
        var done = client.txn(new Txn(guards, List.of(txn), List.of()));
        if (!done.succeeded()) {
            throw new KvorumException(
                            StatusCode.FAILED_PRECONDITION, "a required condition of the transaction does not hold")
                    .withStackTrace();
        }
        return ((TxnResult) done.results().getFirst()).succeeded();
    }
}
