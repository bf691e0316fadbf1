// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.reply;

import org.kvorum.proto.etcdserverpb.ResponseOp;
import org.kvorum.proto.etcdserverpb.TxnResponse;

public record TxnReply(TxnResponse protobuf) implements Reply {
    @Override
    public void simple(SimplePrinter simple) {
        simple.line(protobuf.getSucceeded() ? "SUCCESS" : "FAILURE");
        for (ResponseOp op : protobuf.getResponsesList()) {
            simple.line("");
            reply(op).simple(simple);
        }
    }

    @Override
    public void fields(Fields fields) {
        fields.header(protobuf.getHeader()).plain("Succeeded", protobuf.getSucceeded());
        protobuf.getResponsesList().forEach(op -> reply(op).fields(fields));
    }

    private static Reply reply(ResponseOp op) {
        return switch (op.getResponseCase()) {
            case RESPONSE_RANGE -> new GetReply(op.getResponseRange());
            case RESPONSE_PUT -> new PutReply(op.getResponsePut());
            case RESPONSE_DELETE_RANGE -> new DelReply(op.getResponseDeleteRange());
            case RESPONSE_TXN -> new TxnReply(op.getResponseTxn());
            case RESPONSE_NOT_SET -> throw new IllegalArgumentException("an operation has no response");
        };
    }
}
