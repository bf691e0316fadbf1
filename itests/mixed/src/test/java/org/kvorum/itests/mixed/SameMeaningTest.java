// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.mixed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.itests.mixed.StaticClusterTest.bytes;
import static org.kvorum.itests.mixed.StaticClusterTest.put;
import static org.kvorum.itests.mixed.StaticClusterTest.value;
import static org.kvorum.itests.mixed.Waiting.get;

import io.grpc.CallOptions;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;

/** All members understand a request and a token alike, whichever member has received it. */
@Needs(Program.ETCD)
class SameMeaningTest {
    private static final String PUT = "KV/Put";
    private static final String OK = "OK";

    @TempDir
    Path directory;

    @Test
    void unusualBytesAndTokensMeanTheSameToAllMembers() throws Exception {
        var kinds = List.of(Kind.OLDER_ETCD, Kind.ETCD, Kind.KVORUM);
        try (var cluster = MixedCluster.found(directory, kinds, kind -> MixedCluster.stableLeader())) {
            var kvorum = cluster.first(Kind.KVORUM);
            cluster.lead(kvorum);
            cluster.awaitClusterVersion(Kind.OLDER_ETCD.release());

            checkRefusals(kvorum, cluster.first(Kind.ETCD));
            checkUnusualRequests(cluster, kvorum);
            checkForwardedText(cluster.first(Kind.OLDER_ETCD), kvorum);
            cluster.checkEqual();
            checkTokens(cluster, kvorum);
        }
    }

    private static void checkRefusals(MixedMember kvorum, MixedMember etcd) {
        var requests = List.of(
                List.of(PUT, "0a016b" + "78ffffffffffffffffff7f"), // a number of more than 64 bits
                List.of(PUT, "0a016b" + "808080801000"), // a field number of 30 bits
                List.of(PUT, "0a016b" + "7b74"), // the end of another group
                List.of("Auth/RoleAdd", "0a01ff"), // not UTF-8
                List.of("Maintenance/Status", "0a"));
        for (var request : requests) {
            var ours = call(kvorum, request.get(0), request.get(1), Waiting.TIMEOUT);
            // Go's protobuf puts one of two kinds of space after its prefix, by chance.
            var theirs =
                    call(etcd, request.get(0), request.get(1), Waiting.TIMEOUT).replace('\u00a0', ' ');

            assertThat(ours).startsWith("INTERNAL").isEqualTo(theirs);
        }
    }

    private static void checkUnusualRequests(MixedCluster cluster, MixedMember kvorum) throws Exception {
        // The key is also given as a number, which stops an etcd 3.6 if it reaches the log, and a group follows.
        assertThat(call(kvorum, PUT, "0a016b120176" + "0801" + "7b08017c", Waiting.TIMEOUT))
                .isEqualTo(OK);
        // One operation has two puts: /a/k=first, and then only the key.
        assertThat(call(
                        kvorum,
                        "KV/Txn",
                        "1217" + "120d0a042f612f6b12056669727374" + "12060a042f612f6b",
                        Waiting.TIMEOUT))
                .isEqualTo(OK);
        // A range end that is present but empty means one key.
        put(kvorum, "j", "v");
        assertThat(call(kvorum, "KV/DeleteRange", "0a016a" + "1200", Waiting.TIMEOUT))
                .isEqualTo(OK);

        for (var member : cluster.members()) {
            assertThat(value(member, "k")).isEqualTo("v");
            assertThat(value(member, "/a/k")).isEqualTo("first");
            assertThat(get(member.client().getKVClient().get(bytes("j"))).getCount())
                    .isZero();
        }
    }

    /** etcd 3.6 forwards a text that is not UTF-8, at which 3.7 stops. */
    private static void checkForwardedText(MixedMember older, MixedMember leader) throws Exception {
        assertThat(call(older, "Auth/RoleAdd", "0a01ff", Duration.ofSeconds(2))).isNotEqualTo(OK);
        put(older, "after", "v");
        assertThat(value(leader, "after")).isEqualTo("v");
    }

    private static void checkTokens(MixedCluster cluster, MixedMember kvorum) throws Exception {
        var auth = kvorum.client().getAuthClient();
        get(auth.userAdd(bytes("root"), bytes("secret")));
        get(auth.userGrantRole(bytes("root"), bytes("root")));
        get(auth.authEnable());
        for (var issuer : cluster.members()) {
            var token = Waiting.until(
                    issuer + " issues a token", () -> issuer.admin().logIn("root", "secret"), issued -> true);
            for (var member : cluster.members()) {
                // An etcd refuses a token until it has applied the login.
                Waiting.until(
                        member + " accepts the token of " + issuer,
                        () -> member.admin().users(token),
                        users -> users.equals(List.of("root")));
            }
        }
    }

    /** Sends exactly these bytes, and returns the status. */
    private static String call(MixedMember member, String name, String hex, Duration timeout) {
        var raw = new MethodDescriptor.Marshaller<byte[]>() {
            @Override
            public InputStream stream(byte[] request) {
                return new ByteArrayInputStream(request);
            }

            @Override
            public byte[] parse(InputStream response) {
                return new byte[0];
            }
        };
        var method = MethodDescriptor.newBuilder(raw, raw)
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName("etcdserverpb." + name)
                .build();
        var channel = ManagedChannelBuilder.forTarget(member.clientUrl().substring("http://".length()))
                .usePlaintext()
                .build();
        try {
            var options = CallOptions.DEFAULT.withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
            var unused = ClientCalls.blockingUnaryCall(
                    channel, method, options, HexFormat.of().parseHex(hex));
            return OK;
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode() + ": " + e.getStatus().getDescription();
        } finally {
            channel.shutdownNow();
        }
    }
}
