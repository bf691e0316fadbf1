// SPDX-License-Identifier: Apache-2.0
package org.kvorum.command;

import java.util.List;
import org.kvorum.bytes.wire.WireWriter;

/**
 * An entry that changes nothing. etcd sends its reads of users and roles through the log.
 *
 * @param field the field number in {@code InternalRaftRequest}; 0 if the envelope contained no request that this
 *     version knows
 */
public record OtherCommand(int field) implements Command {
    @Override
    public List<KeyAccess> touches() {
        return List.of();
    }

    @Override
    public void writeTo(WireWriter out) {}
}
