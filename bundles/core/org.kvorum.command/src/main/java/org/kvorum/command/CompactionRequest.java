// SPDX-License-Identifier: Apache-2.0
package org.kvorum.command;

import static org.kvorum.bytes.wire.WireReader.findNumber;

import java.util.List;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireWriter;

/**
 * Removes old revisions ({@code etcdserverpb.CompactionRequest}).
 *
 * @param revision revisions below it are removed
 * @param physical whether to respond only when the records are removed from the engine
 */
public record CompactionRequest(long revision, boolean physical) implements Command {
    /** Reads the message. */
    public static CompactionRequest decode(Bytes message) {
        return new CompactionRequest(findNumber(1, message), findNumber(2, message) != 0);
    }

    @Override
    public int field() {
        return 7;
    }

    @Override
    public List<KeyAccess> touches() {
        return List.of();
    }

    @Override
    public void writeTo(WireWriter out) {
        out.varint(1, revision);
        out.bool(2, physical);
    }
}
