// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.concurrency;

import static org.kvorum.cli.flags.Flag.flag;

import java.util.List;
import org.kvorum.admin.ResponseQueue;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.command.BlockingClient;
import org.kvorum.cli.command.CommandHandler;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.reply.GetReply;
import org.kvorum.cli.reply.OutputFormat;
import org.kvorum.client.recipe.Election;
import org.kvorum.client.rpc.Messages;
import org.kvorum.client.spi.RemoteClient;
import org.kvorum.proto.etcdserverpb.RangeRequest;
import org.kvorum.proto.etcdserverpb.RangeResponse;
import org.kvorum.proto.mvccpb.KeyValue;

/** {@code elect}. */
public final class ElectCommand implements CommandHandler {
    private static final long TTL = 60;

    /** Returns the command. */
    public static Subcommand command() {
        return Subcommand.of(
                Manual.of("elect", "ELECTION [PROPOSAL]", "Campaign in a leader election, or observe it")
                        .details("""
                                Waits until this client is elected, prints the key of its PROPOSAL, and stays leader until
                                interrupted. With --listen it prints the proposal of each leader instead.
                                """)
                        .examples("""
                                kvorumctl elect primary node1      # become the leader 'node1'
                                kvorumctl elect primary --listen   # observe the leader
                                """),
                new ElectCommand(),
                flag("listen", "observe the election instead of campaigning").or('l'));
    }

    @Override
    public int run(Invocation call) {
        List<String> arguments = call.arguments();
        boolean listen = call.values().is("listen");
        call.requireAtLeast(listen ? List.of("ELECTION") : List.of("ELECTION", "PROPOSAL"));
        call.requireAtMost(listen ? 1 : 2);
        if (listen) {
            observe(call, arguments.get(0));
        } else {
            campaign(call, arguments.get(0), arguments.get(1));
        }
        return 0;
    }

    private static void campaign(Invocation call, String election, String proposal) {
        try (var candidate = new QueueEntry(call, election, proposal, TTL)) {
            call.show(new GetReply(candidate.awaitTurn()));
            candidate.hold("elect: session expired");
        }
    }

    /** Prints each leader, and each new proposal of a leader, until the command is stopped. */
    private static void observe(Invocation call, String name) {
        BlockingClient client = call.client();
        try (var services = RemoteClient.over(client.patient(), BlockingClient.PATIENT);
                var leaders = new ResponseQueue<>(KeyValue.parser())) {
            var candidates = client.await(new Election(services, QueueEntry.bytes(name))
                    .observe(
                            leader -> leader.map(Messages::encode).ifPresent(leaders::send),
                            reason -> leaders.complete()));
            leaders.from(() -> {}, candidates::close);
            call.execution().stop().onStop(leaders::close);
            for (var leader = leaders.next(); leader.isPresent(); leader = leaders.next()) {
                // An entry has no header, but the formats other than the simple one print it.
                var reply = RangeResponse.newBuilder().addKvs(leader.get());
                if (call.format() != OutputFormat.SIMPLE) {
                    var read = RangeRequest.newBuilder()
                            .setKey(leader.get().getKey())
                            .setCountOnly(true);
                    reply.setHeader(call.askWithoutTimeout(ApiMethod.RANGE, RangeResponse.parser(), read.build())
                            .getHeader());
                }
                call.show(new GetReply(reply.build()));
            }
        } catch (KvorumException failure) {
            if (!call.stopped()) {
                throw failure;
            }
        }
        if (!call.stopped()) {
            throw new CommandFailure(CommandFailure.ERROR, "elect: observer lost");
        }
    }
}
