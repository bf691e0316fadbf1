// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.kvorum.api.kv.KvEvent;
import org.kvorum.api.kv.KvStore.LeaseBook;
import org.kvorum.api.kv.WriteResult;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.command.PutRequest;

/**
 * Creates revisions: each change of a request gets a sub revision, and {@link #close()} combines them into one
 * revision. All preconditions were checked before, so nothing here is rejected. Apply loop only.
 */
final class RevisionWriter {
    private final Records records;
    private final LeaseBook leases;
    private final KeyTree tree;
    private final StoreSeries series;
    private final KvListeners listeners;
    private final List<Revision> unannounced = new ArrayList<>();
    private final List<KvEvent> events = new ArrayList<>();
    private final long eventBytesMax;

    /** The size of the events of the open revision. */
    private long eventBytes;

    /**
     * The keys that the open revision has deleted after its events reached their limit. Their records are encoded when
     * they are read, and listeners read the revision from the store.
     */
    private final ArrayList<KeyEntry> tombstones = new ArrayList<>();

    private long revision;
    private int changes;
    private long unannouncedBytes;
    /** The number of operations since the last revision was closed, including reads. */
    private int operations;

    /** Creates a writer whose deletions keep events and records in memory only up to the given size. */
    RevisionWriter(
            Records records,
            LeaseBook leases,
            KeyTree tree,
            long revision,
            StoreSeries series,
            KvListeners listeners,
            long eventBytesMax) {
        this.eventBytesMax = eventBytesMax;
        this.listeners = listeners;
        this.series = series;
        this.records = records;
        this.leases = leases;
        this.tree = tree;
        this.revision = revision;
    }

    private record Revision(long revision, List<KvEvent> events) {}

    /** Returns the last closed revision. */
    long revision() {
        return revision;
    }

    /** Returns whether the open revision has changes. */
    boolean changed() {
        return changes > 0;
    }

    /** Returns the revision that {@link #close()} would return now. */
    long revisionSoFar() {
        return changed() ? revision + 1 : revision;
    }

    IndexNode root() {
        return tree.root();
    }

    KeyTree tree() {
        return tree;
    }

    /** Returns the current index as an immutable version. */
    IndexNode freeze() {
        return tree.freeze();
    }

    /** Returns whether the listeners have received all revisions. */
    boolean isAnnounced() {
        return changes == 0 && unannounced.isEmpty();
    }

    /** Estimates the memory of the events and results since the last {@link #announce()}. */
    long unannouncedBytes() {
        return unannouncedBytes;
    }

    /** Counts the memory of a result. */
    void count(List<Bytes> pairs) {
        unannouncedBytes += Records.heapBytes(pairs);
    }

    private void add(KvEvent event) {
        events.add(event);
        eventBytes += event.heapBytes();
        unannouncedBytes += event.heapBytes();
    }

    /** Writes a key; {@code previous} makes the pairs of the result from the replaced state, if they are requested. */
    WriteResult.Put put(PutRequest request, Function<KeyState, List<Bytes>> previous) {
        var prior = tree.root().find(request.key());
        boolean copies = request.ignoreValue() || request.ignoreLease();
        if (copies || request.prevKv()) {
            ranged();
        }
        var last = prior == null ? null : prior.last();
        var replaced = last != null && last.isLive() ? last : null;
        var before = copies && replaced != null ? records.read(replaced) : null;
        var prevKvs = request.prevKv() && replaced != null ? previous.apply(replaced) : List.<Bytes>of();
        // An earlier operation of the transaction may have deleted the key whose value is to be kept. etcd crashes in
        // this case; use an empty value.
        var value = request.ignoreValue() ? before == null ? Bytes.EMPTY : RecordCodec.value(before) : request.value();
        operations++;
        series.put(request.key().length() + (long) value.length());
        long lease = request.ignoreLease() ? before == null ? 0 : RecordCodec.lease(before) : request.lease();
        long main = revision + 1;
        int sub = changes++;
        int valueBytes = RecordCodec.valueBytes(value, lease);
        var state = last == null
                ? KeyState.of(request.key().toByteArray(), main, sub, lease != 0, valueBytes, main, 1)
                : last.put(main, sub, lease != 0, valueBytes);
        tree.add(prior, state);
        var encoded = RecordCodec.encodePut(state, value, lease);
        records.writePut(state, encoded.keyValue());
        var key = state.keyBytes();
        attach(key, lease);
        unannouncedBytes += Math.max(before == null ? 0 : before.length(), Records.heapBytes(prevKvs));
        add(new KvEvent(false, key, main, state.create() == main, encoded.event()));
        return new WriteResult.Put(main, prevKvs);
    }

    WriteResult.Deleted delete(KeyRange range, boolean prevKv, boolean lazy) {
        var doomed = new ArrayList<KeyEntry>();
        var now = new PublishedState(tree.root(), revisionSoFar(), 0);
        RangeReads.walkEntries(now, now.revision(), range, doomed::add);
        if (prevKv) {
            ranged();
        }
        var before = prevKv ? records.pairs(new RowsAt(doomed, now.revision()), revision, lazy) : List.<Bytes>of();
        count(before);
        deleted();
        doomed.forEach(this::delete);
        return new WriteResult.Deleted(revisionSoFar(), doomed.size(), before);
    }

    /** Deletes the key; returns whether it existed. */
    boolean delete(Bytes key) {
        deleted();
        var entry = tree.root().findLive(key);
        if (entry != null) {
            delete(entry);
        }
        return entry != null;
    }

    /** Counts a read of the transaction in the open revision. */
    void ranged() {
        operations++;
        series.ranged();
    }

    private void deleted() {
        operations++;
        series.deleted();
    }

    /** Closes the open revision if it has changes; returns the current revision. */
    long close() {
        series.ended(operations);
        operations = 0;
        if (changes > 0) {
            revision++;
            changes = 0;
            unannounced.add(new Revision(revision, tombstones.isEmpty() ? List.copyOf(events) : List.of()));
            if (!tombstones.isEmpty()) {
                records.writeTombstones(tombstones.toArray(KeyEntry[]::new));
                tombstones.clear();
                tombstones.trimToSize();
            }
            eventBytes = 0;
            events.clear();
        }
        return revision;
    }

    /** Sends all closed revisions to the listeners that they have not received yet. */
    void announce() {
        for (var made : unannounced) {
            listeners.tell(made.revision, made.events);
        }
        unannounced.clear();
        unannouncedBytes = 0;
    }

    private void delete(KeyEntry entry) {
        long main = revision + 1;
        var deleted = KeyState.deleted(entry.key(), main, changes++);
        var tombstone = tree.add(entry, deleted);
        var key = deleted.keyBytes();
        attach(key, 0);
        if (eventBytes <= eventBytesMax) {
            records.writeTombstone(deleted);
            add(KvEvent.delete(key, main));
        } else {
            tombstones.add(tombstone);
        }
    }

    private void attach(Bytes key, long lease) {
        if (lease != leases.leaseOf(key) && (lease == 0 || leases.exists(lease))) {
            leases.attach(key, lease);
        }
    }
}
