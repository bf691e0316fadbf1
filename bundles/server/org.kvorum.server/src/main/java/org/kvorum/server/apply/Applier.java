// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.apply;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.cluster.Membership;
import org.kvorum.api.env.FailPoint;
import org.kvorum.api.env.FailPoints;
import org.kvorum.api.env.MemoryBudget;
import org.kvorum.api.env.MemoryBudget.Share;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.kv.StoredPairs;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RequestException;
import org.kvorum.api.member.StartException;
import org.kvorum.api.storage.Backend;
import org.kvorum.api.telemetry.Tracer;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireFormatException;
import org.kvorum.command.Envelope;
import org.kvorum.command.PutRequest;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.raft.ConfChange;
import org.kvorum.raft.Entry;
import org.kvorum.raft.EntryType;
import org.kvorum.raft.RaftCodec;
import org.kvorum.raft.Snapshot;
import org.kvorum.server.log.Proposals;
import org.kvorum.server.runtime.LatencyMeter;
import org.kvorum.server.settings.SkippedEntries;
import org.kvorum.spi.storage.StorageException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies committed entries on its own loop, in order and in batches. While that loop is idle, the caller applies a
 * lone put itself. The changes of a batch become visible together; then the waiting requests are answered.
 *
 * <p>Skips entries that the store already contains: after a restart, the engine may be ahead of the log's snapshot.
 */
public final class Applier {
    private static final Logger LOG = LoggerFactory.getLogger(Applier.class);

    /** Applying pauses while more writes than this, or than fit in {@link #pendingBytesMax}, wait for the engine. */
    private static final int PENDING_WRITES_MAX = 200_000;

    /** The most entries that become visible together. More would delay the responses to the first ones. */
    private static final int BATCH_MAX = 1024;

    private static final int BRIEF_BYTES_MAX = 16 << 10;

    /** A put that has waited longer gains nothing from a shortcut, and its response may be logged as slow. */
    private static final Duration BRIEF_WAIT_MAX = Duration.ofMillis(20);

    /** A batch also ends when its events and results need this much memory. */
    private static final long BATCH_BYTES = 4L << 20;

    /**
     * Each publish compacts a piece of the index. Without writes, the applier publishes at this interval until the
     * compaction is complete.
     */
    private static final Duration INDEX_COMPACTION_INTERVAL = Duration.ofMillis(2);

    /** Effects of applied entries outside the state machine. */
    public interface Effects {
        /** Replaces the current state with the state of the snapshot, then runs the task on the apply loop. */
        void install(Snapshot snapshot, Runnable installed);

        /**
         * Called when all entries up to the index are applied and visible. {@code bytes} is the size of the entries
         * since the last call.
         */
        void applied(long index, long term, long bytes);

        /** Called after each entry, before it is visible. An entry that was skipped comes without its data. */
        void entryApplied(Entry entry);

        /** Called when the first entry of a leader's term is applied. */
        void termBegun(long index, long term);

        /** Called instead of applying an entry, whose request therefore stays pending. */
        default void entrySkipped() {}

        /** Called when the applied term has changed, after the responses to all requests that are applied. */
        void termPublished(long term);

        /** Called when a member was added, changed or removed; {@code null} if it is not in the cluster. */
        default void memberChanged(@Nullable MemberInfo before, @Nullable MemberInfo after) {}

        /** Called after a membership change. {@code change} is empty if it was rejected. */
        void confChanged(Optional<ConfChange> change, CompletableFuture<ApplyResult> waiting);
    }

    private final EventLoop loop;
    private final Backend backend;
    private final KvStore store;
    private final Membership membership;
    private final CommandExecutor chain;
    private final SkippedEntries skipped;
    private final Proposals<ApplyResult> proposals;
    private final Effects effects;
    private final LatencyMeter latency;
    private final long pendingBytesMax;
    private final FailPoints failPoints;
    private final boolean mayBlock;
    private final Supplier<@Nullable Tracer> tracer;

    private final ConcurrentLinkedQueue<Work> incoming = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    /** Responses that wait until the batch is visible; loop only. */
    private final List<Answer> answers = new ArrayList<>();

    /** The last entry that is visible; at first, the consistent index of the backend. */
    private final AtomicLong appliedIndex;

    /** The last applied entry. It may not be visible to readers yet. Loop only. */
    private long lastIndex;

    private long lastTerm;
    private long publishedTerm;
    private long bytes;

    /** Whether {@link #compactIndex} is scheduled; loop only. */
    private boolean compactingIndex;

    /** Whether a snapshot is being installed; entries wait until it is done. Loop only. */
    private boolean installing;

    /** The rest of the work during which the engine has fallen behind. Loop only. */
    private @Nullable Work interrupted;

    /** Either entries or a snapshot, and when it was enqueued. The queue keeps their order. */
    private record Work(List<Entry> entries, @Nullable Snapshot snapshot, long sinceNanos) {}

    private record Answer(long requestId, CommandExecutor.Outcome outcome) {}

    /**
     * Creates the applier.
     *
     * @param responsesBlock whether completing a request may wait for a file
     */
    public Applier(
            EventLoop loop,
            Backend backend,
            KvStore store,
            Membership membership,
            CommandExecutor chain,
            SkippedEntries skipped,
            Proposals<ApplyResult> proposals,
            Effects effects,
            AtomicLong appliedIndex,
            LatencyMeter latency,
            MemoryBudget memory,
            FailPoints failPoints,
            boolean responsesBlock,
            Supplier<@Nullable Tracer> tracer) {
        this.failPoints = failPoints;
        this.mayBlock = responsesBlock || !FailPoints.NONE.equals(failPoints);
        this.tracer = tracer;
        this.loop = loop;
        this.backend = backend;
        this.store = store;
        this.membership = membership;
        this.chain = chain;
        this.skipped = skipped;
        this.proposals = proposals;
        this.effects = effects;
        this.latency = latency;
        this.pendingBytesMax = memory.part(Share.LOG);
        this.appliedIndex = appliedIndex;
        this.lastIndex = appliedIndex.get();
        this.lastTerm = backend.consistentTerm();
    }

    /** Enqueues committed entries; any thread, but in order. */
    public void apply(List<Entry> committed) {
        var work = new Work(committed, null, latency.now());
        incoming.add(work);
        if (scheduled.get() || !isBrief(committed)) {
            schedule();
        } else if (scheduled.compareAndSet(false, true)) {
            loop.dispatch(() -> applyIfNext(work));
        }
    }

    /**
     * Returns whether the thread of the consensus may apply the entries itself: a single small put, which reads nothing
     * from the store, and writes no line to a log.
     */
    private boolean isBrief(List<Entry> entries) {
        if (entries.size() != 1 || mayBlock) {
            return false;
        }
        var entry = entries.getFirst();
        if (entry.type() != EntryType.NORMAL
                || entry.data().isEmpty()
                || entry.data().length() > BRIEF_BYTES_MAX) {
            return false;
        }
        try {
            var envelope = Envelope.decode(entry.data());
            return envelope.command() instanceof PutRequest put
                    && !(put.prevKv() || put.ignoreValue() || put.ignoreLease())
                    && !proposals.hasWaited(envelope.requestId(), BRIEF_WAIT_MAX);
        } catch (WireFormatException e) {
            // The loop reports it, or skips the entry.
            return false;
        }
    }

    /** Other work may have waited for a snapshot that is installed now. */
    @SuppressWarnings("ReferenceEquality")
    private void applyIfNext(Work work) {
        if (interrupted == null && incoming.peek() == work) {
            applyAll();
        } else {
            loop.execute(this::applyAll);
        }
    }

    /** Enqueues a snapshot, which replaces the state; any thread, but in order with the entries. */
    public void install(Snapshot snapshot) {
        incoming.add(new Work(List.of(), snapshot, latency.now()));
        schedule();
    }

    /** Runs a task between two batches, unless a snapshot is being installed then; any thread. */
    public void runUnlessInstalling(Runnable task) {
        loop.execute(() -> {
            if (!installing) {
                task.run();
            }
        });
    }

    private void schedule() {
        if (!scheduled.get() && scheduled.compareAndSet(false, true)) {
            loop.execute(this::applyAll);
        }
    }

    private void applyAll() {
        if (engineIsBehind()) {
            // The engine is slower than the log: wait for it, or the heap fills up.
            var _ = backend.commit().whenComplete((done, failure) -> loop.execute(this::applyAll));
            return;
        }
        // Clear before reading the queue: later work is either seen below or schedules the next run.
        scheduled.set(false);
        int count = 0;
        for (var work = next(); work != null; work = next()) {
            var snapshot = work.snapshot();
            if (snapshot != null) {
                publish();
                begin(snapshot);
                return;
            }
            latency.begin(work.sinceNanos());
            var entries = work.entries();
            for (int i = 0; i < entries.size() && interrupted == null; i++) {
                applyEntry(entries.get(i));
                if (++count % BATCH_MAX == 0 || BATCH_BYTES <= store.unpublishedBytes()) {
                    publish();
                }
                // A small entry can write much: a put with ignore_value stores the old value again.
                if (i + 1 < entries.size() && engineIsBehind()) {
                    interrupted = new Work(entries.subList(i + 1, entries.size()), null, work.sinceNanos());
                }
            }
            // Under constant load, the other tasks of the loop must get their turn, too.
            if (BATCH_MAX <= count || engineIsBehind()) {
                schedule();
                break;
            }
        }
        if (0 < count) {
            publish();
        }
    }

    private boolean engineIsBehind() {
        return PENDING_WRITES_MAX < backend.pendingWrites() || pendingBytesMax < backend.pendingBytes();
    }

    private @Nullable Work next() {
        var rest = interrupted;
        interrupted = null;
        return rest != null || installing ? rest : incoming.poll();
    }

    private void begin(Snapshot snapshot) {
        if (snapshot.index() <= lastIndex) {
            schedule();
            return;
        }
        installing = true;
        effects.install(snapshot, () -> {
            assert loop.inLoop();
            installing = false;
            lastIndex = snapshot.index();
            lastTerm = snapshot.term();
            publish();
            schedule();
        });
    }

    /** Applies one entry now, but does not {@link #publish} it. Apply loop, and only for an applier without a queue. */
    public void applyEntry(Entry entry) {
        assert loop.inLoop();
        if (entry.index() <= lastIndex) {
            return;
        }
        assert entry.index() == lastIndex + 1 : "gap between entries " + lastIndex + " and " + entry.index();
        if (lastIndex == backend.consistentIndex()) {
            // The backend keeps entries whole only after the first such call.
            backend.applied(lastIndex, backend.consistentTerm());
        }
        if (entry.type() == EntryType.NORMAL) {
            failPoints.reach(FailPoint.BEFORE_APPLY_ONE_ENTRY_NORMAL);
            if (entry.data().isEmpty()) {
                effects.termBegun(entry.index(), entry.term());
            } else {
                applyCommand(entry);
            }
            backend.applied(entry.index(), entry.term());
        } else {
            applyConfChange(entry);
        }
        effects.entryApplied(skipped.asApplied(entry));
        lastTerm = entry.term();
        lastIndex = entry.index();
        bytes += entry.data().length();
    }

    private void applyCommand(Entry entry) {
        if (skipped.contains(entry.index())) {
            LOG.atWarn()
                    .addKeyValue("log-index", entry.index())
                    .addKeyValue("bytes", entry.data().length())
                    .log("skipped a Raft log entry that is listed in --" + SkippedEntries.FLAG);
            effects.entrySkipped();
            return;
        }
        var current = tracer.get();
        var trace = current == null ? Bytes.EMPTY : Envelope.trace(entry.data());
        var span = current == null || trace.isEmpty() ? null : current.below(trace, "apply");
        try {
            applyCommand(Envelope.decode(entry.data()), entry.index());
            if (span != null) {
                span.end("");
            }
        } catch (StorageException | StartException | UncheckedIOException e) {
            // Pass these on: the contents of the entry are valid.
            throw e;
        } catch (RuntimeException e) {
            throw new IllegalStateException(
                    "the Raft log entry at index " + entry.index() + " cannot be applied (" + e
                            + "); if every member crashes at this entry, see docs/operate/disaster-recovery.md; otherwise"
                            + " replace this member",
                    e);
        }
    }

    private void applyCommand(Envelope envelope, long index) {
        long requestId = envelope.requestId();
        boolean wanted = requestId != 0 && proposals.isWaiting(requestId);
        var outcome = chain.execute(envelope, index, wanted);
        if (wanted) {
            answers.add(new Answer(requestId, outcome));
        }
    }

    private void applyConfChange(Entry entry) {
        if (entry.type() == EntryType.CONF_CHANGE_V2) {
            throw new IllegalStateException("the entry at log index " + entry.index()
                    + " is a raftpb.ConfChangeV2, which no version of etcd writes; it cannot be applied");
        }
        failPoints.reach(FailPoint.BEFORE_APPLY_ONE_CONF_CHANGE);
        var change = RaftCodec.decodeConfChange(entry.data());
        Optional<ErrorCode> refusal = membership.validate(change);
        if (refusal.isEmpty()) {
            var before = membership.member(change.nodeId()).orElse(null);
            membership.apply(change);
            effects.memberChanged(before, membership.member(change.nodeId()).orElse(null));
        }
        backend.applied(entry.index(), entry.term());
        var waiting = Optional.ofNullable(proposals.take(change.id())).orElseGet(CompletableFuture::new);
        refusal.ifPresent(error -> waiting.completeExceptionally(new RequestException(error)));
        effects.confChanged(refusal.isEmpty() ? Optional.of(change) : Optional.empty(), waiting);
    }

    private void compactIndex() {
        compactingIndex = false;
        store.publish();
        compactIndexSoon();
    }

    private void compactIndexSoon() {
        if (!compactingIndex && store.isCompactingIndex()) {
            compactingIndex = true;
            loop.schedule(INDEX_COMPACTION_INTERVAL, this::compactIndex);
        }
    }

    /** Makes the applied entries visible, and completes their requests. Apply loop. */
    public void publish() {
        store.publish();
        compactIndexSoon();
        appliedIndex.set(lastIndex);
        latency.end();
        effects.applied(lastIndex, lastTerm, bytes);
        bytes = 0;
        for (var response : answers) {
            var waiting = proposals.take(response.requestId());
            if (response.outcome() instanceof CommandExecutor.Outcome.Done done) {
                boolean taken = waiting != null && waiting.complete(done.result());
                if (!taken && done.result() instanceof ApplyResult.Kv kv) {
                    StoredPairs.in(kv.result()).forEach(StoredPairs::release);
                }
            } else if (waiting != null) {
                waiting.completeExceptionally(
                        new RequestException(((CommandExecutor.Outcome.Refused) response.outcome()).error()));
            }
        }
        answers.clear();
        if (publishedTerm != lastTerm) {
            publishedTerm = lastTerm;
            effects.termPublished(lastTerm);
        }
    }
}
