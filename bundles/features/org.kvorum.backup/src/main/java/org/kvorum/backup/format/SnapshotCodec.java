// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.format;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.function.LongConsumer;
import org.kvorum.api.storage.SnapshotContent;
import org.kvorum.spi.backup.ObjectStore;
import org.kvorum.text.Digests;

/**
 * Writes and reads snapshots. The plain form is that of {@code etcdctl snapshot save}: the database, and its SHA-256.
 */
public final class SnapshotCodec {
    private static final int PIECE_BYTES = 256 * 1024;

    private SnapshotCodec() {}

    /** Takes the pieces of a database file. */
    public interface Sink {
        void write(ByteBuffer piece, long position) throws IOException;
    }

    /** Writes a snapshot to a target, while it is read from the store. Returns the size of the object. */
    public static long write(Catalog catalog, String object, SnapshotContent snapshot, EncryptionKeys keys)
            throws IOException {
        ObjectStore.Content plain = out -> {
            var digest = Digests.sha256();
            var piece = ByteBuffer.allocate(PIECE_BYTES);
            while (snapshot.read(piece.clear()) >= 0) {
                catalog.requireOpen();
                digest.update(piece.array(), 0, piece.position());
                out.write(piece.array(), 0, piece.position());
            }
            out.write(digest.digest());
        };
        return catalog.put(object, out -> ObjectCodec.pack(plain, keys, out));
    }

    /** Reads only the beginning of a snapshot, which fails if no key matches. */
    public static void probe(Catalog catalog, StoredSnapshot snapshot, EncryptionKeys keys) throws IOException {
        try (var in = new ObjectCodec.Unpacker(snapshot.object(), catalog.get(snapshot.object()), keys, count -> {})) {
            in.read(new byte[1], 1);
        }
    }

    /**
     * Reads the database of a snapshot, without its digest. If this fails, the sink must discard what it has got.
     *
     * @param progress gets the number of bytes that each step has read from the target
     * @throws CorruptObjectException if the snapshot is missing or corrupt
     */
    public static void read(
            Catalog catalog, StoredSnapshot snapshot, EncryptionKeys keys, Sink sink, LongConsumer progress)
            throws IOException {
        var object = snapshot.object();
        try (var in = new ObjectCodec.Unpacker(object, catalog.get(object), keys, progress)) {
            var digest = Digests.sha256();
            var piece = new byte[PIECE_BYTES];
            for (long done = 0; done < snapshot.name().plainBytes(); done += PIECE_BYTES) {
                catalog.requireOpen();
                int length = (int) Math.min(PIECE_BYTES, snapshot.name().plainBytes() - done);
                in.read(piece, length);
                digest.update(piece, 0, length);
                sink.write(ByteBuffer.wrap(piece, 0, length), done);
            }
            var expected = new byte[digest.getDigestLength()];
            in.read(expected, expected.length);
            in.finish();
            if (!MessageDigest.isEqual(expected, digest.digest())) {
                throw new CorruptObjectException(object, "is corrupt: SHA-256 checksum mismatch", null);
            }
        }
    }
}
