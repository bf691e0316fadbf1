// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.FailPoint;
import org.kvorum.api.env.FailPoints;
import org.kvorum.api.kv.KvOptions;
import org.kvorum.api.storage.Backend;
import org.kvorum.bytes.Bytes;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.concurrent.Futures;
import org.kvorum.mvcc.CompactionHashes.CompactionHash;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.WriteBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the records of compacted revisions, one compaction after the other, in slices on the background loop. Reads
 * the published index to learn which records to keep; no other thread waits for it. It pauses between the slices
 * ({@link CompactionPace}), but only for the configured interval while the next compaction waits. All compactions that
 * arrive during one are merged, so that a client that compacts faster causes no backlog.
 *
 * <p>The apply loop compacts the index itself, but only up to {@link #indexFloor()}: until then the index is needed to
 * determine which records to keep. The deletion in batches, and the hash that it computes, follow etcd's design.
 */
final class Compactor {
    private static final Logger LOG = LoggerFactory.getLogger(Compactor.class);

    /**
     * After this many slices, the next one waits until their deletions are committed, so that uncommitted deletions do
     * not accumulate.
     */
    private static final int SLICES_AHEAD = 16;

    /**
     * How many times a compaction checks whether large responses still need its records, before it deletes them anyway.
     */
    private static final int OPEN_READS_WAITS = 300;

    private static final Duration OPEN_READS_INTERVAL = Duration.ofMillis(100);

    private final Backend backend;
    private final Supplier<PublishedState> published;
    private final OpenReads openReads;
    private final KvOptions options;
    private final EventLoop loop;
    private final CompactionHashes hashes;
    private final StoreSeries series;
    private final FailPoints failPoints;
    private final AtomicInteger unfinished = new AtomicInteger();

    /** Guards the next three fields. It is not the lock of a slice, for which the apply loop must not wait. */
    private final Object queue = new Object();

    private @Nullable Job running;
    private @Nullable Job next;
    private boolean nextMayBegin;

    private volatile long indexFloor = -1;
    private boolean closed;

    Compactor(
            Backend backend,
            Supplier<PublishedState> published,
            OpenReads openReads,
            KvOptions options,
            EventLoop loop,
            CompactionHashes hashes,
            StoreSeries series,
            FailPoints failPoints) {
        this.failPoints = failPoints;
        this.series = series;
        this.backend = backend;
        this.published = published;
        this.openReads = openReads;
        this.options = options;
        this.loop = loop;
        this.hashes = hashes;
    }

    /**
     * One compaction.
     *
     * @param revision older versions of the keys at this revision are deleted
     * @param previous the revision of the previous compaction, -1 if there was none
     * @param hashed whether to keep the computed hash, which is valid only if the previous compaction had finished
     * @param removed completes when the records are deleted
     */
    private record Job(long revision, long previous, boolean hashed, CompletableFuture<Void> removed) {}

    /** Returns whether no compaction is announced or running. */
    boolean idle() {
        return unfinished.get() == 0;
    }

    /** Returns the revision up to which the index may be compacted. */
    long indexFloor() {
        return indexFloor;
    }

    /**
     * Registers a compaction, which waits for {@link #start}; the compactor is not idle from now on. If another one is
     * still waiting, both become one, as after a restart. Apply loop only.
     *
     * @param hashed see {@link Job}
     * @return completes when the records are deleted
     */
    CompletableFuture<Void> announce(long revision, long previous, boolean hashed) {
        synchronized (queue) {
            var merged = next;
            if (merged == null) {
                unfinished.incrementAndGet();
            }
            var job = merged == null
                    ? new Job(revision, previous, hashed, new CompletableFuture<>())
                    : new Job(revision, merged.previous, false, merged.removed);
            next = job;
            nextMayBegin = false;
            return job.removed;
        }
    }

    /** Lets the announced compactions begin after the running one. Call it when they are published. Apply loop only. */
    void start() {
        synchronized (queue) {
            nextMayBegin = true;
        }
        beginNext();
    }

    private void beginNext() {
        Job job;
        synchronized (queue) {
            job = next;
            if (job == null || !nextMayBegin || (running != null && !running.removed.isDone())) {
                return;
            }
            running = job;
            next = null;
        }
        var _ = job.removed.whenComplete((done, failure) -> beginNext());
        loop.execute(() -> begin(job, OPEN_READS_WAITS));
    }

    private void begin(Job job, int waits) {
        if (openReads.needs(job.revision)) {
            if (waits > 0) {
                var _ = loop.schedule(OPEN_READS_INTERVAL, () -> begin(job, waits - 1));
                return;
            }
            openReads.abandon(job.revision);
        }
        indexFloor = job.revision;
        slice(new Pass(job), 1);
    }

    /** Stops the compactor. When this returns, no slice is running or will run, and pending removals have failed. */
    void close() {
        synchronized (this) {
            closed = true;
        }
        // fail them here: the loop may be closed before it runs another slice
        List<Job> jobs;
        synchronized (queue) {
            jobs = Stream.of(running, next).filter(Objects::nonNull).toList();
            next = null;
        }
        jobs.forEach(job -> job.removed.completeExceptionally(new CancellationException("the store was closed")));
    }

    /** The progress of a job. */
    private final class Pass {
        private final Job job;
        private final RecordHasher hasher;
        private final long startNanos = series.now();
        private Bytes from = Bytes.EMPTY;

        /** The time and the revision at the end of the last slice. */
        private long lastNanos = startNanos;

        private long lastRevision = published.get().revision();

        Pass(Job job) {
            this.job = job;
            this.hasher = new RecordHasher(
                    job.previous,
                    job.revision,
                    () -> !published.get().root().walk(null, null, false, entry -> {
                        var newest = entry.newest(job.revision);
                        return newest == null || !stays(entry, newest);
                    }));
        }

        /** Checks the next records, adds deletions to the batch, and returns whether there may be more records. */
        boolean next(WriteBatch batch) {
            var root = published.get().root();
            int looked = 0;
            try (var view = backend.view();
                    var cursor = view.scan(Bucket.KEY, from, RevisionKey.start(job.revision + 1))) {
                while (looked < options.compactionBatchLimit() && cursor.next()) {
                    looked++;
                    var key = cursor.key().unsafeView();
                    var value = cursor.value().unsafeView();
                    var change = RevisionKey.decode(key);
                    var entry = root.find(RecordCodec.key(value));
                    boolean stays = entry != null && stays(entry, change);
                    if (!stays) {
                        batch.deleteExisting(Bucket.KEY, cursor.key().copy(), value.length());
                    }
                    hasher.add(change, key, value, () -> stays);
                    from = RevisionKey.encode(change.main(), change.sub() + 1, false);
                }
            }
            return looked == options.compactionBatchLimit();
        }

        /** Returns the pause after a full slice that has begun at this time. */
        Duration pause(long sliceNanos) {
            long now = series.now();
            long revision = published.get().revision();
            var slice = new CompactionPace.Slice(
                    options.compactionBatchLimit(), now - sliceNanos, revision - lastRevision, now - lastNanos);
            lastNanos = now;
            lastRevision = revision;
            var interval = options.compactionSleepInterval();
            boolean nextWaits = unfinished.get() > 1;
            return nextWaits ? interval : CompactionPace.pause(slice, interval);
        }

        /**
         * Returns whether to keep the change: it is the last one up to the revision, and not a deletion from before it.
         */
        private boolean stays(KeyEntry entry, RevisionKey change) {
            return change.equals(entry.newest(job.revision)) && (!change.tombstone() || change.main() == job.revision);
        }
    }

    private synchronized void slice(Pass pass, int number) {
        var job = pass.job;
        if (closed) {
            return;
        }
        failPoints.reach(FailPoint.COMPACT_AFTER_ACQUIRED_BATCH_TX_LOCK);
        var batch = new WriteBatch();
        long start = series.now();
        boolean more = pass.next(batch);
        series.compactedSlice(batch.size(), start);
        if (!more) {
            series.compacted(pass.startNanos);
            failPoints.reach(FailPoint.COMPACT_BEFORE_SET_FINISHED_COMPACT);
            batch.put(Bucket.META, Restorer.FINISHED_COMPACTION, RevisionKey.start(job.revision));
            if (job.hashed) {
                hashes.add(new CompactionHash(pass.hasher.hash(), job.previous, job.revision));
            }
            LOG.atInfo()
                    .addKeyValue("compact-revision", job.revision)
                    .addKeyValue("took", Duration.ofNanos(series.now() - pass.startNanos))
                    .addKeyValue("hash", Integer.toUnsignedLong(pass.hasher.hash()))
                    .addKeyValue("current-db-size-bytes", backend.sizeBytes())
                    .addKeyValue("current-db-size-in-use-bytes", backend.sizeInUseBytes())
                    .log("finished scheduled compaction");
            var written = backend.writeBehind(batch);
            failPoints.reach(FailPoint.COMPACT_AFTER_SET_FINISHED_COMPACT);
            unfinished.decrementAndGet();
            complete(job.removed, written);
            return;
        }
        failPoints.reach(FailPoint.COMPACT_BEFORE_COMMIT_BATCH);
        if (batch.size() > 0) {
            var _ = backend.writeBehind(batch);
        }
        failPoints.reach(FailPoint.COMPACT_AFTER_COMMIT_BATCH);
        var pause = pass.pause(start);
        Runnable proceed = () -> loop.schedule(pause, () -> slice(pass, number + 1));
        if (number % SLICES_AHEAD == 0) {
            var _ = backend.commit().whenComplete((done, failure) -> {
                if (failure == null) {
                    proceed.run();
                } else {
                    job.removed.completeExceptionally(failure);
                }
            });
        } else {
            proceed.run();
        }
    }

    private void complete(CompletableFuture<Void> removed, CompletableFuture<Void> written) {
        var _ = backend.commit();
        var _ = written.whenComplete((done, failure) -> Futures.complete(removed, null, failure));
    }
}
