// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.member;

import java.util.List;
import java.util.stream.Collectors;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.flags.Ids;
import org.kvorum.cli.text.GoQuote;
import org.kvorum.cli.text.Hex;
import org.kvorum.proto.etcdserverpb.Member;
import org.kvorum.proto.etcdserverpb.MemberListRequest;
import org.kvorum.proto.etcdserverpb.MemberListResponse;

/** The argument that selects a member: its name, or its ID in hexadecimal. */
final class MemberArgument {
    /** The argument in the help. */
    static final String NAME = "NAME|ID";

    private MemberArgument() {}

    /** Returns the ID of the selected member. Always reads the member list, because a name can look like an ID. */
    static long id(Invocation call) {
        String text = call.only(NAME);
        var list = call.ask(ApiMethod.MEMBER_LIST, MemberListResponse.parser(), MemberListRequest.getDefaultInstance());
        return id(text, list.getMembersList());
    }

    /** An ID that is not in the list is returned too, so that the error is the server's, as with etcdctl. */
    static long id(String text, List<Member> members) {
        var id = Ids.member(text);
        // a member that has not started has no name
        var matches = members.stream()
                .filter(member -> (!text.isEmpty() && member.getName().equals(text))
                        || (id.isPresent() && member.getID() == id.getAsLong()))
                .toList();
        if (matches.size() > 1) {
            var choices = matches.stream()
                    .map(member ->
                            unambiguous(member, members) + " for " + GoQuote.quote(member.getName()) + at(member))
                    .toList();
            throw CommandFailure.badArguments(
                    GoQuote.quote(text) + " matches several members; use the ID " + String.join(" or ", choices));
        }
        if (matches.size() == 1) {
            return matches.get(0).getID();
        }
        var names = members.stream()
                .map(Member::getName)
                .filter(name -> !name.isEmpty())
                .sorted()
                .toList();
        var unstarted = members.stream()
                .filter(member -> member.getName().isEmpty())
                .map(member -> "; " + unambiguous(member, members) + at(member) + " has no name until it has started")
                .collect(Collectors.joining());
        return id.orElseThrow(() -> CommandFailure.badArguments(
                Ids.memberRefusal(text) + " or the name of a member (" + String.join(", ", names) + ")" + unstarted));
    }

    private static String at(Member member) {
        return " at " + String.join(",", member.getPeerURLsList());
    }

    /** Returns the ID, with leading zeros if it would be the name of a member. */
    private static String unambiguous(Member member, List<Member> members) {
        var names = members.stream().map(Member::getName).toList();
        var id = Hex.id(member.getID());
        while (names.contains(id)) {
            id = "0" + id;
        }
        return id;
    }
}
