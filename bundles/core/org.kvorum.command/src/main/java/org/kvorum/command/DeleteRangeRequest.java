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
 * Deletes the keys of a range ({@code etcdserverpb.DeleteRangeRequest}).
 *
 * @param key the first key
 * @param rangeEnd the end of the range, see {@link KeyRange}
 * @param prevKv whether to return the deleted pairs
 */
public record DeleteRangeRequest(Bytes key, Bytes rangeEnd, boolean prevKv) implements Command {
    /** Returns the range. */
    public KeyRange range() {
        return new KeyRange(key, rangeEnd);
    }

    /** Reads the message. */
    public static DeleteRangeRequest decode(Bytes message) {
        Bytes key = Bytes.EMPTY;
        Bytes rangeEnd = Bytes.EMPTY;
        boolean prevKv = false;
        var in = new WireReader(message);
        while (in.next()) {
            switch (in.tag()) {
                case BYTES + 1 -> key = in.bytes();
                case BYTES + 2 -> rangeEnd = in.bytes();
                case VARINT + 3 -> prevKv = in.bool();
                default -> in.skip();
            }
        }
        return new DeleteRangeRequest(key, rangeEnd, prevKv);
    }

    @Override
    public int field() {
        return 5;
    }

    @Override
    public List<KeyAccess> touches() {
        var delete = new KeyAccess(KeyAccess.Kind.DELETE, range(), 0, null);
        return prevKv ? List.of(delete, RangeRequest.of(key, rangeEnd).touches().get(0)) : List.of(delete);
    }

    @Override
    public void writeTo(WireWriter out) {
        out.bytes(1, key);
        out.bytes(2, rangeEnd);
        out.bool(3, prevKv);
    }
}
