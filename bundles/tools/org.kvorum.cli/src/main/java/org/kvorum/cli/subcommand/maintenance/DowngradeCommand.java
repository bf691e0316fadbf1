// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.maintenance;

import java.util.List;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.reply.LinesReply;
import org.kvorum.proto.etcdserverpb.DowngradeRequest;
import org.kvorum.proto.etcdserverpb.DowngradeRequest.DowngradeAction;
import org.kvorum.proto.etcdserverpb.DowngradeResponse;

/** {@code downgrade}. */
public final class DowngradeCommand {
    private DowngradeCommand() {}

    /** Returns the command. */
    public static Subcommand command() {
        return Subcommand.family(
                Manual.of("downgrade", "", "Downgrade the cluster to an older version")
                        .details("""
                        A cluster can be downgraded by one minor version: validate, enable, then replace the
                        executable on one member at a time.
                        """),
                Subcommand.of(
                        Manual.of("validate", "VERSION", "Check whether the cluster can be downgraded to a version")
                                .examples("""
                                        kvorumctl downgrade validate 3.6
                                        kvorumctl downgrade validate 3.6 -w json
                                        """),
                        call -> run(call, DowngradeAction.VALIDATE, version(call))),
                Subcommand.of(
                        Manual.of(
                                        "enable",
                                        "VERSION",
                                        "Start a downgrade, so that members of the older version can join")
                                .examples("""
                                kvorumctl downgrade enable 3.6
                                kvorumctl downgrade validate 3.6 && kvorumctl downgrade enable 3.6
                                """),
                        call -> run(call, DowngradeAction.ENABLE, version(call))),
                Subcommand.of(
                        Manual.of("cancel", "", "Cancel a downgrade").examples("kvorumctl downgrade cancel"),
                        call -> run(call, DowngradeAction.CANCEL, "")));
    }

    private static String version(Invocation call) {
        String version = call.only("VERSION");
        if (version.isEmpty()) {
            throw CommandFailure.badArguments("VERSION is empty");
        }
        return version;
    }

    private static int run(Invocation call, DowngradeAction action, String version) {
        DowngradeResponse response = call.ask(
                ApiMethod.DOWNGRADE,
                DowngradeResponse.parser(),
                DowngradeRequest.newBuilder()
                        .setAction(action)
                        .setVersion(version)
                        .build());
        String what = switch (action) {
            case ENABLE -> "enable";
            case CANCEL -> "cancel";
            default -> "validate";
        };
        call.show(new LinesReply(
                response, List.of("Downgrade " + what + " success, cluster version " + response.getVersion())));
        return 0;
    }
}
