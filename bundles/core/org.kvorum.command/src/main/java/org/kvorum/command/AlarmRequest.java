// SPDX-License-Identifier: Apache-2.0
package org.kvorum.command;

import static org.kvorum.bytes.wire.WireReader.findNumber;

import java.util.List;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireWriter;

/**
 * Reads, raises or clears alarms ({@code etcdserverpb.AlarmRequest}).
 *
 * @param action 0 get, 1 activate, 2 deactivate
 * @param memberId the member, 0 for all
 * @param alarm 0 none, 1 NOSPACE, 2 CORRUPT
 */
public record AlarmRequest(int action, long memberId, int alarm) implements Command {
    /** The action that lists alarms. */
    public static final int GET = 0;

    /** The action that raises an alarm. */
    public static final int ACTIVATE = 1;

    /** The action that clears an alarm. */
    public static final int DEACTIVATE = 2;

    /** No kind of alarm; in a list, all kinds. */
    public static final int NONE = 0;

    /** The alarm for a quota that is used up. */
    public static final int NOSPACE = 1;

    /** The alarm for members whose data differs. */
    public static final int CORRUPT = 2;

    /** Reads the message. */
    public static AlarmRequest decode(Bytes message) {
        return new AlarmRequest((int) findNumber(1, message), findNumber(2, message), (int) findNumber(3, message));
    }

    /** Returns the name of the alarm in protobuf; for an unknown one, its number. */
    public String alarmName() {
        return switch (alarm) {
            case NONE -> "NONE";
            case NOSPACE -> "NOSPACE";
            case CORRUPT -> "CORRUPT";
            default -> Integer.toString(alarm);
        };
    }

    @Override
    public int field() {
        return 10;
    }

    @Override
    public List<KeyAccess> touches() {
        return List.of();
    }

    @Override
    public void writeTo(WireWriter out) {
        out.varint(1, action);
        out.varint(2, memberId);
        out.varint(3, alarm);
    }
}
