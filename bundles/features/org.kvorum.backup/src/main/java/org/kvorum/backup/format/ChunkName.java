// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.format;

import java.util.HexFormat;
import java.util.Optional;
import org.kvorum.api.backup.Position;

/**
 * The name of a chunk of the log.
 *
 * @param first the index of its first entry
 * @param last its last entry, which is never an empty one
 * @param end the position after that entry
 * @param writer the id of the member that has written it
 * @param plainBytes its size before compression
 * @param sizeBytes the size of the object
 * @param digest the first half of the SHA-256 of the object, in hex
 * @param recipients the {@link EncryptionKeys#fingerprint} with which it was written
 */
public record ChunkName(
        long first,
        Anchor last,
        Position end,
        long writer,
        int plainBytes,
        long sizeBytes,
        String digest,
        boolean encrypted,
        String recipients) {
    private static final String ENDING = ".log.zst";

    static Optional<ChunkName> parse(String name) {
        return ObjectNames.parse(name, ENDING, 10, field -> {
            long index = ObjectNames.number(field.get(0));
            var _ = HexFormat.of().parseHex(field.get(9));
            return new ChunkName(
                    ObjectNames.number(field.get(3)),
                    new Anchor(index, ObjectNames.number(field.get(4)), ObjectNames.hex(field.get(5))),
                    new Position(index, ObjectNames.number(field.get(2)), ObjectNames.time(field.get(1))),
                    ObjectNames.hex(field.get(6)),
                    (int) ObjectNames.number(field.get(7), Integer.MAX_VALUE),
                    ObjectNames.number(field.get(8), Integer.MAX_VALUE),
                    field.get(9),
                    ObjectNames.isEncrypted(name),
                    ObjectNames.recipients(name, field, 10));
        });
    }

    /** Returns the size of the largest buffer that reading it takes. */
    public long bufferBytes() {
        return Math.max(plainBytes, sizeBytes);
    }

    /** Returns the whole name of the object. */
    public String in(TimelineName timeline) {
        var fields = ObjectNames.join(
                ObjectNames.index(last.index()),
                ObjectNames.time(end.time()),
                end.revision(),
                first,
                last.term(),
                Long.toHexString(last.requestId()),
                Long.toHexString(writer),
                plainBytes,
                sizeBytes,
                digest);
        return timeline.logDirectory() + "/" + fields + ObjectNames.optional(recipients)
                + ObjectNames.ending(ENDING, encrypted);
    }
}
