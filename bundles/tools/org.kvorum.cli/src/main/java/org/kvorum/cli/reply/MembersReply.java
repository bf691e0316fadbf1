// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.reply;

import com.google.protobuf.Message;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.kvorum.proto.etcdserverpb.Member;
import org.kvorum.proto.etcdserverpb.ResponseHeader;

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

    @Override
    public void simple(SimplePrinter simple) {
        simple.line(text);
    }

    @Override
    public Object json(boolean hex) {
        if (!hex) {
            return protobuf;
        }
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("header", HeaderJson.hex(header));
        added.ifPresent(member -> json.put("member", HeaderJson.hex(member)));
        json.put("members", members.stream().map(HeaderJson::hex).toList());
        return json;
    }
}
