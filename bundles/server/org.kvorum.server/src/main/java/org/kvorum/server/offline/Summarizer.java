// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.offline;

import java.util.HashSet;
import java.util.Set;
import java.util.zip.CRC32C;
import org.kvorum.api.offline.OfflineMaintenance.Summary;
import org.kvorum.api.snapshot.RecordVisitor;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.Backing;
import org.kvorum.command.KeyValue;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.CorruptStoreException;

/** Computes the status of a snapshot as etcdutl does, from its records in the order of their buckets and keys. */
final class Summarizer implements RecordVisitor {
    /** The length of the key of a record that is not a deletion: two numbers and a separator. */
    private static final int PUT_KEY_BYTES = 2 * Long.BYTES + 1;

    private final CRC32C hash = new CRC32C();
    private final Set<Bytes> keys = new HashSet<>();
    private long revision;
    private String storageVersion = "";

    /** The names of empty buckets are hashed, too. */
    @Override
    public void begin(Bucket bucket) {
        feed(Bytes.utf8(bucket.name()));
    }

    @Override
    public void accept(Bucket bucket, Bytes key, Bytes value) {
        feed(key);
        feed(value);
        if (bucket.equals(Bucket.KEY)) {
            addChange(key, value);
        } else if (bucket.equals(Bucket.META) && key.equals(StorageVersions.KEY)) {
            storageVersion = value.toStringUtf8();
        }
    }

    private void feed(Bytes bytes) {
        hash.update(Backing.array(bytes), Backing.offset(bytes), bytes.length());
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
            keys.add(Bytes.wrap(key.toByteArray()));
        }
    }

    Summary finish(long sizeBytes) {
        return new Summary((int) hash.getValue(), revision, keys.size(), sizeBytes, storageVersion);
    }
}
