// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.env.FailPoint;
import org.kvorum.api.env.FailPoints;
import org.kvorum.api.kv.CompactResult;
import org.kvorum.api.kv.HeldHistory;
import org.kvorum.api.kv.KeyUsage;
import org.kvorum.api.kv.KvHash;
import org.kvorum.api.kv.KvListener;
import org.kvorum.api.kv.KvOptions;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.kv.PrefixSize;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.kv.StoredRevision;
import org.kvorum.api.kv.WriteResult;
import org.kvorum.api.storage.Backend;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.command.DeleteRangeRequest;
import org.kvorum.command.PutRequest;
import org.kvorum.command.RangeRequest;
import org.kvorum.command.TxnRequest;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.StoreView;

/**
 * The key-value store: an index in memory, and records in the backend.
 *
 * <p>The revisions and the division into index and backend follow etcd's package {@code mvcc}.
 */
final class MvccStore implements KvStore {
    private final Backend backend;
    private final StoreSeries series;
    private final LeaseBook leases;
    private final FailPoints failPoints;
    private final OpenReads openReads = new OpenReads();
    private final Records records;
    private final RangeReads reads;
    private final HistoryReads history;
    private final KvOptions options;
    private final EventLoop backgroundLoop;
    private final CompactionHashes compactionHashes = new CompactionHashes();
    private final StoreHashes hashes;
    private final KvListeners listeners = new KvListeners();

    /** This and the next fields, except for the snapshot, belong to the apply loop. */
    private RevisionWriter writer;

    private IndexCompaction indexCompaction;
    private Compactor compactor;
    private IndexHints hints;

    /** The compact revision with unpublished compactions. */
    private long compactRevision;

    /** The revision up to which the compactor may be deleting records. */
    private long startedCompactRevision;

    private volatile PublishedState published;
    private volatile long indexBytes;
    private volatile long longKeyBytes;

    /** The part of {@link #indexBytes} that is allocated. */
    private volatile long treeBytes;

    /** True while the snapshot and the backend belong to different states. */
    private volatile boolean switching;

    /**
     * Opens the store.
     *
     * @param pairsBytesMax pairs above this total size are read only when the response is sent
     */
    MvccStore(
            Backend backend,
            LeaseBook leases,
            KvOptions options,
            EventLoop backgroundLoop,
            StoreSeries series,
            long pairsBytesMax,
            FailPoints failPoints) {
        this.failPoints = failPoints;
        this.series = series;
        this.backend = backend;
        this.leases = leases;
        this.records = new Records(
                backend, () -> published().compactRevision(), openReads, pairsBytesMax, options.cacheBytesMax());
        this.reads = new RangeReads(records);
        this.history = new HistoryReads(backend, records, openReads, this::published);
        this.options = options;
        this.backgroundLoop = backgroundLoop;
        this.hashes = new StoreHashes(backend, this::published, compactionHashes, series);
        Restorer.Restored restored;
        try (var view = backend.view()) {
            restored = Restorer.restore(
                    view,
                    options.indexBytesMax(),
                    options.hints(),
                    backend.foundStamp(),
                    backend.uncheckedKeyRecords());
        }
        restored.attach(leases);
        this.writer = new RevisionWriter(
                records, leases, restored.tree(), restored.revision(), series, listeners, options.historyBytesMax());
        this.indexCompaction = new IndexCompaction(restored.tree(), series);
        this.compactRevision = restored.compactRevision();
        this.published = new PublishedState(restored.tree().freeze(), restored.revision(), compactRevision);
        measureIndex();
        this.compactor = newCompactor();
        this.hints = newHints(restored);
        resumeCompaction(restored);
    }

    private void measureIndex() {
        treeBytes = writer.tree().bytes();
        longKeyBytes = writer.tree().longKeyBytes();
        indexBytes = treeBytes + (long) TOMBSTONE_BYTES * writer.root().live;
    }

    private IndexHints newHints(Restorer.Restored restored) {
        return new IndexHints(options.hints(), backend, backgroundLoop, restored, records.writtenBytes());
    }

    private Compactor newCompactor() {
        return new Compactor(
                backend, this::published, openReads, options, backgroundLoop, compactionHashes, series, failPoints);
    }

    private void resumeCompaction(Restorer.Restored restored) {
        startedCompactRevision = compactRevision;
        if (restored.scheduled() > restored.finished()) {
            var _ = compactor.announce(restored.scheduled(), restored.finished(), false);
            compactor.start();
        }
    }

    /**
     * Returns the snapshot that matches the backend. May wait for the apply loop, so it must not be called there
     * (deadlock).
     */
    PublishedState published() {
        while (switching) {
            Thread.onSpinWait();
        }
        return published;
    }

    @Override
    public long writtenRevision() {
        return writer.revision();
    }

    @Override
    public long revision() {
        return published.revision();
    }

    @Override
    public long compactRevision() {
        return published.compactRevision();
    }

    @Override
    public RangeResult range(RangeRequest request) {
        series.ranged();
        boolean current = request.revision() <= 0;
        while (true) {
            var now = published;
            long at = current ? now.revision() : request.revision();
            if (at > now.revision()) {
                return new RangeResult.FutureRevision(now.revision());
            }
            if (!current && at < now.compactRevision()) {
                return new RangeResult.Compacted(now.compactRevision());
            }
            try {
                return reads.read(now, at, false, false, request);
            } catch (RecordGoneException gone) {
                requireCompacted(at, gone);
            }
        }
    }

    @Override
    public long estimateKeys(RangeRequest request) {
        return RangeReads.estimate(published, request);
    }

    @Override
    public WriteResult readTxn(TxnRequest request) {
        while (true) {
            var now = published;
            try {
                return TxnRun.reading(records, reads, now, series).run(request, options.txnResponseBytesMax());
            } catch (RecordGoneException gone) {
                if (published().compactRevision() == now.compactRevision()) {
                    throw backend.corrupt(gone.lost());
                }
            }
        }
    }

    @Override
    public @Nullable Bytes valueAt(Bytes key, long revision) {
        var now = published;
        if (revision < now.compactRevision()) {
            return null;
        }
        var entry = now.root().find(key);
        var then = entry == null ? null : entry.at(revision);
        if (then == null) {
            return null;
        }
        try {
            return records.read(then);
        } catch (RecordGoneException gone) {
            requireCompacted(revision, gone);
            return null;
        }
    }

    @Override
    public WriteResult put(PutRequest request) {
        if (request.lease() != 0 && !leases.exists(request.lease())) {
            return new WriteResult.Refused(ErrorCode.LEASE_NOT_FOUND);
        }
        if ((request.ignoreValue() || request.ignoreLease()) && writer.root().findLive(request.key()) == null) {
            return new WriteResult.Refused(ErrorCode.KEY_NOT_FOUND);
        }
        var result = writer.put(request, replaced -> List.of(records.read(replaced)));
        writer.close();
        return result;
    }

    @Override
    public WriteResult deleteRange(DeleteRangeRequest request, boolean wantReads) {
        var result = writer.delete(request.range(), wantReads && request.prevKv(), false);
        writer.close();
        return result;
    }

    @Override
    public WriteResult txn(TxnRequest request, boolean wantReads) {
        var result = TxnRun.writing(records, reads, writer, compactRevision, leases, wantReads, series)
                .run(request, options.txnResponseBytesMax());
        writer.close();
        return result;
    }

    @Override
    public WriteResult deleteKeys(List<Bytes> keys) {
        long deleted = 0;
        for (var key : keys) {
            deleted += writer.delete(key) ? 1 : 0;
        }
        return new WriteResult.Deleted(writer.close(), deleted, List.of());
    }

    @Override
    public CompactResult compact(long revision) {
        if (revision <= compactRevision) {
            return new CompactResult.Refused(ErrorCode.COMPACTED);
        }
        if (revision > writer.revision()) {
            return new CompactResult.Refused(ErrorCode.FUTURE_REVISION);
        }
        var removed = compactor.announce(revision, compactRevision, compactor.idle());
        compactRevision = revision;
        backend.put(Bucket.META, Restorer.SCHEDULED_COMPACTION, RevisionKey.start(revision));
        hints.compacted();
        return new CompactResult.Accepted(writer.revision(), removed);
    }

    @Override
    public void publish() {
        indexCompaction.step(compactor.indexFloor());
        var before = published;
        if (writer.root() != before.root()
                || writer.revision() != before.revision()
                || compactRevision != before.compactRevision()) {
            failPoints.reach(FailPoint.BEFORE_WRITEBACK_BUF);
            published = new PublishedState(writer.freeze(), writer.revision(), compactRevision);
            failPoints.reach(FailPoint.AFTER_WRITEBACK_BUF);
            measureIndex();
        }
        hints.published(published, records.writtenBytes());
        boolean compacts = compactRevision != before.compactRevision();
        if (compacts) {
            failPoints.reach(FailPoint.COMPACT_BEFORE_COMMIT_SCHEDULED_COMPACT);
            var _ = backend.commit().thenRun(() -> failPoints.reach(FailPoint.COMPACT_AFTER_COMMIT_SCHEDULED_COMPACT));
        }
        // Before the compaction begins, so that a listener can hold what it will read.
        writer.announce();
        if (compacts) {
            startedCompactRevision = compactRevision;
            compactor.start();
        }
    }

    @Override
    public long unpublishedBytes() {
        return writer.unannouncedBytes();
    }

    @Override
    public boolean isCompactingIndex() {
        return !compactor.idle() || indexCompaction.isBehind(compactor.indexFloor());
    }

    @Override
    public void addListener(KvListener listener) {
        listeners.add(listener);
    }

    @Override
    public void removeListener(KvListener listener) {
        listeners.remove(listener);
    }

    @Override
    public History history(long fromRevision, long toRevision, int eventsMax) {
        return history.read(fromRevision, toRevision, eventsMax, options.historyBytesMax());
    }

    @Override
    public StoredRevision openRevision(long revision) {
        return history.open(revision);
    }

    @Override
    public HeldHistory holdHistory(long fromRevision) {
        // One revision more, for the previous values.
        return history.hold(Math.max(fromRevision - 1, startedCompactRevision), options.historyBytesMax());
    }

    @Override
    public KvHash hashKv(long revision) {
        return hashes.hashKv(revision);
    }

    @Override
    public List<KvHash.Value> compactionHashes() {
        long current = revision();
        return compactionHashes.all().stream()
                .map(hash -> new KvHash.Value(hash.hash(), hash.compactRevision(), hash.revision(), current))
                .toList();
    }

    @Override
    public int hash() {
        return hashes.hash();
    }

    @Override
    public Successor prepare(StoreView view) {
        // Readers keep using the current index and leases until the new ones replace them.
        return Restorer.restore(view, options.indexBytesMax() - treeBytes - leases.allocatedBytes());
    }

    /**
     * A reader with the old snapshot and the new backend finds the same records, except for compacted ones; then it
     * reads again. The content of a revision never changes, so caches and hashes stay valid.
     */
    @Override
    public void replaceBy(Successor successor, Runnable switchOver) {
        var restored = (Restorer.Restored) successor;
        assert writer.isAnnounced() && compactRevision == published.compactRevision() : "unpublished writes";
        assert writer.revision() <= restored.revision() : "an older state";
        compactor.close();
        hints.close();
        long before = writer.revision();
        switching = true;
        try {
            openReads.abandon(restored.compactRevision());
            switchOver.run();
            restored.attach(leases);
            compactRevision = restored.compactRevision();
            published = new PublishedState(restored.tree().freeze(), restored.revision(), compactRevision);
        } finally {
            switching = false;
        }
        writer = new RevisionWriter(
                records, leases, restored.tree(), restored.revision(), series, listeners, options.historyBytesMax());
        measureIndex();
        indexCompaction = new IndexCompaction(restored.tree(), series);
        compactor = newCompactor();
        hints = newHints(restored);
        resumeCompaction(restored);
        if (before < restored.revision()) {
            var last = history(restored.revision(), restored.revision(), Integer.MAX_VALUE);
            listeners.tell(restored.revision(), last.events());
        }
    }

    @Override
    public long keys() {
        // The record that marks a bumped revision has the empty key, which no client can write or read.
        var root = published.root();
        return root.live - (root.findLive(Bytes.EMPTY) == null ? 0L : 1L);
    }

    @Override
    public List<PrefixSize> largestPrefixes(int countMax) {
        return Prefixes.largest(SizeSampler.sample(published.root(), backend), countMax);
    }

    @Override
    public KeyUsage usage(KeyRange range) {
        return RangeReads.usage(published.root(), range);
    }

    @Override
    public boolean visitKeys(KeyRange range, Predicate<Bytes> visitor) {
        var snapshot = published;
        return RangeReads.walkEntries(snapshot, snapshot.revision(), range, entry -> visitor.test(entry.keyBytes()));
    }

    @Override
    public long indexBytes() {
        return indexBytes;
    }

    @Override
    public long batchBytes(int bytesPerWrite) {
        // An engine holds up to three copies of a key.
        return bytesPerWrite == 0 ? 0 : (long) published.root().live * bytesPerWrite + 3 * longKeyBytes;
    }

    @Override
    public void close() {
        compactor.close();
        hints.close();
    }

    private void requireCompacted(long revision, RecordGoneException gone) {
        if (revision >= published().compactRevision()) {
            throw backend.corrupt(gone.lost());
        }
    }
}
