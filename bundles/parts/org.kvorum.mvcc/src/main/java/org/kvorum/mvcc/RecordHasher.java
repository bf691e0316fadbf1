// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import java.util.function.BooleanSupplier;
import java.util.zip.CRC32C;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.Backing;
import org.kvorum.spi.storage.Bucket;

/**
 * Computes etcd's hash over names and values of records. Leaves out records that some members may have deleted already
 * and others not.
 */
final class RecordHasher {
    private final CRC32C crc = new CRC32C();
    private final long compactRevision;
    private final long revision;
    private final BooleanSupplier anythingKept;
    private boolean askedAnything;
    private boolean anything;

    /**
     * Creates a hasher.
     *
     * @param compactRevision up to this revision, only records that a compaction keeps are included
     * @param revision the last revision to include
     * @param anythingKept whether a compaction at {@code revision} keeps any record; called at most once. If not, all
     *     records are included, as in etcd.
     */
    RecordHasher(long compactRevision, long revision, BooleanSupplier anythingKept) {
        this.compactRevision = compactRevision;
        this.revision = revision;
        this.anythingKept = anythingKept;
        feed(Bytes.utf8(Bucket.KEY.name()));
    }

    /**
     * Adds a record.
     *
     * @param kept whether a compaction at the hasher's revision keeps the record; called only if needed
     */
    void add(RevisionKey change, Bytes key, Bytes value, BooleanSupplier kept) {
        boolean tombstoneThere = change.main() == compactRevision && change.tombstone();
        if (change.main() > revision || tombstoneThere) {
            return;
        }
        if (change.main() <= compactRevision && !kept.getAsBoolean() && anything()) {
            return;
        }
        feed(key);
        feed(value);
    }

    int hash() {
        return (int) crc.getValue();
    }

    private boolean anything() {
        if (!askedAnything) {
            askedAnything = true;
            anything = anythingKept.getAsBoolean();
        }
        return anything;
    }

    private void feed(Bytes bytes) {
        crc.update(Backing.array(bytes), Backing.offset(bytes), bytes.length());
    }
}
