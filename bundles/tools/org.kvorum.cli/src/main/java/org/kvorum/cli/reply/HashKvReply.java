// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.reply;

import java.util.List;
import java.util.Map;
import org.kvorum.cli.text.GoJson;
import org.kvorum.cli.text.Table;
import org.kvorum.proto.etcdserverpb.HashKVResponse;

public record HashKvReply(List<Map.Entry<String, HashKVResponse>> all) implements Reply {
    public HashKvReply {
        all = List.copyOf(all);
    }

    @Override
    public void fields(Fields fields) {
        all.forEach(entry -> fields(fields, entry.getKey(), entry.getValue()));
    }

    private static void fields(Fields fields, String endpoint, HashKVResponse hash) {
        fields.header(hash.getHeader())
                .quoted("Endpoint", endpoint)
                .plain("Hash", Integer.toUnsignedString(hash.getHash()))
                .plain("HashRevision", hash.getHashRevision())
                .blank();
    }

    @Override
    public Table table() {
        return new Table(
                List.of("endpoint", "hash", "hash_revision"),
                all.stream()
                        .map(entry -> List.of(
                                entry.getKey(),
                                Integer.toUnsignedString(entry.getValue().getHash()),
                                Long.toString(entry.getValue().getHashRevision())))
                        .toList());
    }

    @Override
    public Object json(boolean hex) {
        return GoJson.ofEndpoints("HashKV", all);
    }
}
