// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.member.RequestException;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.Command;
import org.kvorum.command.OtherCommand;
import org.kvorum.command.PutRequest;
import org.kvorum.command.RequestOp;
import org.kvorum.command.TxnRequest;
import org.kvorum.raft.Entry;
import org.kvorum.server.LocalCluster;

/** Nothing enters the log that a member, of Kvorum or of etcd, could not apply. */
final class LogEntranceTest {
    @Test
    void refusesCommandsThatNoServiceHasChecked(@TempDir Path directory) throws Exception {
        var keyless = new PutRequest(Bytes.EMPTY, Bytes.EMPTY, 0, false, false, false);
        var deep = txn(new RequestOp.Put(new PutRequest(Bytes.utf8("k"), Bytes.EMPTY, 0, false, false, false)));
        for (int i = 0; i < 513; i++) {
            deep = txn(new RequestOp.Txn(deep));
        }
        var refusals = List.<Map.Entry<Command, ErrorCode>>of(
                Map.entry(keyless, ErrorCode.EMPTY_KEY),
                Map.entry(txn(new RequestOp.Put(keyless)), ErrorCode.EMPTY_KEY),
                Map.entry(txn(new RequestOp.Unset()), ErrorCode.KEY_NOT_FOUND),
                Map.entry(deep, ErrorCode.TOO_MANY_OPS),
                Map.entry(new OtherCommand(0), ErrorCode.UNKNOWN_METHOD));
        try (var cluster = new LocalCluster(directory).found("a")) {
            for (var refusal : refusals) {
                var failure = cluster.leader()
                        .propose(refusal.getKey(), Caller.process())
                        .handle((result, thrown) -> thrown)
                        .get();

                assertThat(failure)
                        .isInstanceOfSatisfying(
                                RequestException.class,
                                refused -> assertThat(refused.error()).isEqualTo(refusal.getValue()));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "a put, 080122030a016b, true",
        "a put with an unknown field, 080122050a016b7801, true",
        "a number of more than 64 bits, 0801220e0a016b78ffffffffffffffffff7f, false",
        "a role whose name is not UTF-8, 0801824b030a01ff, false",
        "no request, 0801, false"
    })
    void acceptsOnlyReadableProposalsOfPeers(String what, String hex, boolean readable) {
        var entry = Entry.normal(0, 0, Bytes.wrap(HexFormat.of().parseHex(hex)));

        assertThat(RaftPeerHandler.isReadable(entry, 2)).as(what).isEqualTo(readable);
    }

    private static TxnRequest txn(RequestOp op) {
        return new TxnRequest(List.of(), List.of(op), List.of());
    }
}
