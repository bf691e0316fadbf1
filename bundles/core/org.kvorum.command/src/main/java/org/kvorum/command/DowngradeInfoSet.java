// SPDX-License-Identifier: Apache-2.0
package org.kvorum.command;

import static org.kvorum.bytes.wire.WireReader.findNumber;
import static org.kvorum.bytes.wire.WireReader.findText;

import java.util.List;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireWriter;

/**
 * Starts or ends a downgrade job ({@code membershippb.DowngradeInfoSetRequest}).
 *
 * @param enabled whether a job is running
 * @param version its target, as in {@code 3.6.0}
 */
public record DowngradeInfoSet(boolean enabled, String version) implements Command {
    /** Reads the message. */
    public static DowngradeInfoSet decode(Bytes message) {
        return new DowngradeInfoSet(findNumber(1, message) != 0, findText(2, message));
    }

    @Override
    public int field() {
        return 1302;
    }

    @Override
    public List<KeyAccess> touches() {
        return List.of();
    }

    @Override
    public void writeTo(WireWriter out) {
        out.bool(1, enabled);
        out.string(2, version);
    }
}
