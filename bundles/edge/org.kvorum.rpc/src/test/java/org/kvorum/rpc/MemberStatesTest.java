// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.ConnectivityState;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.kvorum.api.member.MemberFault;
import org.kvorum.proto.etcdserverpb.KVGrpc;
import org.kvorum.proto.etcdserverpb.MaintenanceGrpc;
import org.kvorum.proto.etcdserverpb.PutRequest;
import org.kvorum.proto.etcdserverpb.StatusRequest;
import org.kvorum.proto.etcdserverpb.StatusResponse;
import org.kvorum.rpc.fake.FakeMember;

/** The edge of a member that has not joined its cluster, is in an election, is busy, or has a fault. */
final class MemberStatesTest {
    private static final PutRequest PUT =
            PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();

    private final FakeMember member = new FakeMember();

    @Test
    void callsWaitUntilTheMemberHasJoinedUnlessTheirClientsLeave() throws Exception {
        var joined = member.joinLater();
        try (var fixture = new EdgeFixture(member, Map.of())) {
            var kv = KVGrpc.newFutureStub(fixture.channel);
            var abandoned = kv.withDeadlineAfter(200, TimeUnit.MILLISECONDS).put(PUT);
            var patient = kv.put(PUT);
            assertThatThrownBy(abandoned::get).hasMessageContaining("DEADLINE_EXCEEDED");
            assertThat(fixture.channel.getState(false)).isEqualTo(ConnectivityState.CONNECTING);
            assertThat(get(fixture, "/livez").statusCode()).isEqualTo(200);
            // The gateway needs no handshake, so its calls wait in the member.
            putUntilTimeout(fixture, 200);
            assertThat(patient).isNotDone();
            assertThat(fixture.edge.ready()).isNotDone();

            joined.complete(null);

            patient.get();
            fixture.edge.ready().get();
            assertThat(status(fixture).getHeader().getRevision()).isEqualTo(2);
        }
    }

    /** The member joins as soon as the client has the error. */
    @RepeatedTest(50)
    void aWaitingCallDoesNotStartAfterItsTimeout() throws Exception {
        var joined = member.joinLater();
        try (var fixture = new EdgeFixture(member, Map.of())) {
            putUntilTimeout(fixture, 5);
            joined.complete(null);
            fixture.edge.ready().get();
            assertThat(status(fixture).getHeader().getRevision()).isEqualTo(1);
        }
    }

    private static void putUntilTimeout(EdgeFixture fixture, int millis) throws IOException {
        var request = "POST /v3/kv/put HTTP/1.0\r\nGrpc-Timeout: " + millis + "m\r\nContent-Length: 14\r\n\r\n"
                + "{\"key\":\"YQ==\"}";
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), fixture.port)) {
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            assertThat(new String(socket.getInputStream().readNBytes(12), StandardCharsets.UTF_8))
                    .isEqualTo("HTTP/1.0 504");
        }
    }

    @Test
    void aCallThatRequiresALeaderWaitsThroughAnElection() throws Exception {
        try (var fixture = new EdgeFixture(member, Map.of())) {
            var metadata = new Metadata();
            metadata.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
            var kv = KVGrpc.newFutureStub(fixture.channel)
                    .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(metadata));
            var won = member.beginElection();
            var served = kv.put(PUT);
            status(fixture);
            member.leadBy(FakeMember.ID);
            won.complete(null);
            served.get();

            var lost = member.beginElection();
            var refused = kv.put(PUT);
            status(fixture);
            assertThat(refused).isNotDone();
            lost.complete(null);
            assertThatThrownBy(refused::get).hasMessageContaining("etcdserver: no leader");
        }
    }

    @Test
    void probesAndMetricsDoNotWaitForABackup() throws Exception {
        try (var fixture = new EdgeFixture(member, Map.of())) {
            member.blockOffloading();
            for (var path : new String[] {"/metrics", "/debug/vars", "/health", "/livez", "/readyz"}) {
                assertThat(get(fixture, path).statusCode()).as(path).isEqualTo(200);
            }
        }
    }

    @Test
    void everyCheckShowsAFault() throws Exception {
        try (var fixture = new EdgeFixture(member, Map.of())) {
            member.suffer(new MemberFault(false, "a thread hangs"));
            for (var path : new String[] {"/health", "/health?serializable=true", "/livez", "/readyz"}) {
                var response = get(fixture, path);
                assertThat(response.statusCode()).as(path).isEqualTo(503);
                assertThat(response.body()).contains("a thread hangs");
            }
            assertThat(status(fixture).getErrorsList()).containsExactly("a thread hangs");
            assertThat(get(fixture, "/readyz/data_corruption").statusCode()).isEqualTo(200);

            member.suffer(new MemberFault(true, "page 7 is corrupt"));
            assertThat(get(fixture, "/readyz/data_corruption").statusCode()).isEqualTo(503);
        }
    }

    private static StatusResponse status(EdgeFixture fixture) {
        return MaintenanceGrpc.newBlockingStub(fixture.channel).status(StatusRequest.getDefaultInstance());
    }

    private static HttpResponse<String> get(EdgeFixture fixture, String path) throws Exception {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + fixture.port + path))
                .version(HttpClient.Version.HTTP_1_1)
                .build();
        return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    }
}
