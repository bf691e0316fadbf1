// SPDX-License-Identifier: Apache-2.0
package org.kvorum.command;

import static org.kvorum.bytes.wire.WireReader.findNumber;

import java.util.List;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireWriter;

/**
 * Creates a lease ({@code etcdserverpb.LeaseGrantRequest}).
 *
 * @param ttlSeconds the requested TTL, in seconds
 * @param id the requested id, 0 for any
 */
public record LeaseGrantRequest(long ttlSeconds, long id) implements Command {
    /** Reads the message. */
    public static LeaseGrantRequest decode(Bytes message) {
        return new LeaseGrantRequest(findNumber(1, message), findNumber(2, message));
    }

    @Override
    public int field() {
        return 8;
    }

    @Override
    public List<KeyAccess> touches() {
        return List.of();
    }

    @Override
    public void writeTo(WireWriter out) {
        out.varint(1, ttlSeconds);
        out.varint(2, id);
    }
}
