// SPDX-License-Identifier: Apache-2.0
package org.kvorum.command;

import static org.kvorum.bytes.wire.WireReader.findNumber;

import java.util.List;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireWriter;

/**
 * Ends a lease and deletes its keys ({@code etcdserverpb.LeaseRevokeRequest}).
 *
 * @param id the lease
 */
public record LeaseRevokeRequest(long id) implements Command {
    /** Reads the message. */
    public static LeaseRevokeRequest decode(Bytes message) {
        return new LeaseRevokeRequest(findNumber(1, message));
    }

    @Override
    public int field() {
        return 9;
    }

    @Override
    public List<KeyAccess> touches() {
        return KeyAccess.ofLease(KeyAccess.Kind.DELETE, id);
    }

    @Override
    public void writeTo(WireWriter out) {
        out.varint(1, id);
    }
}
