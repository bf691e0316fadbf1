// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.reply;

import org.kvorum.proto.etcdserverpb.PutResponse;

public record PutReply(PutResponse protobuf) implements Reply {
    @Override
    public void simple(SimplePrinter simple) {
        simple.line("OK");
        if (protobuf.hasPrevKv()) {
            simple.pair(protobuf.getPrevKv());
        }
    }

    @Override
    public void fields(Fields fields) {
        fields.header(protobuf.getHeader());
        if (protobuf.hasPrevKv()) {
            fields.pair("Prev", protobuf.getPrevKv());
        }
    }
}
