// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.reply;

import java.util.List;
import org.kvorum.cli.text.Hex;
import org.kvorum.cli.text.Table;
import org.kvorum.proto.etcdserverpb.Member;
import org.kvorum.proto.etcdserverpb.MemberListResponse;

public record MemberListReply(MemberListResponse protobuf) implements Reply {
    private static final List<String> HEAD =
            List.of("ID", "Status", "Name", "Peer Addrs", "Client Addrs", "Is Learner");

    @Override
    public void fields(Fields fields) {
        fields.header(protobuf.getHeader());
        for (Member member : protobuf.getMembersList()) {
            fields.id("ID", member.getID()).quoted("Name", member.getName());
            member.getPeerURLsList().forEach(url -> fields.quoted("PeerURL", url));
            member.getClientURLsList().forEach(url -> fields.quoted("ClientURL", url));
            fields.plain("IsLearner", member.getIsLearner()).blank();
        }
    }

    @Override
    public Table table() {
        return new Table(
                HEAD,
                protobuf.getMembersList().stream().map(MemberListReply::row).toList());
    }

    private static List<String> row(Member member) {
        return List.of(
                Hex.id(member.getID()),
                member.getName().isEmpty() ? "unstarted" : "started",
                member.getName(),
                String.join(",", member.getPeerURLsList()),
                String.join(",", member.getClientURLsList()),
                Boolean.toString(member.getIsLearner()));
    }

    @Override
    public Object json(boolean hex) {
        return new MembersReply(protobuf, "").json(hex);
    }
}
