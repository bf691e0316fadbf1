// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.storage.DatabaseView;
import org.kvorum.api.storage.SnapshotContent;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.StoreCursor;
import org.kvorum.spi.storage.StoreScan;
import org.kvorum.spi.storage.WriteBatch;

/** The state at one point in time: the writes of the active buffer up to then, the flushing buffer, and the engine. */
final class MergedView implements DatabaseView {
    private final BackendState state;
    private final @Nullable AppliedPosition applied;
    private final int upTo;
    private final BackendSeries series;
    private final AtomicBoolean closed = new AtomicBoolean();

    /** Creates a view that releases the engine's view when it is closed; the caller has acquired it. */
    MergedView(BackendState state, @Nullable AppliedPosition applied, int upTo, BackendSeries series) {
        this.state = state;
        this.applied = applied;
        this.upTo = upTo;
        this.series = series;
        series.viewOpened();
    }

    @Override
    public @Nullable Bytes get(Bucket bucket, Bytes key) {
        if (applied != null && bucket.equals(Bucket.META)) {
            var value = applied.get(key);
            if (value != null) {
                return value;
            }
        }
        var buffered = state.get(bucket, key, upTo);
        if (buffered != null) {
            return BucketBuffer.isDeleted(buffered) ? null : buffered;
        }
        return state.engine().view().get(bucket, key);
    }

    @Override
    public void getAll(Bucket bucket, List<Bytes> keys, ValueReceiver receiver) {
        if (bucket.equals(Bucket.META)) {
            DatabaseView.super.getAll(bucket, keys, receiver);
            return;
        }
        if (keys.isEmpty() || !state.reachesDownTo(bucket, keys.getLast())) {
            // the usual case: only newer revisions are buffered
            state.engine().view().getAll(bucket, keys, receiver);
            return;
        }
        var stored = new ArrayList<Bytes>(keys.size());
        var indexes = new int[keys.size()];
        for (int i = 0; i < indexes.length; i++) {
            var key = keys.get(i);
            var buffered = state.get(bucket, key, upTo);
            if (buffered == null) {
                indexes[stored.size()] = i;
                stored.add(key);
            } else {
                receiver.accept(i, BucketBuffer.isDeleted(buffered) ? null : buffered.asByteBuffer());
            }
        }
        state.engine().view().getAll(bucket, stored, (index, value) -> receiver.accept(indexes[index], value));
    }

    @Override
    public StoreCursor cursor(Bucket bucket, Bytes from, Bytes to) {
        return merged(buffered(bucket, from, to), state.engine().view().cursor(bucket, from, to));
    }

    @Override
    public StoreScan scan(Bucket bucket, Bytes from, Bytes to) {
        var sources = buffered(bucket, from, to);
        return state.engine().view().scan(bucket, from, to).decorate(stored -> merged(sources, stored));
    }

    @Override
    public Optional<SnapshotContent> export(List<Bucket> buckets, WriteBatch changes) {
        var flushing = state.flushing();
        if (!state.active().generated(Bucket.KEY, upTo).isEmpty()
                || (flushing != null
                        && !flushing.generated(Bucket.KEY, Integer.MAX_VALUE).isEmpty())) {
            // An export keeps all changes in memory.
            return Optional.empty();
        }
        var all = new WriteBatch();
        for (var bucket : buckets) {
            try (var source = Merge.of(buffered(bucket, Bytes.EMPTY, Bytes.EMPTY))) {
                while (source.next()) {
                    all.writes()
                            .add(new WriteBatch.Write(
                                    bucket,
                                    source.key(),
                                    BucketBuffer.isDeleted(source.value()) ? null : source.value()));
                }
            }
        }
        all.writes().addAll(changes.writes());
        return DatabaseView.export(state.engine().view(), buckets, all);
    }

    /** Returns the writes that the engine's view lacks, the newest first. */
    private List<Source> buffered(Bucket bucket, Bytes from, Bytes to) {
        var sources = new ArrayList<Source>();
        if (applied != null && bucket.equals(Bucket.META)) {
            sources.add(applied.source(from, to));
        }
        sources.addAll(state.active().sources(bucket, from, to, upTo));
        var flushing = state.flushing();
        if (flushing != null) {
            sources.addAll(flushing.sources(bucket, from, to, Integer.MAX_VALUE));
        }
        return sources;
    }

    private static StoreCursor merged(List<Source> sources, StoreCursor stored) {
        if (sources.isEmpty()) {
            return stored;
        }
        sources.add(new StoredSource(stored));
        return new LiveCursor(Merge.of(sources));
    }

    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            series.viewClosed();
            state.engine().release();
        }
    }

    private record StoredSource(StoreCursor cursor) implements Source {
        @Override
        public boolean next() {
            return cursor.next();
        }

        @Override
        public Bytes key() {
            return cursor.key();
        }

        @Override
        public Bytes value() {
            return cursor.value();
        }

        @Override
        public void close() {
            cursor.close();
        }
    }

    /** Skips deleted records. */
    private static final class LiveCursor implements StoreCursor {
        private final Source source;

        LiveCursor(Source source) {
            this.source = source;
        }

        @Override
        public boolean next() {
            while (source.next()) {
                if (!BucketBuffer.isDeleted(source.value())) {
                    return true;
                }
            }
            return false;
        }

        @Override
        public Bytes key() {
            return source.key();
        }

        @Override
        public Bytes value() {
            return source.value();
        }

        @Override
        public void close() {
            source.close();
        }
    }
}
