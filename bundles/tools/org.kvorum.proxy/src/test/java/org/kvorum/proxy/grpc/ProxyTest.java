// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.kvorum.proxy.grpc.ProxyFixture.bytes;
import static org.kvorum.proxy.grpc.ProxyFixture.get;
import static org.kvorum.proxy.grpc.ProxyFixture.metric;
import static org.kvorum.proxy.grpc.ProxyFixture.page;
import static org.kvorum.proxy.grpc.ProxyFixture.port;
import static org.kvorum.proxy.grpc.ProxyFixture.put;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.cli.CommandFailure;
import org.kvorum.itests.support.RawStreams;
import org.kvorum.proto.etcdserverpb.AuthEnableRequest;
import org.kvorum.proto.etcdserverpb.AuthGrpc;
import org.kvorum.proto.etcdserverpb.AuthUserAddRequest;
import org.kvorum.proto.etcdserverpb.AuthUserChangePasswordRequest;
import org.kvorum.proto.etcdserverpb.AuthUserGrantRoleRequest;
import org.kvorum.proto.etcdserverpb.AuthenticateRequest;
import org.kvorum.proto.etcdserverpb.ClusterGrpc;
import org.kvorum.proto.etcdserverpb.DeleteRangeRequest;
import org.kvorum.proto.etcdserverpb.KVGrpc;
import org.kvorum.proto.etcdserverpb.LeaseGrantRequest;
import org.kvorum.proto.etcdserverpb.LeaseGrpc;
import org.kvorum.proto.etcdserverpb.LeaseTimeToLiveRequest;
import org.kvorum.proto.etcdserverpb.MaintenanceGrpc;
import org.kvorum.proto.etcdserverpb.Member;
import org.kvorum.proto.etcdserverpb.MemberListRequest;
import org.kvorum.proto.etcdserverpb.PutRequest;
import org.kvorum.proto.etcdserverpb.RangeRequest;
import org.kvorum.proto.etcdserverpb.SnapshotRequest;
import org.kvorum.proto.etcdserverpb.WatchCreateRequest;
import org.kvorum.proto.etcdserverpb.WatchGrpc;
import org.kvorum.proto.etcdserverpb.WatchRequest;
import org.kvorum.proto.v3lockpb.LockGrpc;
import org.kvorum.proto.v3lockpb.LockRequest;
import org.kvorum.proto.v3lockpb.UnlockRequest;

@Timeout(120)
final class ProxyTest {
    private static final ByteString NUL = ByteString.copyFrom(new byte[1]);

    @TempDir
    private Path directory;

    @Test
    void streamsEndAfterGoAway() throws Exception {
        try (var cluster = new ProxyFixture(directory, 1)) {
            var proxy = cluster.proxy();
            try (var streams = new RawStreams("127.0.0.1", ProxyFixture.port(proxy))) {
                proxy.close();
                assertThat(streams.ending()).startsWith("GOAWAY");
            }
        }
    }

    @Test
    void forwardsCallsOfAllKinds() throws Exception {
        try (var cluster = new ProxyFixture(directory, 1)) {
            var client = cluster.client(cluster.proxy());
            var direct = cluster.client(cluster.members.get(0));
            put(client, "a", "1");
            assertThat(get(direct, "a", false)).isEqualTo("1");
            var lease = LeaseGrpc.newBlockingStub(client)
                    .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(60).build());
            assertThat(lease.getID()).isNotZero();
            var lock = LockGrpc.newBlockingStub(client)
                    .lock(LockRequest.newBuilder()
                            .setName(bytes("l"))
                            .setLease(lease.getID())
                            .build());
            assertThat(get(direct, lock.getKey().toStringUtf8(), false)).isEmpty();
            LockGrpc.newBlockingStub(client)
                    .unlock(UnlockRequest.newBuilder().setKey(lock.getKey()).build());
            long size = 0;
            var parts = MaintenanceGrpc.newBlockingStub(client).snapshot(SnapshotRequest.getDefaultInstance());
            while (parts.hasNext()) {
                size += parts.next().getBlob().size();
            }
            assertThat(size).isPositive();
            var empty = PutRequest.getDefaultInstance();
            assertThatThrownBy(() -> KVGrpc.newBlockingStub(client).put(empty))
                    .isInstanceOf(StatusRuntimeException.class)
                    .hasMessage("INVALID_ARGUMENT: etcdserver: key is not provided");
        }
    }

    @Test
    void answersSerializableReadsFromMemoryUntilAWriteComesThroughTheProxy() throws Exception {
        try (var cluster = new ProxyFixture(directory, 1)) {
            var proxy = cluster.proxy();
            var client = cluster.client(proxy);
            var direct = cluster.client(cluster.members.get(0));
            put(client, "a", "1");
            assertThat(get(client, "a", true)).isEqualTo("1");
            put(direct, "a", "2");
            assertThat(get(client, "a", true)).isEqualTo("1");
            assertThat(metric(port(proxy), "/proxy/metrics", "etcd_grpc_proxy_cache_hits_total"))
                    .isEqualTo(1);
            assertThat(get(client, "a", false)).isEqualTo("2");
            assertThat(get(client, "a", true)).isEqualTo("2");
            put(client, "a", "3");
            assertThat(get(client, "a", true)).isEqualTo("3");
            KVGrpc.newBlockingStub(client)
                    .deleteRange(DeleteRangeRequest.newBuilder()
                            .setKey(NUL)
                            .setRangeEnd(NUL)
                            .build());
            assertThat(get(client, "a", true)).isEmpty();
        }
    }

    @Test
    void answersFromMemoryEndWhenPermissionsChange() throws Exception {
        try (var cluster = new ProxyFixture(directory, 1)) {
            var client = cluster.client(cluster.proxy());
            put(client, "secret", "1");
            assertThat(get(client, "secret", true)).isEqualTo("1");
            var auth = AuthGrpc.newBlockingStub(client);
            auth.userAdd(AuthUserAddRequest.newBuilder()
                    .setName("root")
                    .setPassword("r")
                    .build());
            auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                    .setUser("root")
                    .setRole("root")
                    .build());
            auth.authEnable(AuthEnableRequest.getDefaultInstance());
            assertThatThrownBy(() -> get(client, "secret", true)).isInstanceOf(StatusRuntimeException.class);
        }
    }

    /** Go's client logs in again after this status, but drops a watcher that is canceled. */
    @Test
    void aWatchStreamEndsWithItsLogin() throws Exception {
        try (var cluster = new ProxyFixture(directory, 1)) {
            var client = cluster.client(cluster.proxy());
            var auth = AuthGrpc.newBlockingStub(client);
            auth.userAdd(AuthUserAddRequest.newBuilder()
                    .setName("root")
                    .setPassword("r")
                    .build());
            auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                    .setUser("root")
                    .setRole("root")
                    .build());
            auth.authEnable(AuthEnableRequest.getDefaultInstance());
            var headers = new Metadata();
            headers.put(
                    Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
                    auth.authenticate(AuthenticateRequest.newBuilder()
                                    .setName("root")
                                    .setPassword("r")
                                    .build())
                            .getToken());
            var root = ClientInterceptors.intercept(client, MetadataUtils.newAttachHeadersInterceptor(headers));
            var stream = ClientCalls.blockingBidiStreamingCall(root, WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
            stream.write(WatchRequest.newBuilder()
                    .setCreateRequest(WatchCreateRequest.newBuilder().setKey(bytes("a")))
                    .build());
            assertThat(stream.read().getCreated()).isTrue();

            AuthGrpc.newBlockingStub(root)
                    .userChangePassword(AuthUserChangePasswordRequest.newBuilder()
                            .setName("root")
                            .setPassword("r")
                            .build());

            assertThatThrownBy(() -> {
                        while (stream.read() != null) {
                            // progress
                        }
                    })
                    .hasMessage("UNAVAILABLE: etcdserver: the login has ended");
        }
    }

    @Test
    void clientsOfANamespaceSeeOnlyItsKeys() throws Exception {
        try (var cluster = new ProxyFixture(directory, 1)) {
            var client = cluster.client(cluster.proxy("--namespace=app/"));
            var direct = cluster.client(cluster.members.get(0));
            put(direct, "app0", "before");
            put(direct, "other", "behind");
            put(client, "a", "1");
            assertThat(get(direct, "app/a", false)).isEqualTo("1");
            assertThat(get(client, "app/a", false)).isEmpty();
            var all = KVGrpc.newBlockingStub(client)
                    .range(RangeRequest.newBuilder()
                            .setKey(NUL)
                            .setRangeEnd(NUL)
                            .build());
            assertThat(all.getKvsList())
                    .extracting(pair -> pair.getKey().toStringUtf8())
                    .containsExactly("a");
            var leases = LeaseGrpc.newBlockingStub(client);
            long lease = leases.leaseGrant(
                            LeaseGrantRequest.newBuilder().setTTL(60).build())
                    .getID();
            Stream.of(client, direct)
                    .forEach(channel -> KVGrpc.newBlockingStub(channel)
                            .put(PutRequest.newBuilder()
                                    .setKey(bytes("leased"))
                                    .setLease(lease)
                                    .build()));
            var attached = leases.leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder()
                    .setID(lease)
                    .setKeys(true)
                    .build());
            assertThat(attached.getKeysList()).containsExactly(bytes("leased"));
            KVGrpc.newBlockingStub(client)
                    .deleteRange(DeleteRangeRequest.newBuilder()
                            .setKey(NUL)
                            .setRangeEnd(NUL)
                            .build());
            assertThat(get(direct, "app/a", false)).isEmpty();
            assertThat(get(direct, "other", false)).isEqualTo("behind");
        }
    }

    @Test
    void clientsSeeTheProxiesInsteadOfTheMembers() throws Exception {
        try (var cluster = new ProxyFixture(directory, 1)) {
            var first = cluster.proxy(
                    "--resolver-prefix=proxies", "--resolver-ttl=30", "--advertise-client-url=http://one:1");
            var second = cluster.proxy(
                    "--resolver-prefix=proxies", "--resolver-ttl=30", "--advertise-client-url=http://two:2");
            var members = ClusterGrpc.newBlockingStub(cluster.client(first));
            var urls = Stream.generate(() -> members.memberList(MemberListRequest.getDefaultInstance()))
                    .map(list -> list.getMembersList().stream()
                            .flatMap(member -> member.getClientURLsList().stream())
                            .toList())
                    .filter(list -> list.size() == 2)
                    .findFirst()
                    .orElseThrow();
            assertThat(urls).containsExactly("http://one:1", "http://two:2");
            second.close();
            var left = Stream.generate(() -> members.memberList(MemberListRequest.getDefaultInstance()))
                    .filter(list -> list.getMembersCount() == 1)
                    .findFirst()
                    .orElseThrow();
            assertThat(left.getMembers(0).getClientURLs(0)).isEqualTo("http://one:1");

            var real = ClusterGrpc.newBlockingStub(cluster.client(cluster.proxy("--advertise-client-url=")))
                    .memberList(MemberListRequest.getDefaultInstance());
            assertThat(real.getMembersList()).extracting(Member::getName).containsExactly("m0");
        }
    }

    @Test
    void reportsTheHealthOfTheCluster() throws Exception {
        try (var cluster = new ProxyFixture(directory, 1)) {
            var proxy = cluster.proxy();
            int port = port(proxy);
            for (var path : new String[] {"/health", "/proxy/health"}) {
                assertThat(page(port, path).body()).isEqualTo("{\"health\":\"true\",\"reason\":\"\"}");
            }
            assertThat(page(port, "/metrics").body()).contains("etcd_server_has_leader 1");
            assertThat(page(port, "/v3/kv/range").statusCode()).isEqualTo(404);
            cluster.members.get(0).close();
            var client = cluster.client(proxy);
            assertThatThrownBy(() -> get(client, "a", false)).hasMessageStartingWith("UNAVAILABLE: ");
            var unhealthy = page(port, "/health");
            assertThat(unhealthy.statusCode()).isEqualTo(503);
            assertThat(unhealthy.body()).startsWith("{\"health\":\"false\",\"reason\":\"GET ERROR:");
            assertThat(page(port, "/metrics").statusCode()).isEqualTo(503);
        }
    }

    @Test
    void contradictingFlagsAreExplained() {
        assertThat(mistake("--resolver-prefix=x")).contains("--resolver-ttl");
        assertThat(mistake("--tls-min-version=1")).contains("unexpected TLS version");
        assertThat(mistake("--cert=x")).contains("--cert and --key must be used together");
        assertThat(mistake("--listen-addr=nonsense")).contains("nonsense");
        assertThat(mistake("--trusted-ca-file=x")).contains("cert-file");
    }

    private static String mistake(String flag) {
        var command = ProxyFixture.command(List.of(flag));
        try {
            command.open();
        } catch (CommandFailure | UncheckedIOException e) {
            return String.valueOf(e.getMessage());
        } catch (java.io.IOException e) {
            throw new AssertionError(e);
        }
        throw new AssertionError("accepted: " + flag);
    }
}
