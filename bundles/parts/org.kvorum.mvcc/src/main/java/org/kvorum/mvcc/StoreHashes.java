// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import org.kvorum.api.kv.KvHash;
import org.kvorum.api.storage.Backend;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.Backing;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.StoreView;

/** Computes the hashes that members compare to detect differences. Thread-safe; reads all records. */
final class StoreHashes {
    /** These values differ between healthy members. */
    private static final Set<Bytes> UNHASHED_META =
            Set.of(Bytes.utf8("consistent_index"), Bytes.utf8("term"), Bytes.utf8("storageVersion"));

    private final Backend backend;
    private final Supplier<PublishedState> published;
    private final CompactionHashes compactions;
    private final StoreSeries series;

    StoreHashes(Backend backend, Supplier<PublishedState> published, CompactionHashes compactions, StoreSeries series) {
        this.series = series;
        this.backend = backend;
        this.published = published;
        this.compactions = compactions;
    }

    KvHash hashKv(long wanted) {
        long start = series.now();
        var hash = hashUntimed(wanted);
        series.hashedByRevision(start);
        return hash;
    }

    private KvHash hashUntimed(long wanted) {
        var stored = compactions.of(wanted);
        var now = published.get();
        if (stored != null) {
            return new KvHash.Value(stored.hash(), stored.compactRevision(), stored.revision(), now.revision());
        }
        for (; ; now = published.get()) {
            if (wanted > 0 && wanted < now.compactRevision()) {
                return new KvHash.Compacted();
            }
            if (wanted > now.revision()) {
                return new KvHash.FutureRevision();
            }
            try (var view = backend.view()) {
                // A compaction deletes records only after it was published. So if it is not published yet, this view
                // has all records of the snapshot.
                if (published.get().compactRevision() != now.compactRevision()) {
                    continue;
                }
                long revision = wanted <= 0 ? now.revision() : wanted;
                return new KvHash.Value(hash(view, now, revision), now.compactRevision(), revision, now.revision());
            }
        }
    }

    int hash() {
        long start = series.now();
        var crc = new CRC32C();
        try (var view = backend.view()) {
            for (var bucket : Bucket.all()) {
                crc.update(bucket.name().getBytes(StandardCharsets.US_ASCII));
                try (var cursor = view.scan(bucket, Bytes.EMPTY, Bytes.EMPTY)) {
                    while (cursor.next()) {
                        var key = cursor.key().unsafeView();
                        if (!bucket.equals(Bucket.META) || !UNHASHED_META.contains(key)) {
                            feed(crc, key);
                            feed(crc, cursor.value().unsafeView());
                        }
                    }
                }
            }
        }
        series.hashed(start);
        return (int) crc.getValue();
    }

    private static int hash(StoreView view, PublishedState now, long revision) {
        var hasher = new RecordHasher(
                now.compactRevision(),
                revision,
                () -> !now.root().walk(null, null, false, entry -> {
                    var newest = entry.newest(revision);
                    return newest == null || !entry.keeps(revision, newest);
                }));
        try (var cursor = view.scan(Bucket.KEY, Bytes.EMPTY, RevisionKey.start(revision + 1))) {
            while (cursor.next()) {
                var key = cursor.key().unsafeView();
                var change = RevisionKey.decode(key);
                var value = cursor.value().unsafeView();
                hasher.add(change, key, value, () -> {
                    var entry = now.root().find(RecordCodec.key(value));
                    return entry != null && entry.keeps(revision, change);
                });
            }
        }
        return hasher.hash();
    }

    private static void feed(CRC32C crc, Bytes bytes) {
        crc.update(Backing.array(bytes), Backing.offset(bytes), bytes.length());
    }
}
