// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.env.MemoryBudget;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.PutRequest;
import org.kvorum.command.RequestOp;
import org.kvorum.command.TxnRequest;
import org.kvorum.server.LocalCluster;

final class ValueCopiesTest {
    @TempDir
    private Path directory;

    @Test
    void aTransactionCannotCopyMoreValuesThanTheHeapHolds() throws Exception {
        try (var cluster = new LocalCluster(directory)) {
            var member = cluster.found("m").member("m");
            var store = ((KeyRequests) member.keys()).store();
            var memory = new MemoryBudget(100_000);
            var done = CompletableFuture.completedFuture("done");
            var nested = new TxnRequest(List.of(), List.of(), List.of());
            for (int i = 0; i < 2; i++) {
                assertThat(new ValueCopies(() -> done).propose(nested, store, memory, () -> done))
                        .isCompleted();
                LocalCluster.put(member, "k" + i, "v".repeat(10_000));
                var copy = new PutRequest(Bytes.utf8("k" + i), Bytes.EMPTY, 0, false, true, false);
                nested = new TxnRequest(
                        List.of(), List.of(), List.of(new RequestOp.Put(copy), new RequestOp.Txn(nested)));
            }
            var one = ((RequestOp.Txn) nested.failure().get(1)).request();
            var copies = new ValueCopies(() -> done);
            var pending = new CompletableFuture<String>();
            var first = copies.propose(one, store, memory, () -> pending);
            assertThatThrownBy(copies.propose(one, store, memory, () -> done)::join)
                    .hasRootCauseMessage(ErrorCode.TOO_MANY_REQUESTS.text());
            pending.complete("done");
            assertThat(first).isCompleted();
            assertThat(copies.propose(one, store, memory, () -> done)).isCompleted();
            assertThatThrownBy(copies.propose(nested, store, memory, () -> done)::join)
                    .hasMessageContaining("ignore_value");

            var caughtUp = new CompletableFuture<Void>();
            var atStaleMember = new ValueCopies(() -> caughtUp).propose(one, store, memory, () -> done);
            LocalCluster.put(member, "k0", "v".repeat(20_000));
            caughtUp.complete(null);
            assertThatThrownBy(atStaleMember::join).hasMessageContaining("ignore_value");
        }
    }
}
