// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.format;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.kvorum.api.backup.BackupException;
import org.kvorum.text.Digests;

/**
 * A chunk of the committed log. Its plain form is {@code KVLOG001}, the anchor of the entry before it (index, term and
 * request id, 8 bytes each), and the records.
 *
 * @param previous the entry before the first one; in the first chunk of a timeline, only its index is known
 * @param records at least one
 */
public record Chunk(Anchor previous, List<BackupEntry> records) {
    /** A chunk ends with the first request that reaches this size. */
    public static final int FULL_BYTES = 4 << 20;

    /** More than a full chunk can have. A small record takes several times its size on the heap. */
    private static final int RECORDS_MAX = 200_000;

    private static final long MAGIC = 0x4b56_4c4f_4730_3031L;
    private static final int HEADER_BYTES = 4 * Long.BYTES;
    private static final int DIGEST_BYTES = 16;

    /** Writes the chunk to a target, without the tokens of logins, and returns its name. */
    public ChunkName write(Catalog catalog, TimelineName timeline, EncryptionKeys keys, long writer)
            throws IOException {
        var written = records.stream().map(BackupEntry::withoutToken).toList();
        int plainBytes =
                HEADER_BYTES + written.stream().mapToInt(BackupEntry::sizeBytes).sum();
        var plain = ByteBuffer.allocate(plainBytes)
                .putLong(MAGIC)
                .putLong(previous.index())
                .putLong(previous.term())
                .putLong(previous.requestId());
        written.forEach(each -> each.writeTo(plain));
        var packed = new ByteArrayOutputStream(plainBytes / 4);
        ObjectCodec.pack(out -> out.write(plain.array()), keys, packed);
        var stored = packed.toByteArray();
        var last = records.getLast();
        var name = new ChunkName(
                previous.index() + 1,
                Anchor.of(last.entry()),
                last.position(),
                writer,
                plainBytes,
                stored.length,
                digest(stored),
                keys.encrypts(),
                keys.fingerprint());
        catalog.put(name.in(timeline), out -> out.write(stored));
        return name;
    }

    /**
     * Reads the object of a chunk and checks its digest; that needs no key.
     *
     * @throws CorruptObjectException if it is missing or corrupt
     */
    public static byte[] fetch(Catalog catalog, TimelineName timeline, ChunkName name) throws IOException {
        long bytesMax = 2L * FULL_BYTES + catalog.memory().wholeResponseBytes();
        if (bytesMax < name.bufferBytes()) {
            throw new BackupException("the object " + name.in(timeline) + " is too large: its name indicates "
                    + name.bufferBytes() + " bytes, and this heap allows " + bytesMax
                    + ". If the cluster accepts such requests, raise -Xmx; otherwise move it out of the backup");
        }
        try (var in = catalog.get(name.in(timeline))) {
            var stored = in.readNBytes(Math.toIntExact(name.sizeBytes() + 1));
            if (!digest(stored).equals(name.digest())) {
                throw new CorruptObjectException(name.in(timeline), "is corrupt: SHA-256 checksum mismatch", null);
            }
            return stored;
        }
    }

    /**
     * Reads a chunk.
     *
     * @throws CorruptObjectException if it is missing, corrupt, or not what its name says
     */
    public static Chunk read(Catalog catalog, TimelineName timeline, ChunkName name, EncryptionKeys keys)
            throws IOException {
        var object = name.in(timeline);
        var stored = new ByteArrayInputStream(fetch(catalog, timeline, name));
        try (var in = new ObjectCodec.Unpacker(object, stored, keys, count -> {})) {
            var plain = new byte[name.plainBytes()];
            in.read(plain, plain.length);
            in.finish();
            var chunk = decode(ByteBuffer.wrap(plain));
            var last = chunk.records.getLast();
            if (chunk.previous.index() + 1 != name.first()
                    || !Anchor.of(last.entry()).equals(name.last())
                    || !last.position().equals(name.end())) {
                throw new CorruptObjectException(object, "contains entries that do not match its name", null);
            }
            return chunk;
        } catch (RuntimeException e) {
            // Its checksum is correct, so it is not corrupt.
            throw new BackupException(
                    "the object " + object + " is not a chunk that this version can read (" + e
                            + "); use the version of Kvorum that wrote it",
                    e);
        }
    }

    static Chunk decode(ByteBuffer in) {
        if (in.getLong() != MAGIC) {
            throw new IllegalArgumentException("unknown format");
        }
        var previous = new Anchor(in.getLong(), in.getLong(), in.getLong());
        var records = new ArrayList<BackupEntry>();
        while (in.hasRemaining()) {
            if (records.size() == RECORDS_MAX) {
                throw new IllegalArgumentException("too many entries");
            }
            records.add(BackupEntry.read(in, previous.index() + 1 + records.size()));
        }
        return new Chunk(previous, records);
    }

    /** Returns whether this chunk continues a history whose last entry is the given one, directly or by an overlap. */
    public boolean continues(Anchor last) {
        int overlap = (int) (last.index() - previous.index());
        return last.equals(
                overlap == 0 ? previous : Anchor.of(records.get(overlap - 1).entry()));
    }

    private static String digest(byte[] stored) {
        return HexFormat.of().formatHex(Digests.sha256().digest(stored), 0, DIGEST_BYTES);
    }
}
