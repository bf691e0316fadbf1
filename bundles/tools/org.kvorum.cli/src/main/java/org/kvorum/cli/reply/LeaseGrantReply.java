// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.reply;

import com.google.protobuf.Message;
import java.util.Map;
import org.kvorum.cli.text.GoJson;
import org.kvorum.cli.text.Hex;
import org.kvorum.proto.etcdserverpb.LeaseGrantResponse;
import org.kvorum.proto.etcdserverpb.LeaseKeepAliveResponse;
import org.kvorum.proto.etcdserverpb.ResponseHeader;

/**
 * A lease that was granted or renewed.
 *
 * @param header of the response
 * @param id its ID
 * @param ttl its TTL in seconds
 * @param done the words of the simple format: granted or renewed
 * @param more further JSON fields
 */
public record LeaseGrantReply(ResponseHeader header, long id, long ttl, String done, Map<String, Object> more)
        implements Reply {
    /** Returns the reply for a new lease. */
    public static LeaseGrantReply of(LeaseGrantResponse response) {
        return new LeaseGrantReply(
                response.getHeader(),
                response.getID(),
                response.getTTL(),
                "granted with TTL(" + response.getTTL() + "s)",
                Map.of("Error", response.getError()));
    }

    /** Returns the reply for a renewed lease. */
    public static LeaseGrantReply of(LeaseKeepAliveResponse response) {
        return new LeaseGrantReply(
                response.getHeader(),
                response.getID(),
                response.getTTL(),
                "keepalived with TTL(" + response.getTTL() + ")",
                Map.of());
    }

    @Override
    public void simple(SimplePrinter simple) {
        simple.line("lease " + Hex.wide(id) + " " + done);
    }

    @Override
    public void fields(Fields fields) {
        fields.header(header).lease("ID", id).plain("TTL", ttl);
    }

    @Override
    public Object json(boolean hex) {
        var json = GoJson.message(header).put("ID", id).put("TTL", ttl);
        more.forEach(json::put);
        return json;
    }

    /** Prints only the header, like etcdctl. */
    @Override
    public Message protobuf() {
        return header;
    }
}
