// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.format;

import java.time.Instant;
import java.util.Optional;
import java.util.OptionalInt;
import org.kvorum.api.backup.Position;

/**
 * The name of a snapshot.
 *
 * @param at the last entry in it that is not empty
 * @param made when it was made; an idle cluster has several snapshots of one position
 * @param hash the HashKV of the member at that position, if it could be computed
 * @param plainBytes the size of the database file
 * @param writer the ID that the peer URLs and the cluster token of its writer give an initial member. A member that was
 *     added later has another ID, which flags cannot identify
 * @param recipients the {@link EncryptionKeys#fingerprint} with which it was written
 */
public record SnapshotName(
        Position at,
        Instant made,
        OptionalInt hash,
        long plainBytes,
        long writer,
        boolean encrypted,
        String recipients) {
    static final String ENDING = ".db.zst";
    private static final String NO_HASH = "-";

    /** The limit of bbolt. The free space that a restore needs is computed from the size, and must not overflow. */
    private static final long PLAIN_BYTES_MAX = 1L << 48;

    static Optional<SnapshotName> parse(String name) {
        return ObjectNames.parse(
                name,
                ENDING,
                7,
                field -> new SnapshotName(
                        new Position(
                                ObjectNames.number(field.get(0)),
                                ObjectNames.number(field.get(2)),
                                ObjectNames.time(field.get(1))),
                        ObjectNames.time(field.get(3)),
                        field.get(4).equals(NO_HASH)
                                ? OptionalInt.empty()
                                : OptionalInt.of(Integer.parseUnsignedInt(field.get(4))),
                        ObjectNames.number(field.get(5), PLAIN_BYTES_MAX),
                        ObjectNames.hex(field.get(6)),
                        ObjectNames.isEncrypted(name),
                        ObjectNames.recipients(name, field, 7)));
    }

    /** Returns the whole name of the object. */
    public String in(TimelineName timeline) {
        var fields = ObjectNames.join(
                ObjectNames.index(at.index()),
                ObjectNames.time(at.time()),
                at.revision(),
                ObjectNames.time(made),
                hash.isPresent() ? Integer.toUnsignedString(hash.getAsInt()) : NO_HASH,
                plainBytes,
                Long.toHexString(writer));
        return timeline.snapshotDirectory() + "/" + fields + ObjectNames.optional(recipients)
                + ObjectNames.ending(ENDING, encrypted);
    }
}
