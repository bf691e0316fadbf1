// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.endpoint;

import static org.kvorum.cli.flags.Flag.number;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.command.EndpointSelection;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.reply.HashKvReply;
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
        List<Map.Entry<String, StatusResponse>> all = new ArrayList<>();
        String failure = EndpointSelection.forEach(
                call,
                "status",
                (client, endpoint) -> all.add(Map.entry(
                        endpoint,
                        client.askOne(
                                endpoint,
                                ApiMethod.STATUS,
                                StatusResponse.parser(),
                                StatusRequest.getDefaultInstance()))));
        call.show(new StatusReply(all));
        return failure.isEmpty() ? 0 : CommandFailure.ERROR;
    }

    private static int hashKv(Invocation call) {
        var request = HashKVRequest.newBuilder()
                .setRevision(call.values().number("rev"))
                .build();
        List<Map.Entry<String, HashKVResponse>> all = new ArrayList<>();
        String failure = EndpointSelection.forEach(
                call,
                "hash",
                (client, endpoint) -> all.add(Map.entry(
                        endpoint, client.askOne(endpoint, ApiMethod.HASH_KV, HashKVResponse.parser(), request))));
        call.show(new HashKvReply(all));
        if (!failure.isEmpty()) {
            throw new CommandFailure(CommandFailure.ERROR, failure);
        }
        return 0;
    }
}
