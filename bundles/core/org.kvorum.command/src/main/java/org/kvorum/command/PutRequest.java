// SPDX-License-Identifier: Apache-2.0
package org.kvorum.command;

import static org.kvorum.bytes.wire.WireReader.BYTES;
import static org.kvorum.bytes.wire.WireReader.VARINT;

import java.util.ArrayList;
import java.util.List;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.bytes.wire.WireReader;
import org.kvorum.bytes.wire.WireWriter;

/**
 * Writes one key ({@code etcdserverpb.PutRequest}).
 *
 * @param key the key
 * @param value the new value
 * @param lease the lease to attach to, 0 for none
 * @param prevKv whether to return the previous pair
 * @param ignoreValue whether to keep the stored value
 * @param ignoreLease whether to keep the stored lease
 */
public record PutRequest(Bytes key, Bytes value, long lease, boolean prevKv, boolean ignoreValue, boolean ignoreLease)
        implements Command {
    /** Reads the message. */
    public static PutRequest decode(Bytes message) {
        Bytes key = Bytes.EMPTY;
        Bytes value = Bytes.EMPTY;
        long lease = 0;
        boolean prevKv = false;
        boolean ignoreValue = false;
        boolean ignoreLease = false;
        var in = new WireReader(message);
        while (in.next()) {
            switch (in.tag()) {
                case BYTES + 1 -> key = in.bytes();
                case BYTES + 2 -> value = in.bytes();
                case VARINT + 3 -> lease = in.varint();
                case VARINT + 4 -> prevKv = in.bool();
                case VARINT + 5 -> ignoreValue = in.bool();
                case VARINT + 6 -> ignoreLease = in.bool();
                default -> in.skip();
            }
        }
        return new PutRequest(key, value, lease, prevKv, ignoreValue, ignoreLease);
    }

    @Override
    public int field() {
        return 4;
    }

    @Override
    public List<KeyAccess> touches() {
        var put = new KeyAccess(KeyAccess.Kind.PUT, KeyRange.single(key), 0, this);
        if (lease == 0 && !prevKv) {
            return List.of(put);
        }
        var all = new ArrayList<KeyAccess>(3);
        all.add(put);
        // The key is deleted together with those of the lease, so the caller must be allowed to end that lease.
        all.addAll(KeyAccess.ofLease(KeyAccess.Kind.KEEP, lease));
        if (prevKv) {
            all.add(KeyAccess.read(put.keys()));
        }
        return List.copyOf(all);
    }

    @Override
    public void writeTo(WireWriter out) {
        out.bytes(1, key);
        out.bytes(2, value);
        out.varint(3, lease);
        out.bool(4, prevKv);
        out.bool(5, ignoreValue);
        out.bool(6, ignoreLease);
    }
}
