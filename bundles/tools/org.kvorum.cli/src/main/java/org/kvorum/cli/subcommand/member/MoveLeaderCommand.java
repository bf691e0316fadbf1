// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.member;

import java.util.List;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.command.CommandHandler;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.reply.LinesReply;
import org.kvorum.cli.text.Hex;
import org.kvorum.proto.etcdserverpb.MoveLeaderRequest;
import org.kvorum.proto.etcdserverpb.MoveLeaderResponse;
import org.kvorum.proto.etcdserverpb.StatusRequest;
import org.kvorum.proto.etcdserverpb.StatusResponse;

/** {@code move-leader}. */
public final class MoveLeaderCommand implements CommandHandler {
    /** Returns the command. */
    public static Subcommand command() {
        return Subcommand.of(
                Manual.of("move-leader", MemberArgument.NAME, "Make the given member the leader")
                        .details("One of the --endpoints has to be the current leader.")
                        .examples("""
                                kvorumctl move-leader m2
                                kvorumctl --endpoints n1:2379,n2:2379,n3:2379 move-leader 8e9e05c52164694d
                                """),
                new MoveLeaderCommand());
    }

    @Override
    public int run(Invocation call) {
        long target = MemberArgument.id(call);
        for (String endpoint : call.client().endpoints()) {
            StatusResponse status = call.client()
                    .askOne(endpoint, ApiMethod.STATUS, StatusResponse.parser(), StatusRequest.getDefaultInstance());
            if (status.getHeader().getMemberId() == status.getLeader()) {
                move(call, endpoint, status.getLeader(), target);
                return 0;
            }
        }
        throw CommandFailure.badArguments("none of the endpoints is the leader: "
                + String.join(",", call.client().endpoints()));
    }

    private static void move(Invocation call, String endpoint, long leader, long target) {
        MoveLeaderResponse response = call.client()
                .askOne(
                        endpoint,
                        ApiMethod.MOVE_LEADER,
                        MoveLeaderResponse.parser(),
                        MoveLeaderRequest.newBuilder().setTargetID(target).build());
        String text = "Leadership transferred from " + Hex.id(leader) + " to " + Hex.id(target);
        call.show(new LinesReply(response, List.of(text)));
    }
}
