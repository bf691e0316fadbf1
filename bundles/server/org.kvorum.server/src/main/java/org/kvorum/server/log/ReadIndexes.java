// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.log;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.member.RequestException;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.api.telemetry.Metrics.Counter.CounterSeries;
import org.kvorum.bytes.Bytes;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.concurrent.Ticker;
import org.kvorum.raft.ReadState;
import org.kvorum.server.runtime.BatchPacer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs ReadIndex rounds for linearizable reads. A read joins the next round that begins, and then waits until its index
 * is applied. If the round trip is long, several rounds are in flight. A response completes its round and all earlier
 * ones, because their reads arrived before its request. So a retry belongs to the newest round.
 *
 * <p>All methods except {@link #read()}, {@link #readLeases()} and {@link #applied()} must be called on the loop of the
 * consensus.
 */
public final class ReadIndexes {
    private static final Logger LOG = LoggerFactory.getLogger(ReadIndexes.class);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);
    private static final Duration EXPIRY_INTERVAL = Duration.ofMillis(250);

    private static final int ROUNDS_MAX = 6;

    private final EventLoop loop;
    private final BatchPacer pacer;
    private final Ticker ticker;
    private final RequestIds ids;
    private final Consumer<Bytes> ask;
    private final LongSupplier appliedIndex;
    private final LongSupplier revokesAppliedUpTo;
    private final long timeoutNanos;
    private final CounterSeries failed;
    private final CounterSeries slow;

    private final ConcurrentLinkedQueue<CompletableFuture<Void>> incoming = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final PriorityQueue<Waiting> waiting = new PriorityQueue<>((a, b) -> Long.compare(a.index(), b.index()));
    private final ArrayDeque<Round> rounds = new ArrayDeque<>();

    private boolean retryScheduled;
    private boolean expiryScheduled;

    /** Whether reads wait for the applied index. Written by the loop only. */
    private volatile boolean behind;

    private record Waiting(long index, List<CompletableFuture<Void>> readers, long deadlineNanos) {}

    /** A reader that needs only those entries applied that revoke a lease. */
    private static final class LeaseReader extends CompletableFuture<Void> {}

    /** A round that has no response yet. */
    private static final class Round {
        private final List<CompletableFuture<Void>> readers;
        private final List<Bytes> contexts = new ArrayList<>();
        private final long begunNanos;
        private long retryNanos;

        Round(List<CompletableFuture<Void>> readers, long begunNanos) {
            this.readers = readers;
            this.begunNanos = begunNanos;
            this.retryNanos = begunNanos + RETRY_INTERVAL.toNanos();
        }
    }

    /**
     * Creates an object without pending reads.
     *
     * @param ask sends a ReadIndex request with the context
     * @param appliedIndex returns the applied index
     * @param revokesAppliedUpTo returns an index up to which all entries that revoke a lease are applied; called on the
     *     loop
     */
    public ReadIndexes(
            EventLoop loop,
            Ticker ticker,
            RequestIds ids,
            Consumer<Bytes> ask,
            LongSupplier appliedIndex,
            LongSupplier revokesAppliedUpTo,
            Duration timeout,
            Metrics metrics) {
        this.loop = loop;
        this.ticker = ticker;
        this.pacer = new BatchPacer(loop, ticker, 1, ROUNDS_MAX, this::begin);
        this.ids = ids;
        this.ask = ask;
        this.appliedIndex = appliedIndex;
        this.revokesAppliedUpTo = revokesAppliedUpTo;
        this.timeoutNanos = timeout.toNanos();
        this.failed = metrics.counter(
                        "etcd_server_read_indexes_failed_total", "ReadIndex requests repeated after an election.")
                .with();
        this.slow = metrics.counter(
                        "etcd_server_slow_read_indexes_total",
                        "ReadIndex requests that timed out, and responses that came too late.")
                .with();
    }

    /** Completes when everything acknowledged before the call is applied here; any thread. */
    public CompletableFuture<Void> read() {
        return add(new CompletableFuture<>());
    }

    /** Completes when every revoke of a lease that was acknowledged before the call is applied here; any thread. */
    public CompletableFuture<Void> readLeases() {
        return add(new LeaseReader());
    }

    private CompletableFuture<Void> add(CompletableFuture<Void> reader) {
        incoming.add(reader);
        schedule();
        return reader;
    }

    private void schedule() {
        if (!scheduled.get() && scheduled.compareAndSet(false, true)) {
            loop.execute(this::begin);
        }
    }

    private void begin() {
        if (!pacer.isDue(rounds.size())) {
            // Reads that arrived meanwhile share the next round: an index requested before them may be too old.
            return;
        }
        scheduled.set(false);
        var readers = new ArrayList<CompletableFuture<Void>>();
        for (var reader = incoming.poll(); reader != null; reader = incoming.poll()) {
            readers.add(reader);
        }
        if (!readers.isEmpty()) {
            rounds.add(new Round(readers, pacer.sent()));
            ask();
        }
    }

    private void askAgain() {
        long next = ticker.nanos() + RETRY_INTERVAL.toNanos();
        rounds.forEach(round -> round.retryNanos = next);
        ask();
    }

    private void ask() {
        var context = Bytes.bigEndian(ids.next());
        rounds.getLast().contexts.add(context);
        retryAfter(RETRY_INTERVAL);
        ask.accept(context);
    }

    /**
     * All rounds share one timer. A timer for each would wake the loop as often again, and keep the answered reads in
     * memory.
     */
    private void retryAfter(Duration delay) {
        if (!retryScheduled) {
            retryScheduled = true;
            loop.schedule(delay, this::retry);
        }
    }

    private void retry() {
        retryScheduled = false;
        var asked = rounds.peek();
        if (asked == null) {
            return;
        }
        long now = ticker.nanos();
        if (timeoutNanos < now - asked.begunNanos) {
            slow.increment();
            LOG.atWarn()
                    .addKeyValue("timeout", Duration.ofNanos(timeoutNanos))
                    .log("timed out waiting for read index response (local node might have slow network)");
            fail(rounds.remove().readers, ErrorCode.TIMEOUT);
            retry();
            begin();
        } else if (asked.retryNanos - now > 0) {
            retryAfter(Duration.ofNanos(asked.retryNanos - now));
        } else {
            LOG.atWarn()
                    .addKeyValue(
                            "sent-request-id",
                            HexFormat.fromHexDigitsToLong(asked.contexts
                                    .get(asked.contexts.size() - 1)
                                    .toHex()))
                    .addKeyValue("retry-timeout", RETRY_INTERVAL)
                    .log("waiting for ReadIndex response took too long, retrying");
            askAgain();
        }
    }

    /** Handles responses of the consensus. */
    public void answered(List<ReadState> states) {
        assert loop.inLoop();
        for (var state : states) {
            var answered = roundOf(state.context());
            if (answered == null) {
                slow.increment();
                continue;
            }
            pacer.responded(answered.begunNanos);
            Round ended;
            do {
                ended = rounds.remove();
                waiting.add(new Waiting(state.index(), ended.readers, ended.begunNanos + timeoutNanos));
            } while (ended != answered);
            begin();
        }
        completeApplied();
    }

    private @Nullable Round roundOf(Bytes context) {
        for (var round : rounds) {
            if (round.contexts.contains(context)) {
                return round;
            }
        }
        return null;
    }

    /** Completes the reads whose index is applied; any thread, after the applied index has changed. */
    public void applied() {
        // The loop sets the flag before it reads the index: either it sees the new index, or this thread sees the flag.
        // Do not reorder.
        if (behind) {
            loop.execute(this::completeApplied);
        }
    }

    private void completeApplied() {
        assert loop.inLoop();
        behind = !waiting.isEmpty();
        long index = appliedIndex.getAsLong();
        for (var next = waiting.peek(); next != null && next.index() <= index; next = waiting.peek()) {
            waiting.remove();
            next.readers().forEach(reader -> reader.complete(null));
        }
        behind = !waiting.isEmpty();
        expireLater();
    }

    /** Schedules a check for reads that have timed out, or need not wait any longer. */
    private void expireLater() {
        if (!waiting.isEmpty() && !expiryScheduled) {
            expiryScheduled = true;
            loop.schedule(EXPIRY_INTERVAL, this::expire);
        }
    }

    private void expire() {
        expiryScheduled = false;
        for (var waiter : List.copyOf(waiting)) {
            var leaseReaders = waiter.readers().stream()
                    .filter(reader -> reader instanceof LeaseReader && !reader.isDone())
                    .toList();
            if (!leaseReaders.isEmpty() && waiter.index() <= revokesAppliedUpTo.getAsLong()) {
                leaseReaders.forEach(reader -> reader.complete(null));
            }
        }
        long now = ticker.nanos();
        var late = waiting.stream()
                .filter(waiter -> waiter.deadlineNanos() - now < 0)
                .toList();
        waiting.removeAll(late);
        late.forEach(waiter -> fail(waiter.readers(), ErrorCode.TIMEOUT));
        expireLater();
    }

    private static void fail(List<CompletableFuture<Void>> readers, ErrorCode error) {
        readers.forEach(reader -> reader.completeExceptionally(new RequestException(error)));
    }

    /** Retries immediately: the leader could not respond before the first commit of its term. */
    public void termBegun() {
        if (!rounds.isEmpty()) {
            askAgain();
        }
    }

    /** Repeats the current request at a new leader. The reads continue to wait. */
    public void leaderElected() {
        if (!rounds.isEmpty()) {
            failed.increment();
            askAgain();
        }
    }
}
