// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.verb.maintenance;

import org.kvorum.api.member.Method;
import org.kvorum.cli.command.Call;
import org.kvorum.cli.command.Command;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.reply.AlarmReply;
import org.kvorum.proto.etcdserverpb.AlarmMember;
import org.kvorum.proto.etcdserverpb.AlarmRequest;
import org.kvorum.proto.etcdserverpb.AlarmResponse;

/** {@code alarm}. */
public final class AlarmVerb {
    private AlarmVerb() {}

    /** Returns the command. */
    public static Command command() {
        return Command.family(
                Manual.of("alarm", "", "Show and clear alarms").details("""
                        A member raises NOSPACE when its storage is full, and CORRUPT when its data differs from that
                        of the others. Until the alarm is cleared, the cluster refuses writes.
                        """),
                Command.of(Manual.of("list", "", "List the active alarms").examples("""
                                kvorumctl alarm list            # prints nothing if there is none
                                kvorumctl alarm list -w json
                                """), AlarmVerb::list),
                Command.of(
                        Manual.of("disarm", "", "Clear all alarms")
                                .details("Free some space first, or NOSPACE comes back: see 'compaction' and 'defrag'.")
                                .examples("""
                                        kvorumctl alarm disarm
                                        kvorumctl alarm disarm && kvorumctl alarm list   # has one come back?
                                        """),
                        AlarmVerb::disarm));
    }

    private static int list(Call call) {
        call.refuseArguments();
        call.show(new AlarmReply(ask(call, AlarmRequest.getDefaultInstance())));
        return 0;
    }

    private static int disarm(Call call) {
        call.refuseArguments();
        // the combined response has no header, since it comes from several responses
        var disarmed = AlarmResponse.newBuilder();
        for (AlarmMember alarm : ask(call, AlarmRequest.getDefaultInstance()).getAlarmsList()) {
            var request = AlarmRequest.newBuilder()
                    .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                    .setMemberID(alarm.getMemberID())
                    .setAlarm(alarm.getAlarm())
                    .build();
            disarmed.addAllAlarms(ask(call, request).getAlarmsList());
        }
        call.show(new AlarmReply(disarmed.build()));
        return 0;
    }

    private static AlarmResponse ask(Call call, AlarmRequest request) {
        return call.client().ask(Method.ALARM, AlarmResponse.parser(), request);
    }
}
