// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.env.MemoryBudget;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.lease.Lessor;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.DeleteRangeRequest;
import org.kvorum.command.LeaseGrantRequest;
import org.kvorum.command.PutRequest;
import org.kvorum.command.RequestOp;
import org.kvorum.command.TxnRequest;
import org.kvorum.server.LocalCluster;

/** A member accepts no keys that it cannot delete again, and no deletion that its heap cannot hold. */
final class DeletionsTest {
    @TempDir
    private Path directory;

    @Test
    void aRangeThatIsTooLargeIsRefusedAndItsPartsAreNot() throws Exception {
        try (var cluster = new LocalCluster(directory)) {
            var member = cluster.found("m").member("m");
            for (int i = 0; i < 100; i++) {
                LocalCluster.put(member, "k" + i / 10 + i % 10, "");
            }
            // It has room for about 60 deletions.
            var memory = new MemoryBudget(100_000);
            var deletions = new Deletions();
            var never = new CompletableFuture<String>();

            assertThatThrownBy(() -> deletions.propose(
                            delete("k0", "l"), ((KeyRequests) member.keys()).store(), memory, () -> never))
                    .hasMessageStartingWith("etcdserver: the deletion needs too much memory: the range has 100 keys");
            var first =
                    deletions.propose(delete("k0", "k4"), ((KeyRequests) member.keys()).store(), memory, () -> never);
            assertThatThrownBy(() -> deletions.propose(
                            delete("k4", "k8"), ((KeyRequests) member.keys()).store(), memory, () -> never))
                    .hasMessage(ErrorCode.TOO_MANY_REQUESTS.text());
            never.complete("done");
            assertThat(first).isCompleted();
            assertThat(deletions.propose(
                            delete("k4", "k8"), ((KeyRequests) member.keys()).store(), memory, () -> never))
                    .isCompleted();
        }
    }

    @Test
    void longKeysAndKeysOfLeasesCountWithTheirDeletion() throws Exception {
        try (var cluster = new LocalCluster(directory)) {
            var member = cluster.found("m").member("m");
            LocalCluster.get(member.propose(new LeaseGrantRequest(600, 1), Caller.process()));
            LocalCluster.get(member.propose(
                    new PutRequest(Bytes.wrap(new byte[100_000]), Bytes.EMPTY, 1, false, false, false),
                    Caller.process()));

            assertThat(((KeyRequests) member.keys()).store().indexBytes()).isBetween(399_000L, 401_000L);
            assertThat(((Lessor) member.leases().lessor()).heapBytes()).isGreaterThan(KvStore.DELETION_BYTES);
        }
    }

    @Test
    void aTransactionCannotCopyMoreValuesThanTheHeapHolds() throws Exception {
        try (var cluster = new LocalCluster(directory)) {
            var member = cluster.found("m").member("m");
            var store = ((KeyRequests) member.keys()).store();
            var memory = new MemoryBudget(100_000);
            var done = CompletableFuture.completedFuture("done");
            var nested = new TxnRequest(List.of(), List.of(), List.of());
            for (int i = 0; i < 2; i++) {
                assertThat(new Deletions().propose(nested, store, memory, () -> done))
                        .isCompleted();
                LocalCluster.put(member, "k" + i, "v".repeat(10_000));
                var copy = new PutRequest(Bytes.utf8("k" + i), Bytes.EMPTY, 0, false, true, false);
                nested = new TxnRequest(
                        List.of(), List.of(), List.of(new RequestOp.Put(copy), new RequestOp.Txn(nested)));
            }
            var both = nested;
            assertThatThrownBy(() -> new Deletions().propose(both, store, memory, () -> done))
                    .hasMessageContaining("ignore_value");
        }
    }

    private static DeleteRangeRequest delete(String key, String end) {
        return new DeleteRangeRequest(Bytes.utf8(key), Bytes.utf8(end), false);
    }
}
