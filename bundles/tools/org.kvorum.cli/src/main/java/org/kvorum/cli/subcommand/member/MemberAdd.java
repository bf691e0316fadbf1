// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.member;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.command.CommandHandler;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.reply.MembersReply;
import org.kvorum.cli.reply.OutputFormat;
import org.kvorum.cli.text.GoQuote;
import org.kvorum.proto.etcdserverpb.MemberAddRequest;
import org.kvorum.proto.etcdserverpb.MemberAddResponse;

final class MemberAdd implements CommandHandler {
    @Override
    public int run(Invocation call) {
        String name = name(call.arguments());
        List<String> urls = MemberCommand.peerUrls(call);
        boolean learner = call.values().is("learner");
        MemberAddResponse response = call.ask(
                ApiMethod.MEMBER_ADD,
                MemberAddResponse.parser(),
                MemberAddRequest.newBuilder()
                        .addAllPeerURLs(urls)
                        .setIsLearner(learner)
                        .build());
        call.show(new MembersReply(
                response,
                MemberCommand.told(
                        response.getMember().getID(),
                        response.getMember().getIsLearner() ? "added as learner to" : "added to",
                        response.getHeader())));
        if (call.format() == OutputFormat.SIMPLE) {
            variables(call, name, response);
        }
        return 0;
    }

    private static String name(List<String> arguments) {
        if (arguments.isEmpty()) {
            throw CommandFailure.badArguments("NAME is missing");
        }
        if (arguments.size() > 1) {
            throw CommandFailure.badArguments("only one argument is allowed, NAME"
                    + arguments.stream()
                            .filter(word -> word.toLowerCase(Locale.ROOT).startsWith("http"))
                            .map(word -> "; did you mean --peer-urls " + word + "?")
                            .collect(Collectors.joining()));
        }
        return arguments.get(0);
    }

    /** Prints the environment variables with which to start the new member. */
    private static void variables(Invocation call, String name, MemberAddResponse response) {
        String cluster = response.getMembersList().stream()
                .flatMap(member -> member.getPeerURLsList().stream()
                        .map(url ->
                                (member.getID() == response.getMember().getID() ? name : member.getName()) + "=" + url))
                .collect(Collectors.joining(","));
        call.output()
                .line("")
                .line("ETCD_NAME=" + GoQuote.quote(name))
                .line("ETCD_INITIAL_CLUSTER=" + GoQuote.quote(cluster))
                .line("ETCD_INITIAL_ADVERTISE_PEER_URLS="
                        + GoQuote.quote(call.values().text("peer-urls")))
                .print("ETCD_INITIAL_CLUSTER_STATE=\"existing\"");
    }
}
