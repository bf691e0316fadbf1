// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.reply;

import com.google.protobuf.Message;
import java.util.List;
import org.kvorum.cli.text.Hex;
import org.kvorum.proto.etcdserverpb.Member;
import org.kvorum.proto.etcdserverpb.MemberAddResponse;
import org.kvorum.proto.etcdserverpb.ResponseHeader;
import org.kvorum.text.Json;

/**
 * The response to a change of the members.
 *
 * @param protobuf a message with the fields {@code header} and {@code members}
 * @param text the line of the simple format
 */
public record MembersReply(Message protobuf, String text) implements Reply {

    @Override
    public void simple(SimplePrinter simple) {
        simple.line(text);
    }

    @Override
    public Object json(boolean hex) {
        if (!hex) {
            return protobuf;
        }
        var type = protobuf.getDescriptorForType();
        var members = (List<?>) protobuf.getField(type.findFieldByName("members"));
        var json = new Json().put("header", hex((ResponseHeader) protobuf.getField(type.findFieldByName("header"))));
        if (protobuf instanceof MemberAddResponse added) {
            json.put("member", hex(added.getMember()));
        }
        return json.put(
                "members", members.stream().map(each -> hex((Member) each)).toList());
    }

    /** Returns a header with hexadecimal IDs. */
    private static Json hex(ResponseHeader header) {
        return new Json()
                .put("cluster_id", Hex.id(header.getClusterId()))
                .put("member_id", Hex.id(header.getMemberId()))
                .putNonEmpty("revision", header.getRevision())
                .putNonEmpty("raft_term", header.getRaftTerm());
    }

    /** Returns a member with a hexadecimal ID. */
    private static Json hex(Member member) {
        return new Json()
                .put("ID", Hex.id(member.getID()))
                .putNonEmpty("name", member.getName())
                .putNonEmpty("peerURLs", member.getPeerURLsList())
                .putNonEmpty("clientURLs", member.getClientURLsList())
                .putNonEmpty("isLearner", member.getIsLearner());
    }
}
