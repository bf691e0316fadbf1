// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.reply;

import org.kvorum.proto.etcdserverpb.DeleteRangeResponse;

public record DelReply(DeleteRangeResponse protobuf) implements Reply {
    @Override
    public void simple(SimplePrinter simple) {
        simple.line(Long.toString(protobuf.getDeleted())).pairs(protobuf.getPrevKvsList());
    }

    @Override
    public void fields(Fields fields) {
        fields.header(protobuf.getHeader()).plain("Deleted", protobuf.getDeleted());
        protobuf.getPrevKvsList().forEach(pair -> fields.pair("Prev", pair));
    }
}
