// SPDX-License-Identifier: Apache-2.0
package org.kvorum.command;

import static org.kvorum.bytes.wire.WireReader.findNumber;

import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireWriter;

/**
 * The remaining seconds of a lease ({@code etcdserverpb.LeaseCheckpoint}).
 *
 * @param id the lease
 * @param remainingTtlSeconds the seconds left
 */
public record LeaseCheckpoint(long id, long remainingTtlSeconds) {
    /** Reads the message. */
    public static LeaseCheckpoint decode(Bytes message) {
        return new LeaseCheckpoint(findNumber(1, message), findNumber(2, message));
    }

    /** Writes the fields of the message, in ascending order. */
    public void writeTo(WireWriter out) {
        out.varint(1, id);
        out.varint(2, remainingTtlSeconds);
    }
}
