// SPDX-License-Identifier: Apache-2.0
package org.kvorum.command;

import java.util.List;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireReader;
import org.kvorum.bytes.wire.WireWriter;

/**
 * Records the remaining times of leases ({@code etcdserverpb.LeaseCheckpointRequest}).
 *
 * @param checkpoints the leases
 */
public record LeaseCheckpointRequest(List<LeaseCheckpoint> checkpoints) implements Command {
    public LeaseCheckpointRequest {
        checkpoints = List.copyOf(checkpoints);
    }

    /** Reads the message. */
    public static LeaseCheckpointRequest decode(Bytes message) {
        return new LeaseCheckpointRequest(WireReader.findAll(1, message, in -> LeaseCheckpoint.decode(in.bytes())));
    }

    @Override
    public int field() {
        return 11;
    }

    @Override
    public List<KeyAccess> touches() {
        return List.of();
    }

    @Override
    public void writeTo(WireWriter out) {
        for (var checkpoint : checkpoints) {
            out.message(1, checkpoint::writeTo);
        }
    }
}
