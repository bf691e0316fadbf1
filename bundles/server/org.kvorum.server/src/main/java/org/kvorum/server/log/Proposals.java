// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.log;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.member.RequestException;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.api.telemetry.Metrics.Counter.CounterSeries;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.concurrent.Ticker;

/**
 * The pending responses to proposals, by request id. Thread-safe. One periodic task ends those that have timed out.
 *
 * <p>Also knows which proposals must be made again after an election: see docs/internals/decisions/0017. That state
 * belongs to the loop. A pending proposal is
 *
 * <ul>
 *   <li><em>bound</em> if only the leader of one term may append it, so that it can only be an entry of that term;
 *   <li><em>undecided</em> if it is bound to a term that has ended, and this member has not applied an entry of a later
 *       term yet: it may still commit;
 *   <li><em>lost</em> if it is bound, and still has no response after such an entry was applied: it can never commit.
 * </ul>
 *
 * @param <T> the type of the response
 */
public final class Proposals<T> {
    private static final Duration SWEEP_INTERVAL = Duration.ofMillis(250);

    private final ConcurrentHashMap<Long, Waiting<T>> waiting = new ConcurrentHashMap<>();
    private final Ticker ticker;
    private final EventLoop loop;
    private final long timeoutNanos;
    private final LongFunction<ErrorCode> timeoutReason;
    private final CounterSeries failures;
    private final CounterSeries repeated;
    /** The error of every later proposal after {@link #end}, {@code null} before. */
    private volatile @Nullable ErrorCode end;

    /** The request id of the last proposal that was bound to a term, and that term. */
    private long lastBoundId;

    private long lastBoundTerm;

    /** A pending response. */
    private static final class Waiting<T> {
        private final CompletableFuture<T> future = new CompletableFuture<>();
        private final long deadlineNanos;

        /** The term in which it was sent to the leader; 0 while it waits for that. */
        private long term;

        /** Whether it was lost, so that the next attempt counts as a repetition in the metrics. */
        private boolean lost;

        /** The proposal while it is bound to {@link #term}; {@code null} if it must not be proposed again. */
        private Proposal.@Nullable Tracked bound;

        Waiting(long deadlineNanos) {
            this.deadlineNanos = deadlineNanos;
        }
    }

    /**
     * Creates an object without pending responses.
     *
     * @param timeoutReason returns the error for a proposal that was made at the given time and has timed out
     */
    public Proposals(
            Ticker ticker, EventLoop loop, Duration timeout, LongFunction<ErrorCode> timeoutReason, Metrics metrics) {
        this.ticker = ticker;
        this.loop = loop;
        this.timeoutNanos = timeout.toNanos();
        this.timeoutReason = timeoutReason;
        this.failures = metrics.counter("etcd_server_proposals_failed_total", "Proposals of this member that failed.")
                .with();
        this.repeated = metrics.counter(
                        "kvorum_proposals_repeated_total", "Proposals that were made again after an election.")
                .with();
        loop.schedule(SWEEP_INTERVAL, this::sweep);
    }

    /** Adds a pending response. It fails immediately after {@link #end}. */
    public CompletableFuture<T> register(long requestId) {
        var entry = new Waiting<T>(ticker.nanos() + timeoutNanos);
        var before = waiting.put(requestId, entry);
        assert before == null : "duplicate request ID";
        // Read `end` after the put: either end() sees this entry or we see `end`. Do not reorder.
        var over = end;
        if (over != null) {
            fail(requestId, over);
        }
        return entry.future;
    }

    /** Records the term in which the request was sent to the leader. */
    void proposed(Proposal.Tracked proposal, long term, boolean bound) {
        var entry = waiting.get(proposal.requestId());
        if (entry != null) {
            entry.term = term;
            if (entry.lost) {
                repeated.increment();
            }
            if (bound) {
                entry.bound = proposal;
                lastBoundId = proposal.requestId();
                lastBoundTerm = term;
            }
        }
    }

    /**
     * Returns whether the last bound proposal is undecided in the given term. Newer writes must then wait, or they
     * would overtake it if it is lost.
     */
    boolean isUndecidedBefore(long term) {
        var last = lastBoundTerm < term ? waiting.get(lastBoundId) : null;
        return last != null && last.bound != null;
    }

    /**
     * Returns the lost proposals, oldest first, to propose them again. They keep their deadlines. Fails those that must
     * not be proposed again ({@link Proposal.Tracked#repeatable}). Loop only.
     *
     * @param appliedTerm the term of an applied entry. The requests up to that entry must have their responses
     */
    List<Proposal.Tracked> takeLost(long appliedTerm) {
        var lost = new ArrayList<Proposal.Tracked>();
        for (var entry : waiting.values()) {
            if (entry.bound != null && entry.term < appliedTerm) {
                if (entry.bound.repeatable()) {
                    lost.add(entry.bound);
                    entry.lost = true;
                } else {
                    entry.bound.dropped(ErrorCode.TIMEOUT_LEADER_FAILURE);
                }
                entry.bound = null;
                entry.term = 0;
            }
        }
        lost.sort(Comparator.comparingLong(Proposal.Tracked::requestId));
        return lost;
    }

    /**
     * Makes sure that no proposal that was sent so far is proposed again. Call it when this member installs a snapshot
     * or skips an entry: a proposal may have committed there, although it has no response. Loop only.
     */
    public void unbindAll() {
        waiting.values().forEach(entry -> entry.bound = null);
    }

    /** Fails the requests that were sent to leaders of earlier terms, with an unknown outcome. Loop only. */
    public void failOlderThan(long term) {
        waiting.forEach((id, entry) -> {
            if (entry.term != 0 && entry.term < term) {
                fail(id, ErrorCode.TIMEOUT_LEADER_FAILURE);
            }
        });
    }

    /** Removes the request and returns its pending response, {@code null} if it came from another member. */
    @Nullable
    public CompletableFuture<T> take(long requestId) {
        var entry = waiting.remove(requestId);
        return entry == null ? null : entry.future;
    }

    /** Returns whether the request has a pending response here. */
    public boolean isWaiting(long requestId) {
        return waiting.containsKey(requestId);
    }

    /** Returns whether the request has a response here that has been pending for longer than the time. */
    public boolean hasWaited(long requestId, Duration time) {
        var entry = waiting.get(requestId);
        return entry != null && ticker.nanos() - (entry.deadlineNanos - timeoutNanos) > time.toNanos();
    }

    /** Fails the request. */
    public void fail(long requestId, ErrorCode error) {
        var future = take(requestId);
        if (future != null) {
            failures.increment();
            future.completeExceptionally(new RequestException(error));
        }
    }

    /** Fails all pending requests, and all later ones. */
    public void end(ErrorCode error) {
        end = error;
        waiting.keySet().forEach(id -> fail(id, error));
    }

    public int size() {
        return waiting.size();
    }

    private void sweep() {
        long now = ticker.nanos();
        waiting.forEach((id, entry) -> {
            if (entry.deadlineNanos - now < 0) {
                fail(id, timeoutReason.apply(entry.deadlineNanos - timeoutNanos));
            }
        });
        loop.schedule(SWEEP_INTERVAL, this::sweep);
    }
}
