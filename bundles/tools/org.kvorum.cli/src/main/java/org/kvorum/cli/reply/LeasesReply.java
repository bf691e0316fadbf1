// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.reply;

import com.google.protobuf.Message;
import java.util.Map;
import org.kvorum.cli.text.GoJson;
import org.kvorum.cli.text.Hex;
import org.kvorum.proto.etcdserverpb.LeaseLeasesResponse;

public record LeasesReply(LeaseLeasesResponse response) implements Reply {
    @Override
    public void simple(SimplePrinter simple) {
        simple.line("found " + response.getLeasesCount() + " leases");
        response.getLeasesList().forEach(lease -> simple.line(Hex.wide(lease.getID())));
    }

    @Override
    public void fields(Fields fields) {
        fields.header(response.getHeader());
        response.getLeasesList().forEach(lease -> fields.lease("ID", lease.getID()));
    }

    @Override
    public Object json(boolean hex) {
        var leases = response.getLeasesList().stream().map(lease -> Map.of("id", lease.getID()));
        return GoJson.message(response.getHeader()).put("leases", leases.toList());
    }

    /** Prints only the header, like etcdctl. */
    @Override
    public Message protobuf() {
        return response.getHeader();
    }
}
