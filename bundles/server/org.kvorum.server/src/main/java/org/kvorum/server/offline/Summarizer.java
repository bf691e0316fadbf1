// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.offline;

import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.offline.OfflineMaintenance.Summary;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.KeyValue;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.CorruptStoreException;

/** Computes the status of a snapshot as etcdutl does, from its records in the order of their buckets and keys. */
final class Summarizer {
    /** The length of the key of a record that is not a deletion: two numbers and a separator. */
    private static final int PUT_KEY_BYTES = 2 * Long.BYTES + 1;

    private final CRC32C hash = new CRC32C();
    private final Queue<Bucket> unhashed;
    private final Set<Bytes> keys = new HashSet<>();
    private @Nullable Bucket current;
    private long revision;
    private String storageVersion = "";

    /** @param buckets all buckets in order; the names of empty ones are hashed, too */
    Summarizer(List<Bucket> buckets) {
        unhashed = new ArrayDeque<>(buckets);
    }

    void add(Bucket bucket, Bytes key, Bytes value) {
        while (!bucket.equals(current)) {
            nextBucket();
        }
        hash.update(key.asByteBuffer());
        hash.update(value.asByteBuffer());
        if (bucket.equals(Bucket.KEY)) {
            addChange(key, value);
        } else if (bucket.equals(Bucket.META) && key.equals(StorageVersions.KEY)) {
            storageVersion = value.toStringUtf8();
        }
    }

    private void nextBucket() {
        current = unhashed.remove();
        hash.update(Bytes.utf8(current.name()).asByteBuffer());
    }

    private void addChange(Bytes change, Bytes record) {
        if (change.length() < PUT_KEY_BYTES) {
            throw new CorruptStoreException("a record has the key 0x" + change.toHex() + ", which is not a revision");
        }
        revision = change.longAt(0);
        var key = KeyValue.decode(record).key();
        if (change.length() > PUT_KEY_BYTES) {
            keys.remove(key);
        } else if (!keys.contains(key)) {
            keys.add(key.compact());
        }
    }

    Summary finish(long sizeBytes) {
        while (!unhashed.isEmpty()) {
            nextBucket();
        }
        return new Summary((int) hash.getValue(), revision, keys.size(), sizeBytes, storageVersion);
    }
}
