// SPDX-License-Identifier: Apache-2.0
package org.kvorum.watch;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.kv.CompactResult;
import org.kvorum.api.kv.CompactedException;
import org.kvorum.api.kv.HeldHistory;
import org.kvorum.api.kv.KeyUsage;
import org.kvorum.api.kv.KvEvent;
import org.kvorum.api.kv.KvHash;
import org.kvorum.api.kv.KvListener;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.kv.PrefixSize;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.kv.StoredRevision;
import org.kvorum.api.kv.WriteResult;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.command.DeleteRangeRequest;
import org.kvorum.command.KeyValue;
import org.kvorum.command.PutRequest;
import org.kvorum.command.RangeRequest;
import org.kvorum.command.TxnRequest;
import org.kvorum.spi.storage.StoreView;

/** A simple store with the functions that watches need: a list of all revisions. */
final class FakeStore implements KvStore {
    int openRevisions;

    /** The index is the revision. */
    private final List<List<KvEvent>> revisions = new ArrayList<>(List.of(List.of(), List.of()));

    private final Map<Bytes, KeyValue> current = new HashMap<>();
    private final List<KvListener> listeners = new ArrayList<>();
    private List<KvEvent> open = new ArrayList<>();
    private long told = 1;
    private long compacted = -1;
    int historyReads;

    /** A revision with more changes is too large for the history. */
    int revisionEventsMax = Integer.MAX_VALUE;

    FakeStore put(String key, String value) {
        long revision = revisions.size();
        var name = Bytes.utf8(key);
        var old = current.get(name);
        var pair = old == null
                ? new KeyValue(name, revision, revision, 1, Bytes.utf8(value), 0)
                : new KeyValue(name, old.createRevision(), revision, old.version() + 1, Bytes.utf8(value), 0);
        current.put(name, pair);
        open.add(KvEvent.put(name, revision, old == null, pair.encode()));
        return this;
    }

    FakeStore delete(String key) {
        var name = Bytes.utf8(key);
        if (current.remove(name) != null) {
            open.add(KvEvent.delete(name, revisions.size()));
        }
        return this;
    }

    /** Returns whether the key was changed since the last commit. */
    boolean isOpen(String key) {
        return open.stream().anyMatch(event -> event.key().equals(Bytes.utf8(key)));
    }

    /** Makes the writes visible as one revision. */
    FakeStore commit() {
        if (!open.isEmpty()) {
            revisions.add(List.copyOf(open));
            open = new ArrayList<>();
        }
        return this;
    }

    @Override
    public void publish() {
        commit();
        while (told + 1 < revisions.size()) {
            publishOne();
        }
    }

    void publishOne() {
        told++;
        listeners.forEach(listener -> listener.changed(told, revisions.get((int) told)));
    }

    /** Creates a revision without notifying the listeners, as when a snapshot is installed. */
    void commitUntold() {
        commit();
        told = revisions.size() - 1L;
    }

    List<KvEvent> eventsOf(long revision) {
        return revisions.get((int) revision);
    }

    @Override
    public long writtenRevision() {
        return revision();
    }

    @Override
    public long revision() {
        return revisions.size() - 1L;
    }

    @Override
    public long compactRevision() {
        return compacted;
    }

    @Override
    public @Nullable Bytes valueAt(Bytes key, long revision) {
        return revision < compacted ? null : valueEverAt(key, revision);
    }

    /** Ignores compactions. */
    @Nullable
    Bytes valueEverAt(Bytes key, long revision) {
        for (long each = revision; each > 1; each--) {
            for (var event : revisions.get((int) each)) {
                if (event.key().equals(key)) {
                    return event.delete() ? null : event.keyValue();
                }
            }
        }
        return null;
    }

    @Override
    public CompactResult compact(long revision) {
        compacted = revision;
        return new CompactResult.Accepted(revision(), new CompletableFuture<>());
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
        historyReads++;
        if (fromRevision < compacted) {
            throw new CompactedException(compacted);
        }
        var events = new ArrayList<KvEvent>();
        long revision = fromRevision;
        while (revision <= toRevision && events.size() < eventsMax) {
            if (revisions.get((int) revision).size() > revisionEventsMax) {
                break;
            }
            events.addAll(revisions.get((int) revision++));
        }
        return new History(events, revision - 1);
    }

    /** A compaction of this store waits for nobody. */
    @Override
    public HeldHistory holdHistory(long fromRevision) {
        return new HeldHistory() {
            @Override
            public History history(long from, long to, int eventsMax) {
                return FakeStore.this.history(from, to, eventsMax);
            }

            @Override
            public StoredRevision openRevision(long revision) {
                return FakeStore.this.openRevision(revision);
            }

            @Override
            public boolean isHeld() {
                return false;
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public StoredRevision openRevision(long revision) {
        long compactedBefore = compacted;
        if (revision < compacted) {
            throw new CompactedException(compacted);
        }
        openRevisions++;
        return new StoredRevision() {
            @Override
            public int read(int from, int to, Visitor visitor) {
                if (compacted != compactedBefore && revision <= compacted) {
                    throw new CompactedException(compacted);
                }
                var events = eventsOf(revision);
                for (int at = from; at < Math.min(to, events.size()); at++) {
                    if (!visitor.visit(at, events.get(at))) {
                        return at;
                    }
                }
                return to;
            }

            @Override
            public @Nullable Bytes previous(Bytes key) {
                return valueAt(key, revision - 1);
            }

            @Override
            public void close() {
                openRevisions--;
            }
        };
    }

    @Override
    public RangeResult range(RangeRequest request) {
        throw new UnsupportedOperationException();
    }

    @Override
    public long estimateKeys(RangeRequest request) {
        throw new UnsupportedOperationException();
    }

    @Override
    public WriteResult readTxn(TxnRequest request) {
        throw new UnsupportedOperationException();
    }

    @Override
    public WriteResult put(PutRequest request) {
        throw new UnsupportedOperationException();
    }

    @Override
    public WriteResult deleteRange(DeleteRangeRequest request, boolean wantReads) {
        throw new UnsupportedOperationException();
    }

    @Override
    public WriteResult txn(TxnRequest request, boolean wantReads) {
        throw new UnsupportedOperationException();
    }

    @Override
    public WriteResult deleteKeys(List<Bytes> keys) {
        throw new UnsupportedOperationException();
    }

    @Override
    public List<KvHash.Value> compactionHashes() {
        throw new UnsupportedOperationException();
    }

    @Override
    public KvHash hashKv(long revision) {
        throw new UnsupportedOperationException();
    }

    @Override
    public int hash() {
        throw new UnsupportedOperationException();
    }

    @Override
    public Successor prepare(StoreView view) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void replaceBy(Successor successor, Runnable switchOver) {
        throw new UnsupportedOperationException();
    }

    @Override
    public List<PrefixSize> largestPrefixes(int countMax) {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean visitKeys(KeyRange range, Predicate<Bytes> visitor) {
        throw new UnsupportedOperationException();
    }

    @Override
    public KeyUsage usage(KeyRange range) {
        throw new UnsupportedOperationException();
    }

    @Override
    public long keys() {
        return current.size();
    }

    @Override
    public long unpublishedBytes() {
        return 0;
    }

    @Override
    public boolean isCompactingIndex() {
        return false;
    }

    @Override
    public long batchBytes(int bytesPerWrite) {
        return 0;
    }

    @Override
    public long indexBytes() {
        return 0;
    }

    @Override
    public void close() {}
}
