// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.reply;

import org.kvorum.proto.etcdserverpb.RangeResponse;

public record GetReply(RangeResponse protobuf) implements Reply {
    @Override
    public void simple(SimplePrinter simple) {
        simple.pairs(protobuf.getKvsList());
    }

    @Override
    public void fields(Fields fields) {
        fields.header(protobuf.getHeader());
        protobuf.getKvsList().forEach(pair -> fields.pair("", pair));
        fields.plain("More", protobuf.getMore()).plain("Count", protobuf.getCount());
    }
}
