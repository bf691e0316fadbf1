// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.reply;

import com.google.protobuf.Message;
import java.util.List;
import java.util.Optional;
import org.kvorum.proto.etcdserverpb.Member;
import org.kvorum.proto.etcdserverpb.ResponseHeader;
import org.kvorum.text.Json;

/**
 * The response to a change of the members.
 *
 * @param protobuf the message
 * @param header of the message
 * @param added the new member, if there is one
 * @param members all members after the change
 * @param text the line of the simple format
 */
public record MembersReply(
        Message protobuf, ResponseHeader header, Optional<Member> added, List<Member> members, String text)
        implements Reply {
    public MembersReply {
        members = List.copyOf(members);
    }

    /** Returns the reply to a request that adds no member. */
    public static MembersReply of(Message protobuf, ResponseHeader header, List<Member> members, String text) {
        return new MembersReply(protobuf, header, Optional.empty(), members, text);
    }

    @Override
    public void simple(SimplePrinter simple) {
        simple.line(text);
    }

    @Override
    public Object json(boolean hex) {
        if (!hex) {
            return protobuf;
        }
        return new Json()
                .put("header", HeaderJson.hex(header))
                .put("member", added.map(HeaderJson::hex))
                .put("members", members.stream().map(HeaderJson::hex).toList());
    }
}
