// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.state;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.cluster.Membership;
import org.kvorum.api.snapshot.SnapshotFormat;
import org.kvorum.api.storage.Backend;
import org.kvorum.api.storage.SnapshotContent;
import org.kvorum.bytes.Bytes;
import org.kvorum.raft.ConfState;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.StoreView;

/** Creates snapshots of the whole database, for backups and for members that are far behind. */
public record DatabaseSnapshots(StateLoops loops, Backend backend, Membership membership, SnapshotFormat format) {

    /**
     * The database after a log entry.
     *
     * @param at the entry
     * @param confState the members at that entry
     * @param legacyStore the members in the format that older versions read
     * @param snapshot the bytes; must be closed
     */
    public record Snapshot(ConsistentIndex at, ConfState confState, Bytes legacyStore, SnapshotContent snapshot) {}

    /** Creates a snapshot of the state at the time when the apply loop runs the request; any thread. */
    public CompletableFuture<Snapshot> take() {
        return take(() -> {}, () -> {});
    }

    /** Like {@link #take()}, and runs a task on the apply loop at that time, and one after the snapshot is closed. */
    public CompletableFuture<Snapshot> take(Runnable onCapture, Runnable onClose) {
        var taken = new CompletableFuture<Snapshot>();
        loops.apply().execute(() -> {
            // Read all of this on the apply loop, so that the index, the members and the records are consistent.
            onCapture.run();
            var confState = membership.confState();
            var legacyStore = membership.legacyStore();
            var view = backend.view();
            loops.blocking().execute(() -> {
                try {
                    // Not on the apply loop, where corruption in the store would stop the member.
                    var at = ConsistentIndex.of(view);
                    var content = new OwningSnapshot(format.snapshot(view, Bucket.all()), view, onClose);
                    taken.complete(new Snapshot(at, confState, legacyStore, content));
                } catch (RuntimeException e) {
                    view.close();
                    taken.completeExceptionally(e);
                }
            });
        });
        return taken;
    }

    /** Closes the view together with the snapshot. */
    private static final class OwningSnapshot implements SnapshotContent {
        private final SnapshotContent snapshot;
        private final StoreView view;
        private final Runnable onClose;
        private boolean closed;

        OwningSnapshot(SnapshotContent snapshot, StoreView view, Runnable onClose) {
            this.snapshot = snapshot;
            this.view = view;
            this.onClose = onClose;
        }

        @Override
        public long sizeBytes() {
            return snapshot.sizeBytes();
        }

        @Override
        public int read(ByteBuffer target) {
            return snapshot.read(target);
        }

        @Override
        public void rewind() {
            snapshot.rewind();
        }

        @Override
        public void close() {
            if (!closed) {
                closed = true;
                snapshot.close();
                view.close();
                onClose.run();
            }
        }
    }
}
