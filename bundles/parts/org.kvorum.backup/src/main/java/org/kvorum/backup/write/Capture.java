// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.write;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.backup.Position;
import org.kvorum.api.snapshot.SnapshotImage;

/** The database of the member at one moment. It holds a view of the store until it is closed. Thread-safe. */
final class Capture implements AutoCloseable {
    /** The state of the member at that moment. */
    record State(Position at, long compactRevision, boolean hasKeys) {}

    /** Empty if the backlog does not have the last entry. */
    private final CompletableFuture<Optional<State>> state = new CompletableFuture<>();

    private final CompletableFuture<SnapshotImage> image;

    Capture(Context context) {
        var store = context.member().keys().store();
        image = context.source()
                .image(() -> state.complete(context.backlog()
                        .tip(context.member().status().appliedIndex())
                        .map(tip -> new State(
                                new Position(tip.index(), store.revision(), tip.time()),
                                store.compactRevision(),
                                store.keys() > 0))));
    }

    /** Returns the state, once the moment has come. */
    Optional<State> state() {
        return state.getNow(Optional.empty());
    }

    CompletableFuture<SnapshotImage> image() {
        return image;
    }

    /** Releases the view, now or when it is there. Not while the image is read. */
    @Override
    public void close() {
        var unused = image.thenAccept(SnapshotImage::close);
    }
}
