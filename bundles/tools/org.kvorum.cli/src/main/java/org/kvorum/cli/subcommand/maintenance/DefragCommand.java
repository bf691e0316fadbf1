// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.maintenance;

import org.kvorum.admin.GoStatus;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.command.CommandHandler;
import org.kvorum.cli.command.EndpointSelection;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.proto.etcdserverpb.DefragmentRequest;
import org.kvorum.proto.etcdserverpb.DefragmentResponse;

/** {@code defrag}. */
public final class DefragCommand implements CommandHandler {
    /** Returns the command. */
    public static Subcommand command() {
        return Subcommand.of(
                        Manual.of("defrag", "", "Defragment the database of members")
                                .details("""
                                        Returns the space of deleted data to the file system. etcd blocks requests during
                                        defragmentation; Kvorum continues to serve them.
                                        """)
                                .examples("""
                                        kvorumctl defrag             # the members of --endpoints
                                        kvorumctl defrag --cluster   # all members, one after the other
                                        """),
                        new DefragCommand())
                .shared(EndpointSelection.CLUSTER);
    }

    @Override
    public int run(Invocation call) {
        int code = 0;
        for (String endpoint : EndpointSelection.of(call)) {
            long start = call.nanoTime();
            try {
                call.client()
                        .askOne(
                                endpoint,
                                ApiMethod.DEFRAGMENT,
                                DefragmentResponse.parser(),
                                DefragmentRequest.getDefaultInstance());
                call.output()
                        .print("Finished defragmenting etcd member[" + endpoint + "]. took " + call.elapsed(start));
            } catch (KvorumException refusal) {
                code = CommandFailure.ERROR;
                call.errors()
                        .print("Failed to defragment etcd member[" + endpoint + "]. took " + call.elapsed(start) + ". ("
                                + GoStatus.told(refusal) + ")");
            }
        }
        return code;
    }
}
