// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.env.MemoryBudget;
import org.kvorum.api.kv.WriteResult;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.Compare;
import org.kvorum.command.PutRequest;
import org.kvorum.command.RequestOp;
import org.kvorum.command.TxnRequest;
import org.kvorum.server.LocalCluster;

@Tag("full")
final class ValueCopiesTest {
    @TempDir
    private Path directory;

    @Test
    void valuesThatGrowAfterTheCheckAreNotCopied() throws Exception {
        try (var cluster = new LocalCluster(directory)) {
            var member = cluster.found("m").member("m");
            var store = ((KeyRequests) member.keys()).store();
            var copies = new ValueCopies(() -> CompletableFuture.completedFuture(null));
            var nested = new RequestOp.Txn(new TxnRequest(List.of(), List.of(copy("nested")), List.of()));
            for (boolean succeeds : List.of(true, false)) {
                var branch = List.of(copy("flat"), nested);
                var txn = new TxnRequest(
                        List.of(Compare.number(Bytes.utf8("absent"), Compare.MOD, Compare.EQUAL, succeeds ? 0 : 1)),
                        succeeds ? branch : List.of(),
                        succeeds ? List.of() : branch);
                for (long heap : List.of(100_000L, 10_000_000L)) {
                    for (var grown : List.of("flat", "nested", "other")) {
                        LocalCluster.put(member, "flat", "v");
                        LocalCluster.put(member, "nested", "v");
                        var delay = new CompletableFuture<Void>();
                        var response = copies.propose(
                                txn,
                                store,
                                new MemoryBudget(heap),
                                100_000,
                                entry -> delay.thenCompose(unused -> member.propose(entry, Caller.process())));
                        LocalCluster.put(member, grown, "v".repeat(100_000));
                        long revision = store.revision();
                        delay.complete(null);
                        if (heap == 100_000 && !grown.equals("other")) {
                            assertThatThrownBy(response::join).hasRootCauseMessage(ErrorCode.TOO_MANY_REQUESTS.text());
                            assertThat(store.revision()).isEqualTo(revision);
                        } else {
                            long next = revision + 1;
                            var put = new WriteResult.Put(next, List.of());
                            var result = new WriteResult.Txn(
                                    next, succeeds, List.of(put, new WriteResult.Txn(next, true, List.of(put))));
                            assertThat(response.join()).isEqualTo(new ApplyResult.Kv(result, next));
                        }
                    }
                }
            }
        }
    }

    private static RequestOp copy(String key) {
        return new RequestOp.Put(new PutRequest(Bytes.utf8(key), Bytes.EMPTY, 0, false, true, false));
    }

    @Test
    void aTransactionCannotCopyMoreValuesThanTheHeapHolds() throws Exception {
        try (var cluster = new LocalCluster(directory)) {
            var member = cluster.found("m").member("m");
            var store = ((KeyRequests) member.keys()).store();
            var memory = new MemoryBudget(100_000);
            var done = CompletableFuture.<ApplyResult>completedFuture(new ApplyResult.Done(1));
            var nested = new TxnRequest(List.of(), List.of(), List.of());
            for (int i = 0; i < 2; i++) {
                assertThat(new ValueCopies(() -> done).propose(nested, store, memory, 0, entry -> done))
                        .isCompleted();
                LocalCluster.put(member, "k" + i, "v".repeat(10_000));

                nested = new TxnRequest(List.of(), List.of(), List.of(copy("k" + i), new RequestOp.Txn(nested)));
            }
            var one = ((RequestOp.Txn) nested.failure().get(1)).request();
            var copies = new ValueCopies(() -> done);
            var pending = new CompletableFuture<ApplyResult>();
            var first = copies.propose(one, store, memory, 0, entry -> pending);
            assertThatThrownBy(copies.propose(one, store, memory, 0, entry -> done)::join)
                    .hasRootCauseMessage(ErrorCode.TOO_MANY_REQUESTS.text());
            pending.complete(done.join());
            assertThat(first).isCompleted();
            assertThat(copies.propose(one, store, memory, 0, entry -> done)).isCompleted();
            assertThatThrownBy(copies.propose(nested, store, memory, 0, entry -> done)::join)
                    .hasMessageContaining("ignore_value");

            var caughtUp = new CompletableFuture<Void>();
            var atStaleMember = new ValueCopies(() -> caughtUp).propose(one, store, memory, 0, entry -> done);
            LocalCluster.put(member, "k0", "v".repeat(20_000));
            caughtUp.complete(null);
            assertThatThrownBy(atStaleMember::join).hasMessageContaining("ignore_value");
        }
    }
}
