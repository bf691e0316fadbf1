// SPDX-License-Identifier: Apache-2.0
package org.kvorum.local;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.Entry;
import org.kvorum.api.client.HeldLease;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.WatchRequest;
import org.kvorum.api.client.listener.WatchListener;
import org.kvorum.api.env.EventLoop;
import org.kvorum.api.kv.ErrorCode;
import org.kvorum.api.member.Member;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.KeyRange;
import org.kvorum.local.queue.LockQueue;
import org.kvorum.local.queue.Place;

/**
 * The places in the queues of all locks. Attempts on one lease share a place, which is deleted when the last of them
 * gives it up.
 */
final class SharedPlaces {
    private final Member member;
    private final LocalKeyValue keyValue;
    private final LockQueue queue;
    private final RandomGenerator random;
    private final EventLoop loop;

    /** The attempts that share a place or ask for it, by its key. Guarded by itself. */
    private final Map<Bytes, Party> parties = new HashMap<>();

    /**
     * The places that are being deleted, by key. A lease may enter again only afterwards, or the delete would remove
     * its new place.
     */
    private final Map<Bytes, CompletableFuture<Void>> departures = new ConcurrentHashMap<>();

    /** The attempts that share one place. */
    private static final class Party {
        private int members;

        /** The place that one attempt has given up while others still wanted it. */
        private @Nullable Place givenUp;
    }

    SharedPlaces(Member member, LocalKeyValue keyValue, RandomGenerator random, EventLoop loop) {
        this.member = member;
        this.keyValue = keyValue;
        this.queue = new LockQueue(member, Caller::process);
        this.random = random;
        this.loop = loop;
    }

    /** Takes a place at the end of the queue. A lease that has a place already keeps it. */
    CompletableFuture<Place> take(Bytes name, HeldLease lease) {
        return departures
                .getOrDefault(LockQueue.key(name, lease.id()), CompletableFuture.completedFuture(null))
                .thenCompose(gone -> Failures.told(queue.enter(name, lease.id(), Bytes.EMPTY)));
    }

    /** Takes the first place if the queue is empty. */
    CompletableFuture<Optional<Place>> tryTake(Bytes name, HeldLease lease) {
        return take(name, lease)
                .thenCompose(place -> place.first()
                        ? CompletableFuture.completedFuture(Optional.of(place))
                        : leave(place).thenApply(left -> Optional.empty()));
    }

    /**
     * Completes when no other place is before this one. Gives up as soon as the result of the waiting is known.
     * Completes on the loop, because the caller's code would stop all watches on the thread that reports the end of a
     * key.
     */
    CompletableFuture<Void> awaitTurn(Place place, CompletableFuture<?> result) {
        var turn = queue.awaitTurn(place);
        var unused = result.whenComplete((lock, failure) -> turn.cancel(false));
        return turn.whenCompleteAsync((come, failure) -> {}, loop)
                .exceptionallyCompose(failure ->
                        isCompacted(failure) ? awaitTurn(place, result) : CompletableFuture.failedFuture(failure));
    }

    private static boolean isCompacted(Throwable failure) {
        return Failures.of(failure) instanceof KvorumException refused && refused.code() == ErrorCode.COMPACTED;
    }

    /** Returns whether the place is still there. */
    CompletableFuture<Boolean> isThere(Place place) {
        return keyValue.get(place.key())
                .thenApply(found -> found.map(Entry::createRevision).orElse(0L).longValue() == place.createRevision());
    }

    /** Returns whether the place is still there, and asks until the member answers. */
    CompletableFuture<Boolean> isThereForSure(Place place) {
        return insist(() -> isThere(place), new Backoff(random));
    }

    CompletableFuture<Void> leave(Place place) {
        return Failures.told(queue.leave(place.key(), place.createRevision()).thenApply(left -> null));
    }

    /** Counts an attempt that is about to ask for the place with the key. */
    void join(Bytes key) {
        synchronized (parties) {
            parties.computeIfAbsent(key, unused -> new Party()).members++;
        }
    }

    /**
     * Ends an attempt that has joined. The last attempt deletes the place if one of them has given it up.
     *
     * @param givenUp the place, if it was taken and has to be deleted
     */
    void part(Bytes key, @Nullable Place givenUp) {
        Place left;
        CompletableFuture<Void> departure;
        synchronized (parties) {
            var party = parties.get(key);
            if (party == null) {
                throw new IllegalStateException("nobody has joined");
            }
            if (givenUp != null
                    && (party.givenUp == null || givenUp.createRevision() >= party.givenUp.createRevision())) {
                party.givenUp = givenUp;
            }
            party.members--;
            left = party.givenUp;
            if (party.members > 0) {
                return;
            }
            parties.remove(key);
            if (left == null) {
                return;
            }
            departure = depart(left);
        }
        leaveForSure(left, departure);
    }

    /** Deletes the place, and tries until it is gone: the places behind it would wait as long as its lease lives. */
    void leaveForSure(Place place) {
        leaveForSure(place, depart(place));
    }

    private CompletableFuture<Void> depart(Place place) {
        var departure = new CompletableFuture<Void>();
        departures.put(place.key(), departure);
        return departure;
    }

    private void leaveForSure(Place place, CompletableFuture<Void> departure) {
        var unused = insist(() -> leave(place), new Backoff(random)).whenComplete((left, failure) -> {
            departures.remove(place.key(), departure);
            departure.complete(null);
        });
    }

    /** Asks again, with a backoff, while the member cannot answer for now. The question must be idempotent. */
    private <T> CompletableFuture<T> insist(Supplier<CompletableFuture<T>> question, Backoff pauses) {
        return question.get().exceptionallyCompose(failure -> {
            if (!(Failures.of(failure) instanceof KvorumException refusal && refusal.isRetryable())) {
                return CompletableFuture.failedFuture(failure);
            }
            var later = new CompletableFuture<Void>();
            loop.schedule(pauses.next(), () -> later.complete(null));
            return later.thenCompose(done -> insist(question, pauses));
        });
    }

    /** Begins to watch for the end of a key. The listener is called on the loop. */
    WatchSession awaitEnd(Bytes key, long fromRevision, WatchListener listener) {
        var request = WatchRequest.of(KeyRange.single(key)).deletesOnly().from(fromRevision);
        var session = new WatchSession(member, request, listener, loop, new Backoff(random), over -> {});
        session.begin();
        return session;
    }
}
