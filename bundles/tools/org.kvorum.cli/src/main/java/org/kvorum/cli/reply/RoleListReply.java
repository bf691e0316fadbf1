// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.reply;

import org.kvorum.cli.text.GoQuote;
import org.kvorum.proto.etcdserverpb.AuthRoleListResponse;

public record RoleListReply(AuthRoleListResponse protobuf) implements Reply {
    @Override
    public void simple(SimplePrinter simple) {
        protobuf.getRolesList().forEach(simple::line);
    }

    @Override
    public void fields(Fields fields) {
        fields.header(protobuf.getHeader());
        fields.output().text("\"Roles\" :");
        protobuf.getRolesList().forEach(role -> fields.output().text(" " + GoQuote.quote(role)));
        fields.blank();
    }
}
