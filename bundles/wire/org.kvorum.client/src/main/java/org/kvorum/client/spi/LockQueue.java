// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.spi;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.Delete;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.Get;
import org.kvorum.api.client.GetResult;
import org.kvorum.api.client.KvClient;
import org.kvorum.api.client.KvEntry;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.Op;
import org.kvorum.api.client.Put;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.Txn;
import org.kvorum.api.client.TxnCondition;
import org.kvorum.api.client.TxnResult;
import org.kvorum.api.client.WatchRequest;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.client.rpc.ResumingWatch;
import org.kvorum.client.rpc.SerialExecutor;
import org.kvorum.client.rpc.WatchResponse;
import org.kvorum.client.rpc.WatchSource;

/**
 * etcd's queue for locks and elections, which Go's package {@code concurrency} and etcdctl use too. Each contender
 * creates a key below the name, attached to its lease. The oldest key holds the lock or is the leader. No request is
 * retried here; futures fail with a {@link KvorumException}.
 */
public final class LockQueue {
    private final KvClient keyValue;
    private final WatchSource watches;
    private final Executor threads;

    /**
     * Creates the queues of one client.
     *
     * @param threads runs the steps after a deletion was seen
     */
    public LockQueue(KvClient keyValue, WatchSource watches, Executor threads) {
        this.keyValue = keyValue;
        this.watches = watches;
        this.threads = threads;
    }

    /** Returns all keys of a queue. */
    public static KeyRange keys(Bytes name) {
        return KeyRange.prefix(name.concat(Bytes.utf8("/")));
    }

    /** Returns the read of the first contender. */
    public static Get first(Bytes name) {
        return Get.of(keys(name))
                .sorted(Get.SortBy.CREATE_REVISION, Get.Order.ASCENDING)
                .limit(1);
    }

    /** Enters at the end of the queue. A lease that is in the queue already keeps its place and its old value. */
    public CompletableFuture<Contender> enter(Bytes name, long lease, Bytes value) {
        return enter(name, QueueRule.EXCLUSIVE, lease, value);
    }

    CompletableFuture<Contender> enter(Bytes name, QueueRule rule, long lease, Bytes value) {
        var key = rule.key(name, lease);
        var oldest = rule.rivals(name, Get.Order.ASCENDING).toArray(Op[]::new);
        var request = Txn.when(createdAt(key, 0))
                .then(Put.of(key, value).lease(lease))
                .then(oldest)
                .otherwise(Get.of(KeyRange.single(key)))
                .otherwise(oldest);
        return keyValue.txn(request).thenApply(done -> {
            if (!done.succeeded() && done.entries(0).isEmpty()) {
                throw new KvorumException(StatusCode.INTERNAL, "the server has not returned the key of the lock");
            }
            var existing = done.succeeded() ? null : done.entries(0).get(0);
            long created = existing == null ? done.revision() : existing.createRevision();
            boolean isFirst = entries(done, 1)
                            .filter(rival -> rival.createRevision() < created)
                            .count()
                    < rule.permits();
            return new Contender(
                    name, key, lease, created, done.revision(), existing == null ? value : existing.value(), isFirst);
        });
    }

    /**
     * Completes when no other contender is before this one. Its own key may be gone by then, together with its lease.
     * Fails with {@link ErrorCode#COMPACTED} if a compaction has removed what it waits for; it may be called again
     * then. Complete or cancel the future to end the waiting.
     */
    public CompletableFuture<Void> awaitTurn(Contender contender) {
        return awaitTurn(contender, QueueRule.EXCLUSIVE);
    }

    CompletableFuture<Void> awaitTurn(Contender contender, QueueRule rule) {
        return contender.first() ? CompletableFuture.completedFuture(null) : new Turn(contender, rule).start();
    }

    /** Returns the entries that the reads of a transaction have found, from this operation on. */
    private static Stream<KvEntry> entries(TxnResult done, int from) {
        return IntStream.range(from, done.results().size())
                .mapToObj(done::entries)
                .flatMap(List::stream);
    }

    /** Returns the newest rivals before a contender, the newest one first. */
    private CompletableFuture<GetResult> rivalsBefore(Contender contender, QueueRule rule) {
        var reads = rule.rivals(contender.name(), Get.Order.DESCENDING).stream()
                .map(read -> read.createdUpTo(contender.createRevision() - 1).keysOnly())
                .toList();
        if (reads.size() == 1) {
            return keyValue.get(reads.getFirst());
        }
        return keyValue.txn(Txn.when().then(reads.toArray(Op[]::new))).thenApply(done -> {
            var newest = entries(done, 0)
                    .sorted(Comparator.comparingLong(KvEntry::createRevision).reversed())
                    .limit(rule.permits())
                    .toList();
            return new GetResult(done.revision(), newest, false, newest.size());
        });
    }

    /** Completes with the revision at which the key of a contender was found; empty if it is gone. */
    public CompletableFuture<Optional<Long>> find(Contender contender) {
        return read(contender.key())
                .thenApply(found -> found.first()
                        .filter(entry -> entry.createRevision() == contender.createRevision())
                        .map(entry -> found.revision()));
    }

    CompletableFuture<GetResult> read(Bytes key) {
        return keyValue.get(Get.of(KeyRange.single(key)));
    }

    /** Writes a new value to the key of a contender, unless it is gone; the outcome says which. */
    public CompletableFuture<TxnResult> setValue(Bytes key, long createRevision, Bytes value, long lease) {
        return keyValue.txn(
                Txn.when(createdAt(key, createRevision)).then(Put.of(key, value).lease(lease)));
    }

    /** Deletes the key of a contender, unless it is gone; the outcome says which. */
    public CompletableFuture<TxnResult> leave(Bytes key, long createRevision) {
        return keyValue.txn(Txn.when(createdAt(key, createRevision)).then(Delete.of(KeyRange.single(key))));
    }

    private static TxnCondition createdAt(Bytes key, long revision) {
        return TxnCondition.number(key, TxnCondition.Target.CREATE_REVISION, TxnCondition.Relation.EQUAL, revision);
    }

    /**
     * One wait. It watches only the rivals directly before its own, one for each permit, so that a deleted key does not
     * wake all waiters. A waiter checks again, because a rival may have given up early.
     */
    private final class Turn implements ResumingWatch.Listener {
        private final Contender contender;
        private final CompletableFuture<Void> come = new CompletableFuture<>();
        private final SerialExecutor serial = new SerialExecutor(threads);
        private final QueueRule rule;
        private @Nullable ResumingWatch watch;
        private Set<Bytes> watched = Set.of();

        Turn(Contender contender, QueueRule rule) {
            this.rule = rule;
            this.contender = contender;
        }

        CompletableFuture<Void> start() {
            var _ = come.whenComplete((done, failure) -> serial.execute(this::stopWatching));
            poll();
            return come;
        }

        private void poll() {
            var _ = rivalsBefore(contender, rule).whenComplete((found, failure) -> {
                if (failure != null) {
                    come.completeExceptionally(failure);
                } else if (found.entries().size() < rule.permits()) {
                    come.complete(null);
                } else {
                    serial.execute(() -> watch(found.entries(), found.revision()));
                }
            });
        }

        private void watch(List<KvEntry> rivals, long revision) {
            if (!come.isDone()) {
                watched = rivals.stream().map(KvEntry::key).collect(Collectors.toSet());
                var key = rivals.size() == 1 ? KeyRange.single(rivals.getFirst().key()) : keys(contender.name());
                var request = ResumingWatch.request(
                        key, WatchRequest.of(key).deletesOnly().from(revision));
                watch = new ResumingWatch(watches, request, serial, this).start();
            }
        }

        private void stopWatching() {
            if (watch != null) {
                watch.close();
            }
        }

        @Override
        public void received(WatchResponse response) {
            // As in etcd, a compaction ends the wait, unless it was possible only because of an interruption.
            if (response.canceled() && !(response.compactRevision() > 0 && watch != null && watch.isResumed())) {
                ended(response.error());
            } else if (response.canceled()
                    || response.events().stream()
                            .anyMatch(event -> watched.contains(event.entry().key()))) {
                stopWatching();
                poll();
            }
        }

        @Override
        public void ended(KvorumException reason) {
            come.completeExceptionally(reason);
        }
    }
}
