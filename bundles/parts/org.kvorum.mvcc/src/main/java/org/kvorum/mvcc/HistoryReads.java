// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import java.util.ArrayList;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.kv.CompactedException;
import org.kvorum.api.kv.HeldHistory;
import org.kvorum.api.kv.KvEvent;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.kv.StoredRevision;
import org.kvorum.api.storage.Backend;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.Bucket;

/** Reads past changes in their order. Thread-safe. */
final class HistoryReads {
    private final Backend backend;
    private final Records records;
    private final OpenReads openReads;
    private final Supplier<PublishedState> published;

    HistoryReads(Backend backend, Records records, OpenReads openReads, Supplier<PublishedState> published) {
        this.backend = backend;
        this.records = records;
        this.openReads = openReads;
        this.published = published;
    }

    /** See {@link KvStore#history}. */
    KvStore.History read(long fromRevision, long toRevision, int eventsMax, long bytesMax) {
        return read(fromRevision, toRevision, eventsMax, bytesMax, null);
    }

    private KvStore.History read(
            long fromRevision, long toRevision, int eventsMax, long bytesMax, OpenReads.@Nullable Hold hold) {
        requireReadable(fromRevision, hold);
        var events = new ArrayList<KvEvent>();
        long last = Math.max(toRevision, fromRevision - 1);
        try (var view = backend.view();
                var cursor = view.cursor(Bucket.KEY, RevisionKey.start(fromRevision), RevisionKey.start(last + 1))) {
            long reached = fromRevision;
            int complete = 0;
            long bytes = 0;
            while (cursor.next()) {
                var change = RevisionKey.decode(cursor.key());
                if (change.main() > reached) {
                    reached = change.main();
                    complete = events.size();
                }
                var event = event(change, cursor.value());
                if (event == null) {
                    continue;
                }
                bytes += event.heapBytes();
                if (!events.isEmpty() && (complete >= eventsMax || bytes > bytesMax)) {
                    events.subList(complete, events.size()).clear();
                    last = reached - 1;
                    break;
                }
                events.add(event);
            }
        }
        // Records that were compacted during the read may be missing from the events.
        requireReadable(fromRevision, hold);
        return new KvStore.History(events, last);
    }

    /** See {@link KvStore#openRevision}. */
    StoredRevision open(long revision) {
        for (long kept = revision - 1; kept <= revision; kept++) {
            // Hold first: a compaction that is published later sees the hold.
            var hold = openReads.hold(kept);
            if (published.get().compactRevision() <= kept) {
                return new Revision(revision, kept < revision, hold);
            }
            hold.release();
        }
        throw compacted();
    }

    /** Holds the records of a revision and all later ones. No compaction above it may have begun. */
    HeldHistory hold(long kept, long bytesMax) {
        var hold = openReads.hold(kept);
        return new HeldHistory() {
            @Override
            public KvStore.History history(long fromRevision, long toRevision, int eventsMax) {
                return read(fromRevision, toRevision, eventsMax, bytesMax, hold);
            }

            @Override
            public StoredRevision openRevision(long revision) {
                var inner = openReads.holdWithin(hold, revision - 1);
                return inner == null ? open(revision) : new Revision(revision, true, inner);
            }

            @Override
            public boolean isHeld() {
                return hold.isHeld();
            }

            @Override
            public void close() {
                hold.release();
            }
        };
    }

    private void requireReadable(long revision, OpenReads.@Nullable Hold hold) {
        boolean held = hold != null && hold.revision() <= revision && hold.isHeld();
        if (!held && revision < published.get().compactRevision()) {
            throw compacted();
        }
    }

    private CompactedException compacted() {
        return new CompactedException(published.get().compactRevision());
    }

    /** Returns an event that shares no memory with the record. */
    private static @Nullable KvEvent event(RevisionKey change, Bytes record) {
        if (record.isEmpty()) {
            // Not a change, but a marker: the restore of a backup has raised the revision.
            return null;
        }
        var header = RecordCodec.header(record);
        var key = Bytes.wrap(header.key().toByteArray());
        return change.tombstone()
                ? KvEvent.delete(key, change.main())
                : KvEvent.put(key, change.main(), header.create() == change.main(), record);
    }

    private final class Revision implements StoredRevision {
        private final long revision;
        private final boolean hasPrevious;
        private final OpenReads.Hold hold;

        Revision(long revision, boolean hasPrevious, OpenReads.Hold hold) {
            this.revision = revision;
            this.hasPrevious = hasPrevious;
            this.hold = hold;
        }

        @Override
        public int read(int from, int to, Visitor visitor) {
            try (var view = backend.view();
                    var cursor = view.cursor(
                            Bucket.KEY,
                            RevisionKey.encode(revision, from, false),
                            RevisionKey.encode(revision, to, false))) {
                // The view is immutable, so it has all records if they are still held now.
                requireHeld();
                while (cursor.next()) {
                    var change = RevisionKey.decode(cursor.key());
                    var event = event(change, cursor.value());
                    if (event != null && !visitor.visit(change.sub(), event)) {
                        return change.sub();
                    }
                }
            }
            return to;
        }

        @Override
        public @Nullable Bytes previous(Bytes key) {
            var entry = hasPrevious ? published.get().root().find(key) : null;
            var then = entry == null ? null : entry.at(revision - 1);
            requireHeld();
            try {
                return then == null ? null : records.read(then);
            } catch (RecordGoneException gone) {
                requireHeld();
                throw backend.corrupt(gone.lost());
            }
        }

        private void requireHeld() {
            if (!hold.isHeld()) {
                throw compacted();
            }
        }

        @Override
        public void close() {
            hold.release();
        }
    }
}
