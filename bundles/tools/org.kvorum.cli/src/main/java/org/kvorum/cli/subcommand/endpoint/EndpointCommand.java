// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.endpoint;

import static org.kvorum.cli.flags.Flag.number;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.kvorum.admin.GoStatus;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.command.EndpointSelection;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.reply.HashKvReply;
import org.kvorum.cli.reply.Reply;
import org.kvorum.cli.reply.StatusReply;
import org.kvorum.proto.etcdserverpb.HashKVRequest;
import org.kvorum.proto.etcdserverpb.HashKVResponse;
import org.kvorum.proto.etcdserverpb.StatusRequest;
import org.kvorum.proto.etcdserverpb.StatusResponse;

/** {@code endpoint status} and {@code endpoint hashkv}. */
public final class EndpointCommand {
    private EndpointCommand() {}

    /** Returns the command. */
    public static Subcommand command() {
        return Subcommand.family(
                        Manual.of("endpoint", "", "Show health, status and data hashes of servers"),
                        Subcommand.of(
                                Manual.of("health", "", "Check whether servers can commit writes")
                                        .examples("""
                                        kvorumctl endpoint health
                                        kvorumctl endpoint health --cluster -w table
                                        """),
                                new EndpointHealth()),
                        Subcommand.of(
                                Manual.of("status", "", "Show version, database size, leader and Raft state")
                                        .details("""
                                                Without -w it prints one line for each server: endpoint, ID, version, storage version,
                                                database size, size in use, percentage not in use, quota, is leader, is
                                                learner, Raft term, Raft index, applied index, errors, and the downgrade state.
                                                """)
                                        .examples("""
                                                kvorumctl endpoint status -w table
                                                kvorumctl endpoint status --cluster -w json
                                                """),
                                EndpointCommand::status),
                        Subcommand.of(
                                Manual.of("hashkv", "", "Show a hash of the data of each server")
                                        .details("Members with the same data have the same hash at the same revision.")
                                        .examples("""
                                                kvorumctl endpoint hashkv --cluster
                                                kvorumctl endpoint hashkv --cluster --rev 4
                                                """),
                                EndpointCommand::hashKv,
                                number("rev", 0, "hash the data up to this revision (0: the latest)")
                                        .taking("REVISION")))
                .shared(EndpointSelection.CLUSTER);
    }

    private static int status(Invocation call) {
        var request = StatusRequest.getDefaultInstance();
        String failure = show(call, "status", ApiMethod.STATUS, StatusResponse.parser(), request, StatusReply::new);
        return failure.isEmpty() ? 0 : CommandFailure.ERROR;
    }

    private static int hashKv(Invocation call) {
        var request = HashKVRequest.newBuilder()
                .setRevision(call.values().number("rev"))
                .build();
        String failure = show(call, "hash", ApiMethod.HASH_KV, HashKVResponse.parser(), request, HashKvReply::new);
        if (!failure.isEmpty()) {
            throw new CommandFailure(CommandFailure.ERROR, failure);
        }
        return 0;
    }

    /** Shows the responses of all endpoints, and returns the last failure; empty if there was none. */
    private static <A> String show(
            Invocation call,
            String what,
            ApiMethod method,
            Parser<A> parser,
            MessageLite request,
            Function<List<Map.Entry<String, A>>, Reply> reply) {
        var all = new ArrayList<Map.Entry<String, A>>();
        String failure = "";
        for (String endpoint : EndpointSelection.of(call)) {
            try {
                all.add(Map.entry(endpoint, call.client().askOne(endpoint, method, parser, request)));
            } catch (KvorumException refusal) {
                failure = GoStatus.told(refusal);
                call.errors().print("Failed to get the " + what + " of endpoint " + endpoint + " (" + failure + ")");
            }
        }
        call.show(reply.apply(all));
        return failure;
    }
}
