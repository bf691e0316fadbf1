// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.reply;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import org.kvorum.cli.text.GoJson;
import org.kvorum.cli.text.Hex;
import org.kvorum.proto.etcdserverpb.LeaseTimeToLiveResponse;

/**
 * The remaining time of a lease.
 *
 * @param response the message
 * @param keys whether the attached keys were requested
 */
public record TimeToLiveReply(LeaseTimeToLiveResponse response, boolean keys) implements Reply {
    @Override
    public void simple(SimplePrinter simple) {
        String lease = "lease " + Hex.wide(response.getID());
        if (response.getGrantedTTL() == 0 && response.getTTL() == -1) {
            simple.line(lease + " already expired");
            return;
        }
        simple.output()
                .text(lease + " granted with TTL(" + response.getGrantedTTL() + "s), remaining(" + response.getTTL()
                        + "s)");
        if (keys) {
            attached(simple);
        }
        simple.line("");
    }

    private void attached(SimplePrinter simple) {
        simple.output().text(", attached keys([");
        String blank = "";
        for (ByteString key : response.getKeysList()) {
            simple.output().text(blank).bytes(key);
            blank = " ";
        }
        simple.output().text("])");
    }

    @Override
    public void fields(Fields fields) {
        fields.header(response.getHeader())
                .lease("ID", response.getID())
                .plain("TTL", response.getTTL())
                .plain("GrantedTTL", response.getGrantedTTL());
        response.getKeysList().forEach(key -> fields.quoted("Key", key));
    }

    @Override
    public Object json(boolean hex) {
        return GoJson.message(response.getHeader())
                .put("id", response.getID())
                .put("ttl", response.getTTL())
                .put("granted-ttl", response.getGrantedTTL())
                .put("keys", response.getKeysCount() == 0 ? null : GoJson.convert(response.getKeysList()));
    }

    /** Prints only the header, like etcdctl. */
    @Override
    public Message protobuf() {
        return response.getHeader();
    }
}
