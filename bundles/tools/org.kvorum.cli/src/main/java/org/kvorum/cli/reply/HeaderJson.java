// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.reply;

import java.util.LinkedHashMap;
import java.util.Map;
import org.kvorum.cli.text.Hex;
import org.kvorum.proto.etcdserverpb.Member;
import org.kvorum.proto.etcdserverpb.ResponseHeader;
import org.kvorum.text.Json;

/** The JSON of headers and members, as parts of responses. */
final class HeaderJson {
    private HeaderJson() {}

    /** Returns a modifiable map with the fields of a header. */
    static Map<String, Object> inline(ResponseHeader header) {
        Map<String, Object> json = new LinkedHashMap<>();
        unsigned(json, "cluster_id", header.getClusterId());
        unsigned(json, "member_id", header.getMemberId());
        unsigned(json, "revision", header.getRevision());
        unsigned(json, "raft_term", header.getRaftTerm());
        return json;
    }

    /** Returns a header with hexadecimal IDs. */
    static Json hex(ResponseHeader header) {
        return new Json()
                .put("cluster_id", Hex.id(header.getClusterId()))
                .put("member_id", Hex.id(header.getMemberId()))
                .putNonEmpty("revision", header.getRevision())
                .putNonEmpty("raft_term", header.getRaftTerm());
    }

    /** Returns a member with a hexadecimal ID. */
    static Json hex(Member member) {
        return new Json()
                .put("ID", Hex.id(member.getID()))
                .putNonEmpty("name", member.getName())
                .putNonEmpty("peerURLs", member.getPeerURLsList())
                .putNonEmpty("clientURLs", member.getClientURLsList())
                .putNonEmpty("isLearner", member.getIsLearner());
    }

    private static void unsigned(Map<String, Object> json, String name, long value) {
        if (value != 0) {
            json.put(name, Json.unsigned(value));
        }
    }
}
