// SPDX-License-Identifier: Apache-2.0
package org.kvorum.lease;

import static org.kvorum.bytes.wire.WireReader.VARINT;

import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireReader;
import org.kvorum.bytes.wire.WireWriter;
import org.kvorum.proto.leasepb.Lease;

/** A lease as stored in the backend ({@code leasepb.Lease}). */
record LeaseRecord(long id, long ttlSeconds, long remainingSeconds) {
    static LeaseRecord decode(Bytes message) {
        long id = 0;
        long ttlSeconds = 0;
        long remainingSeconds = 0;
        var in = new WireReader(message);
        while (in.next()) {
            switch (in.tag()) {
                case VARINT + Lease.ID_FIELD_NUMBER -> id = in.varint();
                case VARINT + Lease.TTL_FIELD_NUMBER -> ttlSeconds = in.varint();
                case VARINT + Lease.REMAININGTTL_FIELD_NUMBER -> remainingSeconds = in.varint();
                default -> in.skip();
            }
        }
        return new LeaseRecord(id, ttlSeconds, remainingSeconds);
    }

    Bytes key() {
        return Bytes.bigEndian(id);
    }

    Bytes encode() {
        return new WireWriter(32)
                .varint(Lease.ID_FIELD_NUMBER, id)
                .varint(Lease.TTL_FIELD_NUMBER, ttlSeconds)
                .varint(Lease.REMAININGTTL_FIELD_NUMBER, remainingSeconds)
                .toBytes();
    }
}
