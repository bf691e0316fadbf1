// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.read;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.backup.BackupException;
import org.kvorum.api.backup.BackupRepository.Progress;
import org.kvorum.api.backup.BackupRepository.Verification;
import org.kvorum.api.backup.RecoveryTarget;
import org.kvorum.api.backup.Timeline;
import org.kvorum.api.backup.TimelineLister;
import org.kvorum.api.extension.MemberExtension;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.kv.StoredPairs;
import org.kvorum.api.member.RevisionTimes;
import org.kvorum.api.offline.RevisionBump;
import org.kvorum.backup.format.CorruptObjectException;
import org.kvorum.backup.format.StoredSnapshot;
import org.kvorum.backup.format.TimelineName;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.RangeRequest;
import org.kvorum.concurrent.Cancellable;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.text.ErrorText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the backup inside its member, for verifications and for historical reads. It has one loop and one temporary
 * directory, so there is never more than one copy of the database. While a client reads that copy in pages, a request
 * that would replace it waits, because otherwise each page would need a restore. Thread-safe.
 */
public final class MemberReader {
    private static final Logger LOG = LoggerFactory.getLogger(MemberReader.class);
    private static final Duration KEPT = Duration.ofMinutes(3);
    private static final Duration NEXT_PAGE_WITHIN = Duration.ofSeconds(5);
    private static final Duration RETRY = Duration.ofMillis(250);

    /** Five minutes. Then a request replaces the copy, so that no reader keeps it forever. */
    private static final int RETRIES_MAX = 1200;

    private static final int WAITING_MAX = 16;
    private static final long PAGE_BYTES_MAX = 2 << 20;

    private final Repository repository;
    private final Path directory;
    private final EventLoop loop;
    private final Queue<CompletableFuture<?>> waiting = new ConcurrentLinkedQueue<>();
    private volatile boolean closed;

    /** Loop only. */
    private @Nullable RestoredState restored;

    private @Nullable Cancellable expiry;

    /** Ends the wait for the request of a next page; {@code null} if none is expected. */
    private @Nullable Cancellable paging;

    private record RestoredState(RecoveryTarget recoveryTarget, RestoreReplay replay) {
        boolean is(RecoveryTarget wanted) {
            return switch (wanted) {
                case RecoveryTarget.Revision(var revision) ->
                    revision == replay.position().revision();
                case RecoveryTarget.Time _ -> wanted.equals(recoveryTarget);
                case RecoveryTarget.Latest _, RecoveryTarget.Index _ -> false;
            };
        }
    }

    public MemberReader(Repository repository, Path directory, EventLoop loop) {
        this.repository = repository;
        this.directory = directory;
        this.loop = loop;
        loop.execute(this::forget);
    }

    /** Verifies the newest part of a timeline. Fails with {@link CorruptObjectException} if an object is the reason. */
    public CompletableFuture<Verification> verify(TimelineName timeline) {
        return run(kept -> false, () -> {
            forget();
            var means = repository.means();
            means.catalog().requireTimeline(timeline.id());
            means.catalog().requireKnownLayout(timeline);
            var snapshots = means.catalog().snapshots(timeline);
            var usable = snapshots.stream().filter(StoredSnapshot::isUsable).toList();
            long from =
                    usable.size() < 2 ? 0 : usable.get(usable.size() - 2).at().index();
            try (var scratch = new TemporaryDatabase(means.environment().disk(), directory)) {
                return new BackupVerifier(
                                means, means.catalog().contents(timeline, snapshots, from), scratch, Progress.NONE)
                        .run();
            }
        });
    }

    /** Lists all objects; see {@link TimelineLister#timelines}. */
    public CompletableFuture<List<Timeline>> timelines() {
        return run(kept -> true, repository::timelines);
    }

    /** Reads keys at a point in time of a timeline or of its ancestors; see {@link MemberExtension#rangeHistory}. */
    public CompletableFuture<RangeResult.Rows> range(
            TimelineName timeline, RecoveryTarget recoveryTarget, RangeRequest request, RevisionTimes times) {
        return run(kept -> kept.is(recoveryTarget), () -> {
            var state = restore(timeline, recoveryTarget, times).replay.state();
            if (expiry != null) {
                expiry.cancel();
            }
            expiry = loop.schedule(KEPT, this::forget);
            var rows = (RangeResult.Rows) state.store().range(request);
            // Copy the pairs: the store is closed later.
            var page = new ArrayList<Bytes>();
            long bytes = 0;
            for (var pairs = rows.kvs().iterator(); bytes < PAGE_BYTES_MAX && pairs.hasNext(); ) {
                var pair = pairs.next();
                page.add(Bytes.wrap(pair.toByteArray()));
                bytes += pair.length();
            }
            if (rows.kvs() instanceof StoredPairs stored) {
                stored.release();
            }
            boolean more = rows.more() || page.size() < rows.kvs().size();
            expectNextPage(more);
            return new RangeResult.Rows(rows.revision(), page, more, rows.count());
        });
    }

    private void expectNextPage(boolean expected) {
        if (paging != null) {
            paging.cancel();
        }
        paging = expected ? loop.schedule(NEXT_PAGE_WITHIN, () -> expectNextPage(false)) : null;
    }

    private RestoredState restore(TimelineName timeline, RecoveryTarget recoveryTarget, RevisionTimes times)
            throws IOException {
        if (restored != null && restored.is(recoveryTarget)) {
            return restored;
        }
        var all = repository.means().catalog().timelines();
        var lineage = withUniqueRevisions(timeline, all);
        forget();
        var scratch = new TemporaryDatabase(repository.means().environment().disk(), directory);
        try {
            restored = new RestoredState(
                    recoveryTarget, repository.replay(lineage, recoveryTarget, scratch, Progress.NONE));
        } catch (IOException | RuntimeException e) {
            try (scratch) {
                if (e instanceof BackupException && lineage.size() < all.size()) {
                    throw new BackupException(
                            e.getMessage()
                                    + ". The backup also has timelines whose revisions differ from this cluster's,"
                                    + " as after a rollback; only 'kvorumutl restore' reads those",
                            e);
                }
                throw e;
            }
        }
        var position = restored.replay.position();
        int next = lineage.indexOf(restored.replay.timeline()) + 1;
        // A gap in the backup may hide a rollback of the disks, because no member could compare its log.
        if (next < lineage.size()
                && lineage.get(next).origin() == Timeline.Origin.CONTINUED
                && !times.witnessed(position.revision(), position.time())) {
            forget();
            throw new BackupException("revision " + position.revision() + " is from before a gap in the backup, and"
                    + " this member was not running when it was written, so a rollback may have discarded it. Try"
                    + " another member, or use 'kvorumutl restore'");
        }
        return restored;
    }

    /**
     * Returns a timeline and its ancestors, as far as a revision names only one state in them. A fork may use the
     * revisions of its parent again, and so does a restore without the default bump.
     */
    private List<TimelineName> withUniqueRevisions(TimelineName timeline, List<TimelineName> all) throws IOException {
        var catalog = repository.means().catalog();
        var lineage = timeline.lineage(all, each -> each.origin() != Timeline.Origin.FORKED);
        long lowest = 0;
        for (int i = lineage.size() - 1; 0 <= i; i--) {
            var revisions = catalog.snapshots(lineage.get(i)).stream()
                    .mapToLong(each -> each.at().revision())
                    .summaryStatistics();
            if (i + 1 < lineage.size()
                    && lineage.get(i + 1).origin() == Timeline.Origin.RESTORED
                    && (revisions.getCount() == 0 || lowest - revisions.getMax() < RevisionBump.MARGIN)) {
                return lineage.subList(i + 1, lineage.size());
            }
            lowest = revisions.getCount() == 0 ? lowest : revisions.getMin();
        }
        return lineage;
    }

    /** Deletes the copy, also one that a crash has left. */
    private void forget() {
        var old = restored;
        restored = null;
        var disk = repository.means().environment().disk();
        try {
            if (old != null) {
                old.replay.close();
            }
            for (var name : disk.list(directory)) {
                disk.delete(directory.resolve(name));
            }
            disk.delete(directory);
        } catch (IOException e) {
            LOG.atWarn().setCause(e).log("failed to delete the temporary copy of the backup");
        }
    }

    private <T> CompletableFuture<T> run(Predicate<RestoredState> usesCopy, Callable<T> job) {
        var result = new CompletableFuture<T>();
        waiting.removeIf(CompletableFuture::isDone);
        waiting.add(result);
        if (closed || WAITING_MAX < waiting.size()) {
            result.completeExceptionally(new BackupException(
                    closed
                            ? "the member is stopping"
                            : "too many requests are waiting for the backup; try again later"));
        }
        loop.execute(() -> attempt(usesCopy, job, result, RETRIES_MAX));
        return result;
    }

    private <T> void attempt(
            Predicate<RestoredState> usesCopy, Callable<T> job, CompletableFuture<T> result, int retries) {
        if (result.isDone()) {
            return;
        }
        if (0 < retries && paging != null && restored != null && !usesCopy.test(restored)) {
            loop.schedule(RETRY, () -> attempt(usesCopy, job, result, retries - 1));
            return;
        }
        try {
            result.complete(job.call());
        } catch (BackupException | CorruptObjectException e) {
            result.completeExceptionally(e);
        } catch (Exception | LinkageError | AssertionError e) {
            repository.means().catalog().reset();
            result.completeExceptionally(new BackupException("cannot read the backup: " + ErrorText.of(e), e));
        }
    }

    /** Stops the work; waits at most this long for a target that hangs. */
    public void close(Duration timeout) {
        closed = true;
        repository.close();
        waiting.forEach(result -> result.completeExceptionally(new BackupException("the member is stopping")));
        loop.execute(this::forget);
        loop.close(timeout);
    }
}
