// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.bbolt;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Disk;
import org.kvorum.api.snapshot.BatchConsumer;
import org.kvorum.api.snapshot.RecordVisitor;
import org.kvorum.api.snapshot.SnapshotFormat;
import org.kvorum.api.storage.DatabaseEngine;
import org.kvorum.api.storage.DatabaseStore;
import org.kvorum.api.storage.DatabaseView;
import org.kvorum.api.storage.Hints;
import org.kvorum.api.storage.SnapshotContent;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.Store;
import org.kvorum.spi.storage.StoreOptions;
import org.kvorum.spi.storage.StoreView;
import org.kvorum.spi.storage.WriteBatch;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;

/** Snapshots as bbolt databases, which etcd and its tools can open. */
@Component
public final class BboltFormat implements SnapshotFormat {
    @Activate
    public BboltFormat() {}

    @Override
    public SnapshotContent snapshot(StoreView view, List<Bucket> buckets) {
        if (Set.copyOf(buckets).size() != buckets.size()) {
            throw new IllegalArgumentException("a bucket is named twice in " + buckets);
        }
        return DatabaseView.export(view, buckets, new WriteBatch())
                .orElseGet(() -> BboltSnapshot.of(view, List.copyOf(buckets)));
    }

    @Override
    public Outline check(Disk disk, Path file) throws IOException {
        try (var source = disk.openForReading(file)) {
            var pages = PageFile.open(source, file);
            pages.checkBothMetaPages();
            var checked = new TreeReader(pages, null).read();
            return new Outline(pages.meta().end() * pages.meta().pageSize(), checked.buckets(), meta(pages), checked);
        }
    }

    private static Map<Bytes, Bytes> meta(PageFile pages) {
        var records = new HashMap<Bytes, Bytes>();
        var views = new OpenViews(pages);
        try (var view = new BboltView(Objects.requireNonNull(views.acquire()), views, 0);
                var cursor = view.cursor(Bucket.META, Bytes.EMPTY, Bytes.EMPTY)) {
            while (cursor.next()) {
                records.put(cursor.key().compact(), cursor.value().compact());
            }
        }
        return records;
    }

    @Override
    public long read(Disk disk, Path file, BatchConsumer consumer) throws IOException {
        try (var source = disk.openForReading(file)) {
            var batches = new Batches(consumer);
            new TreeReader(PageFile.open(source, file), batches::add).read();
            return batches.finish();
        }
    }

    @Override
    public long scan(Disk disk, Path file, RecordVisitor visitor) throws IOException {
        try (var source = disk.openForReading(file)) {
            var pages = PageFile.open(source, file);
            pages.checkBothMetaPages();
            TreeReader.lending(pages, visitor).read();
            return pages.meta().end() * pages.meta().pageSize();
        }
    }

    @Override
    public Store open(Disk disk, Path file, long cacheBytesMax, Hints hints) throws IOException {
        return openForReading(disk, file, null, cacheBytesMax, hints.unread());
    }

    @Override
    public DatabaseStore openForReading(
            Disk disk, Path file, DatabaseEngine.@Nullable Findings findings, long cacheBytesMax, Hints hints)
            throws IOException {
        if (!disk.exists(file)) {
            throw new NoSuchFileException(file.toString());
        }
        var options = new StoreOptions(file, cacheBytesMax, false);
        var checked = findings instanceof CheckedFile known ? known : null;
        return BboltEngine.openLocked(disk, disk.lockDatabase(file, false), file, file, checked, options, hints);
    }
}
