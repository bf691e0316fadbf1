// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.storage.Backend;
import org.kvorum.api.storage.Hints;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireWriter;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.StorageException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves an {@link IndexHint} from time to time, in slices on the background loop. Its methods belong to the apply loop,
 * and no other thread waits for it. A failure only makes the next start slower.
 */
final class IndexHints {
    private static final Logger LOG = LoggerFactory.getLogger(IndexHints.class);

    /** So many times the bytes of a hint are written to the store before the next hint. */
    private static final int COST_RATIO = 16;

    /** A slice ends with the key that reaches this cost in bytes. */
    private static final int SLICE_BYTES = 128 << 10;

    private final Hints hints;
    private final Backend backend;
    private final EventLoop loop;

    /** The {@link Records#writtenBytes} at the revision of the last hint. */
    private long hintedBytes;

    private boolean compacted;

    /** This and the next two fields belong to the background loop while a hint is saved. */
    private volatile boolean saving;

    private int slot;
    private long costBytes;

    /** The unfinished hint. Protected by this object, like {@link #closed}. */
    private @Nullable Saving running;

    private boolean closed;

    /**
     * Continues after the opening of a store.
     *
     * @param writtenBytes the present {@link Records#writtenBytes}
     */
    IndexHints(Hints hints, Backend backend, EventLoop loop, Restorer.Restored restored, long writtenBytes) {
        this.hints = hints;
        this.backend = backend;
        this.loop = loop;
        var found = restored.hint();
        this.slot = found == null ? 0 : 1 - found.slot();
        this.hintedBytes = writtenBytes - restored.readBytes();
    }

    /** See {@link org.kvorum.api.kv.KvStoreFactory#saveHint}. */
    static void saveNow(Hints hints, Backend backend, long indexBytesMax) {
        if (!hints.isDue(backend.sizeInUseBytes())) {
            return;
        }
        try (var view = backend.view();
                var draft = hints.create(IndexHint.name(0))) {
            var restored = Restorer.restore(view, indexBytesMax);
            var state = new PublishedState(restored.tree().freeze(), restored.revision(), restored.compactRevision());
            var hint = new Saving(backend, draft, state);
            boolean more = true;
            while (more) {
                more = hint.addSlice();
            }
            var _ = backend.stamp(new IndexHint(0, state.revision(), draft.finish()).stamp());
        } catch (IOException | StorageException e) {
            warn(e);
        }
    }

    /**
     * Requests a new hint: the last one is useless after a compaction of a later revision, whether that is the current
     * compaction or the next.
     */
    void compacted() {
        compacted = true;
    }

    /** Begins a hint of a published state if one is due. */
    void published(PublishedState state, long writtenBytes) {
        if (saving) {
            return;
        }
        long unhinted = writtenBytes - hintedBytes;
        boolean due = compacted
                ? hints.isDue(backend.sizeInUseBytes())
                : COST_RATIO * costBytes <= unhinted && hints.isDue(unhinted) && hints.isDue(backend.sizeInUseBytes());
        compacted = false;
        if (due && backend.durable()) {
            saving = true;
            hintedBytes = writtenBytes;
            loop.execute(() -> slice(state));
        }
    }

    /** When this returns, no slice is running or will run, and nothing more is stamped. */
    synchronized void close() {
        closed = true;
        closeDraft();
    }

    private synchronized void slice(PublishedState state) {
        if (closed) {
            return;
        }
        try {
            var hint = running == null ? new Saving(backend, hints.create(IndexHint.name(slot)), state) : running;
            running = hint;
            if (hint.addSlice()) {
                loop.execute(() -> slice(state));
                return;
            }
            var saved = new IndexHint(slot, state.revision(), hint.draft.finish());
            costBytes = hint.costBytes;
            closeDraft();
            var _ = backend.stamp(saved.stamp()).thenRun(() -> loop.execute(this::stamped));
        } catch (IOException | StorageException e) {
            warn(e);
            abandon();
        } catch (RecordGoneException compactedMeanwhile) {
            // That compaction has made this hint useless, and requests the next one.
            abandon();
        }
    }

    private void abandon() {
        closeDraft();
        saving = false;
    }

    private synchronized void stamped() {
        if (closed) {
            return;
        }
        slot = 1 - slot;
        try {
            hints.delete(IndexHint.name(slot));
        } catch (IOException e) {
            warn(e);
        }
        saving = false;
    }

    private void closeDraft() {
        var hint = running;
        running = null;
        try {
            if (hint != null) {
                hint.draft.close();
            }
        } catch (IOException e) {
            warn(e);
        }
    }

    private static void warn(Exception cause) {
        LOG.atWarn()
                .addKeyValue("error", cause)
                .log("failed to save the index hint file, so the next startup is slower");
    }

    /** The progress of a hint. */
    private static final class Saving {
        private final Backend backend;
        private final Hints.Draft draft;
        private final PublishedState state;
        private final WireWriter block = new WireWriter(SLICE_BYTES);
        private Bytes previous = Bytes.EMPTY;
        private @Nullable Bytes next;
        private @Nullable KeyState last;

        /** The bytes that were written to the hint, or read from the store for it. */
        private long costBytes;

        Saving(Backend backend, Hints.Draft draft, PublishedState state) {
            this.backend = backend;
            this.draft = draft;
            this.state = state;
        }

        /** Writes the next keys; returns whether there are more. */
        boolean addSlice() throws IOException {
            long limit = costBytes + SLICE_BYTES;
            previous = Bytes.EMPTY;
            boolean ended = state.root().walk(next, null, false, entry -> {
                next = entry.keyBytes();
                boolean hasSpace = costBytes + block.length() < limit;
                if (hasSpace) {
                    add(entry);
                }
                return hasSpace;
            });
            costBytes += block.length();
            draft.add(block.toBytes());
            block.clear();
            return !ended;
        }

        private void add(KeyEntry entry) {
            IndexHint.writeKey(block, previous, entry.keyBytes());
            previous = entry.keyBytes();
            entry.forEachChange(state.revision(), change -> {
                IndexHint.writeChange(block, change);
                last = change;
            });
            var change = Objects.requireNonNull(last);
            IndexHint.writeLease(block, change.isLeased() ? lease(change) : 0);
        }

        /** Only the record has the id of the lease. */
        private long lease(KeyState change) {
            var record = backend.get(Bucket.KEY, RevisionKey.encode(change.mod(), change.sub(), false));
            if (record == null) {
                throw new RecordGoneException(change);
            }
            costBytes += record.length();
            return RecordCodec.lease(record);
        }
    }
}
