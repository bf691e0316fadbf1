// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.bbolt;

import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.StoreCursor;
import org.kvorum.spi.storage.StoreView;

/**
 * Adds the records of all buckets to their trees, one by one, and the buckets to the root. The same view always
 * produces the same pages.
 */
final class BucketWalk implements AutoCloseable {
    private final StoreView view;
    private final PageOutput output;
    private final Iterator<Bucket> rest;
    private final TreeBuilder buckets;
    private @Nullable OpenBucket current;
    private long root;

    private record OpenBucket(Bytes name, StoreCursor cursor, TreeBuilder records) {}

    BucketWalk(StoreView view, List<Bucket> buckets, PageOutput output) {
        this.view = view;
        this.output = output;
        this.buckets = new TreeBuilder(output);
        this.rest = buckets.stream()
                .sorted(Comparator.comparing(BucketWalk::name))
                .toList()
                .iterator();
    }

    /** Executes one step; returns {@code false} after the last one. */
    boolean advance() {
        if (current != null) {
            if (current.cursor().next()) {
                current.records().add(current.cursor().key(), current.cursor().value(), 0);
            } else {
                current.cursor().close();
                buckets.add(current.name(), current.records().finishBucket(0), Layout.BUCKET);
                current = null;
            }
            return true;
        }
        if (rest.hasNext()) {
            var bucket = rest.next();
            current = new OpenBucket(
                    name(bucket), view.cursor(bucket, Bytes.EMPTY, Bytes.EMPTY), new TreeBuilder(output));
            return true;
        }
        if (root == 0) {
            root = buckets.finish();
        }
        return false;
    }

    /** Returns the id of the root page, after the last step. */
    long root() {
        return root;
    }

    @Override
    public void close() {
        if (current != null) {
            current.cursor().close();
            current = null;
        }
    }

    private static Bytes name(Bucket bucket) {
        return Bytes.utf8(bucket.name());
    }
}
