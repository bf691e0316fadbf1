// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.maintenance;

import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.reply.AlarmReply;
import org.kvorum.proto.etcdserverpb.AlarmMember;
import org.kvorum.proto.etcdserverpb.AlarmRequest;
import org.kvorum.proto.etcdserverpb.AlarmResponse;

/** {@code alarm}. */
public final class AlarmCommand {
    private AlarmCommand() {}

    /** Returns the command. */
    public static Subcommand command() {
        return Subcommand.family(
                Manual.of("alarm", "", "Show and clear alarms").details("""
                        A member raises NOSPACE when its storage is full, and CORRUPT when its data differs from that
                        of the others. Until the alarm is cleared, the cluster rejects writes.
                        """),
                Subcommand.of(Manual.of("list", "", "List the active alarms").examples("""
                                kvorumctl alarm list            # prints nothing if there is none
                                kvorumctl alarm list -w json
                                """), AlarmCommand::list),
                Subcommand.of(
                        Manual.of("disarm", "", "Clear all alarms")
                                .details("Free some space first, or NOSPACE comes back: see 'compaction' and 'defrag'.")
                                .examples("""
                                        kvorumctl alarm disarm
                                        kvorumctl alarm disarm && kvorumctl alarm list   # has one come back?
                                        """),
                        AlarmCommand::disarm));
    }

    private static int list(Invocation call) {
        call.refuseArguments();
        call.show(new AlarmReply(ask(call, AlarmRequest.getDefaultInstance())));
        return 0;
    }

    private static int disarm(Invocation call) {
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

    private static AlarmResponse ask(Invocation call, AlarmRequest request) {
        return call.ask(ApiMethod.ALARM, AlarmResponse.parser(), request);
    }
}
