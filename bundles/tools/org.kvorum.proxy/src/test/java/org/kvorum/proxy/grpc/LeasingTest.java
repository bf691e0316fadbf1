// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.proxy.grpc.ProxyFixture.bytes;
import static org.kvorum.proxy.grpc.ProxyFixture.get;
import static org.kvorum.proxy.grpc.ProxyFixture.metric;
import static org.kvorum.proxy.grpc.ProxyFixture.put;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.proto.etcdserverpb.Compare;
import org.kvorum.proto.etcdserverpb.DeleteRangeRequest;
import org.kvorum.proto.etcdserverpb.KVGrpc;
import org.kvorum.proto.etcdserverpb.LeaseGrantRequest;
import org.kvorum.proto.etcdserverpb.LeaseGrpc;
import org.kvorum.proto.etcdserverpb.LeaseRevokeRequest;
import org.kvorum.proto.etcdserverpb.PutRequest;
import org.kvorum.proto.etcdserverpb.RequestOp;
import org.kvorum.proto.etcdserverpb.TxnRequest;

@Timeout(180)
@Tag("full")
final class LeasingTest {
    private static final String LEASING = "--experimental-leasing-prefix=leases/";
    private static final String RANGES = "etcd_mvcc_range_total";

    @TempDir
    private Path directory;

    /** Reads until the proxy owns the key, which it can only do when it has a lease. */
    private static void warm(ManagedChannel client, int port, String key) throws Exception {
        double before;
        do {
            get(client, key, false);
            before = metric(port, "/metrics", RANGES);
            get(client, key, false);
        } while (metric(port, "/metrics", RANGES) != before);
    }

    @Test
    void readsAreAnsweredFromMemoryUntilAnotherProxyWrites() throws Exception {
        try (var cluster = new ProxyFixture(directory, 1)) {
            var one = cluster.client(cluster.proxy(LEASING));
            var two = cluster.client(cluster.proxy(LEASING));
            int port = cluster.members.get(0).clientEndpoint().getPort();
            put(one, "a", "0");
            warm(one, port, "a");
            for (int i = 1; i < 50; i++) {
                var value = String.valueOf(i);
                switch (i % 4) {
                    case 0 -> put(one, "a", value);
                    case 1 -> put(two, "a", value);
                    case 2 -> assertThat(incremented(two, "a", value)).isTrue();
                    default -> {
                        KVGrpc.newBlockingStub(two)
                                .deleteRange(DeleteRangeRequest.newBuilder()
                                        .setKey(bytes("a"))
                                        .setRangeEnd(bytes("b"))
                                        .build());
                        value = "";
                    }
                }
                assertThat(get(one, "a", false)).isEqualTo(value);
                assertThat(get(two, "a", false)).isEqualTo(value);
                assertThat(get(one, "a", false)).isEqualTo(value);
            }
        }
    }

    @Test
    void aKeyWithALeaseIsNotKept() throws Exception {
        try (var cluster = new ProxyFixture(directory, 1)) {
            var client = cluster.client(cluster.proxy(LEASING));
            put(client, "a", "0");
            warm(client, cluster.members.get(0).clientEndpoint().getPort(), "a");
            var leases = LeaseGrpc.newBlockingStub(client);
            long lease = leases.leaseGrant(
                            LeaseGrantRequest.newBuilder().setTTL(60).build())
                    .getID();
            KVGrpc.newBlockingStub(client)
                    .put(PutRequest.newBuilder()
                            .setKey(bytes("b"))
                            .setValue(bytes("leased"))
                            .setLease(lease)
                            .build());
            assertThat(get(client, "b", false)).isEqualTo("leased");
            assertThat(get(client, "b", false)).isEqualTo("leased");
            leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());
            assertThat(get(client, "b", false)).isEmpty();
        }
    }

    private static boolean incremented(ManagedChannel client, String key, String value) {
        return KVGrpc.newBlockingStub(client)
                .txn(TxnRequest.newBuilder()
                        .addCompare(Compare.newBuilder()
                                .setKey(bytes(key))
                                .setTarget(Compare.CompareTarget.VERSION)
                                .setResult(Compare.CompareResult.GREATER)
                                .setVersion(0))
                        .addSuccess(RequestOp.newBuilder()
                                .setRequestPut(PutRequest.newBuilder()
                                        .setKey(bytes(key))
                                        .setValue(bytes(value))))
                        .build())
                .getSucceeded();
    }

    /** Each client reads at least the newest value that was written completely before its read. */
    @Test
    void concurrentReadsAreNeverOld() throws Exception {
        try (var cluster = new ProxyFixture(directory, 1)) {
            var clients = List.of(cluster.client(cluster.proxy(LEASING)), cluster.client(cluster.proxy(LEASING)));
            put(clients.get(0), "a", "0");
            warm(clients.get(0), cluster.members.get(0).clientEndpoint().getPort(), "a");
            var written = new AtomicLong();
            var writer = CompletableFuture.runAsync(() -> {
                for (long i = 1; i <= 400; i++) {
                    put(clients.get((int) (i / 7 % 2)), "a", String.valueOf(i));
                    written.set(i);
                }
            });
            var readers = clients.stream()
                    .map(client -> CompletableFuture.runAsync(() -> {
                        while (!writer.isDone()) {
                            long known = written.get();
                            assertThat(Long.parseLong(get(client, "a", false))).isGreaterThanOrEqualTo(known);
                        }
                    }))
                    .toArray(CompletableFuture<?>[]::new);
            writer.join();
            CompletableFuture.allOf(readers).join();
            assertThat(ByteString.copyFromUtf8(get(clients.get(1), "a", false))).isEqualTo(bytes("400"));
        }
    }
}
