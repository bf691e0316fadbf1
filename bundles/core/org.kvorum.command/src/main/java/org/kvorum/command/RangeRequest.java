// SPDX-License-Identifier: Apache-2.0
package org.kvorum.command;

import static org.kvorum.bytes.wire.WireReader.BYTES;
import static org.kvorum.bytes.wire.WireReader.VARINT;

import java.util.List;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.bytes.wire.WireReader;
import org.kvorum.bytes.wire.WireWriter;

/**
 * Reads keys of a range ({@code etcdserverpb.RangeRequest}).
 *
 * @param key the first key
 * @param rangeEnd the end of the range, see {@link KeyRange}
 * @param limit the maximum number of keys; 0 or less for all
 * @param revision the revision to read at; 0 or less for the current one
 * @param sortOrder the number of a {@code SortOrder}: 0 none, 1 ascending, 2 descending
 * @param sortTarget the number of a {@code SortTarget}: 0 key, 1 version, 2 create, 3 mod, 4 value
 * @param serializable whether to read only what this member has applied
 * @param keysOnly whether to leave out the values
 * @param countOnly whether to return only the number of keys
 * @param minModRevision drops keys modified before it; 0 for off
 * @param maxModRevision drops keys modified after it; 0 for off
 * @param minCreateRevision drops keys created before it; 0 for off
 * @param maxCreateRevision drops keys created after it; 0 for off
 */
public record RangeRequest(
        Bytes key,
        Bytes rangeEnd,
        long limit,
        long revision,
        int sortOrder,
        int sortTarget,
        boolean serializable,
        boolean keysOnly,
        boolean countOnly,
        long minModRevision,
        long maxModRevision,
        long minCreateRevision,
        long maxCreateRevision)
        implements Command {
    /** Returns a request for the whole range at the current revision. */
    public static RangeRequest of(Bytes key, Bytes rangeEnd) {
        return new RangeRequest(key, rangeEnd, 0, 0, 0, 0, false, false, false, 0, 0, 0, 0);
    }

    /** Returns the range. */
    public KeyRange range() {
        return new KeyRange(key, rangeEnd);
    }

    /** Reads the message. */
    public static RangeRequest decode(Bytes message) {
        Bytes key = Bytes.EMPTY;
        Bytes rangeEnd = Bytes.EMPTY;
        long limit = 0;
        long revision = 0;
        int sortOrder = 0;
        int sortTarget = 0;
        boolean serializable = false;
        boolean keysOnly = false;
        boolean countOnly = false;
        long minModRevision = 0;
        long maxModRevision = 0;
        long minCreateRevision = 0;
        long maxCreateRevision = 0;
        var in = new WireReader(message);
        while (in.next()) {
            switch (in.tag()) {
                case BYTES + 1 -> key = in.bytes();
                case BYTES + 2 -> rangeEnd = in.bytes();
                case VARINT + 3 -> limit = in.varint();
                case VARINT + 4 -> revision = in.varint();
                case VARINT + 5 -> sortOrder = in.int32();
                case VARINT + 6 -> sortTarget = in.int32();
                case VARINT + 7 -> serializable = in.bool();
                case VARINT + 8 -> keysOnly = in.bool();
                case VARINT + 9 -> countOnly = in.bool();
                case VARINT + 10 -> minModRevision = in.varint();
                case VARINT + 11 -> maxModRevision = in.varint();
                case VARINT + 12 -> minCreateRevision = in.varint();
                case VARINT + 13 -> maxCreateRevision = in.varint();
                default -> in.skip();
            }
        }
        return new RangeRequest(
                key,
                rangeEnd,
                limit,
                revision,
                sortOrder,
                sortTarget,
                serializable,
                keysOnly,
                countOnly,
                minModRevision,
                maxModRevision,
                minCreateRevision,
                maxCreateRevision);
    }

    @Override
    public int field() {
        return 3;
    }

    @Override
    public List<KeyAccess> touches() {
        return List.of(new KeyAccess(KeyAccess.Kind.READ, range(), 0, this));
    }

    @Override
    public void writeTo(WireWriter out) {
        out.bytes(1, key);
        out.bytes(2, rangeEnd);
        out.varint(3, limit);
        out.varint(4, revision);
        out.varint(5, sortOrder);
        out.varint(6, sortTarget);
        out.bool(7, serializable);
        out.bool(8, keysOnly);
        out.bool(9, countOnly);
        out.varint(10, minModRevision);
        out.varint(11, maxModRevision);
        out.varint(12, minCreateRevision);
        out.varint(13, maxCreateRevision);
    }
}
