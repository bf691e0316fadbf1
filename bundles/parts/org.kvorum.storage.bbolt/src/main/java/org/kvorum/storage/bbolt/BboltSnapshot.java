// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.bbolt;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.storage.SnapshotContent;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.StoreView;

/** Produces the pages of a view while they are read. */
final class BboltSnapshot implements SnapshotContent {
    /**
     * The meta page 0 is the valid one, with an even transaction number, as bbolt does it. So the first transaction of
     * a process that opens the file writes page 1 and keeps page 0.
     */
    static final long TRANSACTION = 2;

    private final Meta meta;
    private final StoreView view;
    private final List<Bucket> buckets;
    private PageOutput output = new PageOutput(false);
    private @Nullable BucketWalk walk;

    private BboltSnapshot(Meta meta, StoreView view, List<Bucket> buckets) {
        this.meta = meta;
        this.view = view;
        this.buckets = buckets;
        rewind();
    }

    /** Creates the snapshot after a first pass that only counts pages. */
    static BboltSnapshot of(StoreView view, List<Bucket> buckets) {
        var counted = new PageOutput(true);
        long root;
        try (var walk = new BucketWalk(view, buckets, counted)) {
            boolean more = true;
            while (more) {
                more = walk.advance();
            }
            root = walk.root();
        }
        return new BboltSnapshot(
                new Meta(Layout.PAGE_BYTES, root, counted.next(), TRANSACTION, counted.seal()), view, buckets);
    }

    @Override
    public long sizeBytes() {
        return meta.end() * meta.pageSize();
    }

    @Override
    public int read(ByteBuffer target) {
        int before = target.remaining();
        while (target.hasRemaining() && fill()) {
            var source = output.pending().element();
            int count = Math.min(source.remaining(), target.remaining());
            target.put(source.slice().limit(count));
            source.position(source.position() + count);
            if (!source.hasRemaining()) {
                output.pending().remove();
            }
        }
        int count = before - target.remaining();
        return count == 0 && before > 0 ? -1 : count;
    }

    @Override
    public void rewind() {
        close();
        output = new PageOutput(false);
        output.meta(meta);
        walk = new BucketWalk(view, buckets, output);
    }

    /** Produces pages until some are ready; returns {@code false} at the end. */
    private boolean fill() {
        while (output.pending().isEmpty()) {
            if (walk == null) {
                return false;
            }
            if (!walk.advance()) {
                if (walk.root() != meta.root() || output.next() != meta.end()) {
                    throw new AssertionError("the view has changed between its two walks");
                }
                walk.close();
                walk = null;
            }
        }
        return true;
    }

    @Override
    public void close() {
        if (walk != null) {
            walk.close();
            walk = null;
        }
        output.pending().clear();
    }
}
