// SPDX-License-Identifier: Apache-2.0
package org.kvorum.lease;

import static org.kvorum.bytes.wire.WireReader.findNumber;

import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireWriter;
import org.kvorum.proto.leasepb.Lease;

/** A lease as stored in the backend ({@code leasepb.Lease}). */
record LeaseRecord(long id, long ttlSeconds, long remainingSeconds) {
    static LeaseRecord decode(Bytes message) {
        return new LeaseRecord(
                findNumber(Lease.ID_FIELD_NUMBER, message),
                findNumber(Lease.TTL_FIELD_NUMBER, message),
                findNumber(Lease.REMAININGTTL_FIELD_NUMBER, message));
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
