// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.format;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import org.kvorum.api.backup.Position;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.Backing;
import org.kvorum.command.Envelope;
import org.kvorum.raft.Entry;
import org.kvorum.raft.EntryType;

/**
 * A log entry in the backup. Its encoding is big-endian: the length of the data (4 bytes), the type (1), the term, the
 * revision and the time (8 each), and the data. If the type has the bit {@link #LATE}, the earliest time (8) precedes
 * the data. Its index follows from its position.
 *
 * @param revision the revision after the entry; 0 if it is not known
 * @param millis when the entry was proposed, or else applied, since 1970
 * @param earliestMillis the entry was not acknowledged earlier. Differs from {@code millis} only if that is the time at
 *     which a member applied this or an earlier entry late
 */
public record BackupEntry(Entry entry, long revision, long millis, long earliestMillis) {
    private static final int LATE = 0x40;
    private static final int HEADER_BYTES = Integer.BYTES + 1 + 3 * Long.BYTES;
    private static final List<EntryType> TYPES =
            List.of(EntryType.NORMAL, EntryType.CONF_CHANGE, EntryType.CONF_CHANGE_V2);

    /** Reads a record. Its data shares the array of the buffer. */
    public static BackupEntry read(ByteBuffer in, long index) {
        int length = in.getInt();
        int flags = in.get();
        var type = TYPES.get(flags & ~LATE);
        long term = in.getLong();
        long revision = in.getLong();
        long millis = in.getLong();
        long earliestMillis = (flags & LATE) == 0 ? millis : in.getLong();
        if (term < 0 || index < 0) {
            throw new IllegalArgumentException("term " + term + ", index " + index);
        }
        int start = in.position();
        in.position(start + length);
        return new BackupEntry(
                new Entry(term, index, type, Bytes.wrap(in.array(), in.arrayOffset() + start, length)),
                revision,
                millis,
                earliestMillis);
    }

    public void writeTo(ByteBuffer out) {
        var data = entry.data();
        out.putInt(data.length())
                .put((byte) (TYPES.indexOf(entry.type()) | (isLate() ? LATE : 0)))
                .putLong(entry.term())
                .putLong(revision)
                .putLong(millis);
        if (isLate()) {
            out.putLong(earliestMillis);
        }
        out.put(Backing.array(data), Backing.offset(data), data.length());
    }

    /** A reader of the backup must not be able to log in to the running cluster. */
    BackupEntry withoutToken() {
        var data = entry.type() == EntryType.NORMAL ? Envelope.withoutToken(entry.data()) : entry.data();
        return new BackupEntry(
                new Entry(entry.term(), entry.index(), entry.type(), data), revision, millis, earliestMillis);
    }

    private boolean isLate() {
        return earliestMillis != millis;
    }

    public int sizeBytes() {
        return HEADER_BYTES + (isLate() ? Long.BYTES : 0) + entry.data().length();
    }

    public Position position() {
        return new Position(entry.index(), revision, Instant.ofEpochMilli(millis));
    }
}
