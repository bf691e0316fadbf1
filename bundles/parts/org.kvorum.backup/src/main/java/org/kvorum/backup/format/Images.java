// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.format;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.function.LongConsumer;
import org.kvorum.api.backup.store.ObjectStore;
import org.kvorum.api.snapshot.SnapshotImage;

/** Writes and reads images. The plain form is that of {@code etcdctl snapshot save}: the database, and its SHA-256. */
public final class Images {
    private static final int PIECE_BYTES = 256 * 1024;

    private Images() {}

    /** Takes the pieces of a database file. */
    public interface Sink {
        void write(ByteBuffer piece, long position) throws IOException;
    }

    /** Writes an image to a target, while it is read from the store. Returns the size of the object. */
    public static long write(Catalog catalog, String object, SnapshotImage image, Keys keys) throws IOException {
        ObjectStore.Content plain = out -> {
            var digest = Packing.sha256();
            var piece = ByteBuffer.allocate(PIECE_BYTES);
            while (image.read(piece.clear()) >= 0) {
                catalog.requireOpen();
                digest.update(piece.array(), 0, piece.position());
                out.write(piece.array(), 0, piece.position());
            }
            out.write(digest.digest());
        };
        return catalog.put(object, out -> Packing.pack(plain, keys, out));
    }

    /** Reads only the beginning of an image, which fails if no key fits. */
    public static void probe(Catalog catalog, StoredImage image, Keys keys) throws IOException {
        try (var in = new Packing.Unpacker(image.object(), catalog.get(image.object()), keys, count -> {})) {
            in.read(new byte[1], 1);
        }
    }

    /**
     * Reads the database of an image, without its digest. If this fails, the sink must discard what it has got.
     *
     * @param progress gets the number of bytes that each step has read from the target
     * @throws DamagedObjectException if the image is missing or damaged
     */
    public static void read(Catalog catalog, StoredImage image, Keys keys, Sink sink, LongConsumer progress)
            throws IOException {
        var object = image.object();
        try (var in = new Packing.Unpacker(object, catalog.get(object), keys, progress)) {
            var digest = Packing.sha256();
            var piece = new byte[PIECE_BYTES];
            for (long done = 0; done < image.name().plainBytes(); done += PIECE_BYTES) {
                catalog.requireOpen();
                int length = (int) Math.min(PIECE_BYTES, image.name().plainBytes() - done);
                in.read(piece, length);
                digest.update(piece, 0, length);
                sink.write(ByteBuffer.wrap(piece, 0, length), done);
            }
            var expected = new byte[digest.getDigestLength()];
            in.read(expected, expected.length);
            in.finish();
            if (!MessageDigest.isEqual(expected, digest.digest())) {
                throw new DamagedObjectException(object, "is damaged: its SHA-256 differs", null);
            }
        }
    }
}
