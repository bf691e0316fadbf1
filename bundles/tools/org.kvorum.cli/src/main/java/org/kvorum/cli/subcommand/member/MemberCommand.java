// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.member;

import static org.kvorum.cli.flags.Flag.flag;
import static org.kvorum.cli.flags.Flag.text;

import java.util.List;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.flags.Consistency;
import org.kvorum.cli.reply.MemberListReply;
import org.kvorum.cli.reply.MembersReply;
import org.kvorum.cli.text.Hex;
import org.kvorum.proto.etcdserverpb.MemberListRequest;
import org.kvorum.proto.etcdserverpb.MemberListResponse;
import org.kvorum.proto.etcdserverpb.MemberPromoteRequest;
import org.kvorum.proto.etcdserverpb.MemberPromoteResponse;
import org.kvorum.proto.etcdserverpb.MemberRemoveRequest;
import org.kvorum.proto.etcdserverpb.MemberRemoveResponse;
import org.kvorum.proto.etcdserverpb.MemberUpdateRequest;
import org.kvorum.proto.etcdserverpb.MemberUpdateResponse;
import org.kvorum.proto.etcdserverpb.ResponseHeader;

/** {@code member}. */
public final class MemberCommand {
    private MemberCommand() {}

    /** Returns the command. */
    public static Subcommand command() {
        return Subcommand.family(
                Manual.of("member", "", "List, add and remove members of the cluster"),
                Subcommand.of(
                        Manual.of("list", "", "Print the membership")
                                .details(
                                        "Without -w it prints ID, status, name, peer URLs, client URLs, and whether it is a learner.")
                                .examples("""
                                        kvorumctl member list
                                        kvorumctl member list -w table
                                        """),
                        MemberCommand::list,
                        text("consistency", "l", "l: linearizable; s: serializable, works without a leader")
                                .taking("l|s")),
                Subcommand.of(
                        Manual.of("add", "NAME", "Add a member").details("""
                                        Prints the environment variables with which the new member has to be started. A learner has
                                        no vote, so it does not affect the quorum while it catches up.
                                        """).examples("""
                                        kvorumctl member add n4 --peer-urls http://10.0.0.4:2380 --learner
                                        kvorumctl member add n5 --peer-urls http://10.0.0.5:2380
                                        """),
                        new MemberAdd(),
                        text("peer-urls", "", "peer URLs of the member").taking("URL,..."),
                        flag("learner", "add it as a non-voting learner")),
                Subcommand.of(
                        Manual.of("promote", MemberArgument.NAME, "Promote a learner to a voting member")
                                .examples("kvorumctl member promote m2"),
                        MemberCommand::promote),
                Subcommand.of(
                        Manual.of("update", MemberArgument.NAME, "Change the peer URLs of a member")
                                .examples("kvorumctl member update m2 --peer-urls http://10.0.0.9:2380"),
                        MemberCommand::update,
                        text("peer-urls", "", "peer URLs of the member").taking("URL,...")),
                Subcommand.of(
                        Manual.of("remove", MemberArgument.NAME, "Remove a member")
                                .examples("""
                                        kvorumctl member remove m2
                                        kvorumctl member remove 8e9e05c52164694d
                                        """),
                        MemberCommand::remove));
    }

    private static int list(Invocation call) {
        var request = MemberListRequest.newBuilder()
                .setLinearizable(!Consistency.serializable(call.values()))
                .build();
        call.show(new MemberListReply(call.ask(ApiMethod.MEMBER_LIST, MemberListResponse.parser(), request)));
        return 0;
    }

    private static int remove(Invocation call) {
        long id = MemberArgument.id(call);
        var request = MemberRemoveRequest.newBuilder().setID(id).build();
        var response = call.ask(ApiMethod.MEMBER_REMOVE, MemberRemoveResponse.parser(), request);
        call.show(new MembersReply(response, told(id, "removed from", response.getHeader())));
        return 0;
    }

    private static int promote(Invocation call) {
        long id = MemberArgument.id(call);
        var request = MemberPromoteRequest.newBuilder().setID(id).build();
        var response = call.ask(ApiMethod.MEMBER_PROMOTE, MemberPromoteResponse.parser(), request);
        call.show(new MembersReply(response, told(id, "promoted in", response.getHeader())));
        return 0;
    }

    private static int update(Invocation call) {
        var urls = peerUrls(call);
        long id = MemberArgument.id(call);
        var request =
                MemberUpdateRequest.newBuilder().setID(id).addAllPeerURLs(urls).build();
        var response = call.ask(ApiMethod.MEMBER_UPDATE, MemberUpdateResponse.parser(), request);
        call.show(new MembersReply(response, told(id, "updated in", response.getHeader())));
        return 0;
    }

    static List<String> peerUrls(Invocation call) {
        String urls = call.values().text("peer-urls");
        if (urls.isEmpty()) {
            throw CommandFailure.badArguments("--peer-urls is missing");
        }
        return List.of(urls.split(",", -1));
    }

    static String told(long id, String what, ResponseHeader header) {
        return "Member " + Hex.blank(id) + " " + what + " cluster " + Hex.blank(header.getClusterId());
    }
}
