// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.state;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.cluster.Membership;
import org.kvorum.api.snapshot.SnapshotFormat;
import org.kvorum.api.snapshot.SnapshotImage;
import org.kvorum.api.storage.Backend;
import org.kvorum.api.storage.Bucket;
import org.kvorum.api.storage.StoreView;
import org.kvorum.bytes.Bytes;
import org.kvorum.raft.ConfState;

/** Creates images of the whole database, for backups and for members that are far behind. */
public record DatabaseImages(StateLoops loops, Backend backend, Membership membership, SnapshotFormat format) {

    /**
     * The database after a log entry.
     *
     * @param at the entry
     * @param confState the members at that entry
     * @param legacyStore the members in the format that older versions read
     * @param image the bytes; must be closed
     */
    public record Image(ConsistentIndex at, ConfState confState, Bytes legacyStore, SnapshotImage image) {}

    /** Creates an image of the state at the moment when the apply loop runs the request; any thread. */
    public CompletableFuture<Image> take() {
        return take(() -> {});
    }

    /** Like {@link #take()}, and runs a task on the apply loop at that moment. */
    public CompletableFuture<Image> take(Runnable atThatMoment) {
        var taken = new CompletableFuture<Image>();
        loops.apply().execute(() -> {
            // Read all of this on the apply loop, so that the index, the members and the records are consistent.
            atThatMoment.run();
            var confState = membership.confState();
            var legacyStore = membership.legacyStore();
            var view = backend.view();
            loops.blocking().execute(() -> {
                try {
                    // Not on the apply loop, where damage in the store would stop the member.
                    var at = ConsistentIndex.of(view);
                    taken.complete(new Image(
                            at, confState, legacyStore, new OwningImage(format.image(view, Bucket.all()), view)));
                } catch (RuntimeException e) {
                    view.close();
                    taken.completeExceptionally(e);
                }
            });
        });
        return taken;
    }

    /** Closes the view together with the image. */
    private static final class OwningImage implements SnapshotImage {
        private final SnapshotImage image;
        private final StoreView view;
        private boolean closed;

        OwningImage(SnapshotImage image, StoreView view) {
            this.image = image;
            this.view = view;
        }

        @Override
        public long sizeBytes() {
            return image.sizeBytes();
        }

        @Override
        public int read(ByteBuffer target) {
            return image.read(target);
        }

        @Override
        public void rewind() {
            image.rewind();
        }

        @Override
        public void close() {
            if (!closed) {
                closed = true;
                image.close();
                view.close();
            }
        }
    }
}
