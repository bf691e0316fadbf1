// SPDX-License-Identifier: Apache-2.0
package org.kvorum.command;

import static org.kvorum.bytes.wire.WireReader.findText;

import java.util.List;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireWriter;

/**
 * Sets the cluster version ({@code membershippb.ClusterVersionSetRequest}).
 *
 * @param version the version, as in {@code 3.7.0}
 */
public record ClusterVersionSet(String version) implements Command {
    /** Reads the message. */
    public static ClusterVersionSet decode(Bytes message) {
        return new ClusterVersionSet(findText(1, message));
    }

    @Override
    public int field() {
        return 1300;
    }

    @Override
    public List<KeyAccess> touches() {
        return List.of();
    }

    @Override
    public void writeTo(WireWriter out) {
        out.string(1, version);
    }
}
