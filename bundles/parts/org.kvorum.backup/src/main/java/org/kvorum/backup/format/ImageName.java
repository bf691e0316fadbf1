// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.format;

import java.time.Instant;
import java.util.Optional;
import java.util.OptionalInt;
import org.kvorum.api.backup.Position;

/**
 * The name of an image.
 *
 * @param at the last entry in it that is not empty
 * @param made when it was made; an idle cluster has several images of one position
 * @param hash the HashKV of the member at that position, if it could be computed
 * @param plainBytes the size of the database file
 * @param writer the id of the member that has written it
 * @param recipients the {@link Keys#fingerprint} with which it was written
 */
public record ImageName(
        Position at,
        Instant made,
        OptionalInt hash,
        long plainBytes,
        long writer,
        boolean encrypted,
        String recipients) {
    static final String ENDING = ".db.zst";
    private static final String NO_HASH = "-";

    public ImageName(Position at, Instant made, OptionalInt hash, long plainBytes, long writer, boolean encrypted) {
        this(at, made, hash, plainBytes, writer, encrypted, "");
    }

    static Optional<ImageName> parse(String name) {
        return Names.parse(
                name,
                ENDING,
                7,
                field -> new ImageName(
                        new Position(
                                Long.parseLong(field.get(0)), Long.parseLong(field.get(2)), Names.time(field.get(1))),
                        Names.time(field.get(3)),
                        field.get(4).equals(NO_HASH)
                                ? OptionalInt.empty()
                                : OptionalInt.of(Integer.parseUnsignedInt(field.get(4))),
                        Long.parseLong(field.get(5)),
                        Names.hex(field.get(6)),
                        Names.isEncrypted(name),
                        Names.optional(field, 7)));
    }

    /** Returns the whole name of the object. */
    public String in(TimelineName timeline) {
        var fields = Names.join(
                Names.index(at.index()),
                Names.time(at.time()),
                at.revision(),
                Names.time(made),
                hash.isPresent() ? Integer.toUnsignedString(hash.getAsInt()) : NO_HASH,
                plainBytes,
                Long.toHexString(writer));
        return timeline.imageFolder() + "/" + fields + Names.optional(recipients) + Names.ending(ENDING, encrypted);
    }
}
