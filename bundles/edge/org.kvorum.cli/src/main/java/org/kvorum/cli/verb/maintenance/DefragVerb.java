// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.verb.maintenance;

import java.time.Duration;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.member.Method;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.command.Call;
import org.kvorum.cli.command.Command;
import org.kvorum.cli.command.Endpoints;
import org.kvorum.cli.command.GoStatus;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Verb;
import org.kvorum.proto.etcdserverpb.DefragmentRequest;
import org.kvorum.proto.etcdserverpb.DefragmentResponse;
import org.kvorum.text.GoDuration;

/** {@code defrag}. */
public final class DefragVerb implements Verb {
    /** Returns the command. */
    public static Command command() {
        return Command.of(
                        Manual.of("defrag", "", "Make the files of the storage smaller")
                                .details("""
                                        Gives the space of deleted data back to the file system. An etcd answers no requests
                                        meanwhile, a Kvorum does.
                                        """)
                                .examples("""
                                        kvorumctl defrag             # the members of --endpoints
                                        kvorumctl defrag --cluster   # all members, one after the other
                                        """),
                        new DefragVerb())
                .shared(Endpoints.CLUSTER);
    }

    @Override
    public int run(Call call) {
        int code = 0;
        for (String endpoint : Endpoints.of(call)) {
            long start = call.nanoTime();
            try {
                call.client()
                        .askOne(
                                endpoint,
                                Method.DEFRAGMENT,
                                DefragmentResponse.parser(),
                                DefragmentRequest.getDefaultInstance());
                call.output()
                        .line("Finished defragmenting etcd member[" + endpoint + "]. took " + took(call, start))
                        .flush();
            } catch (KvorumException refusal) {
                code = CommandFailure.ERROR;
                call.errors()
                        .line("Failed to defragment etcd member[" + endpoint + "]. took " + took(call, start) + ". ("
                                + GoStatus.told(refusal) + ")")
                        .flush();
            }
        }
        return code;
    }

    private static String took(Call call, long start) {
        return GoDuration.format(Duration.ofNanos(call.nanoTime() - start));
    }
}
