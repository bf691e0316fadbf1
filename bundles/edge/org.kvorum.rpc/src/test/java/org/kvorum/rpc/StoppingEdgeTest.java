// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.kvorum.itests.support.Await;
import org.kvorum.itests.support.RawStreams;
import org.kvorum.proto.etcdserverpb.AuthGrpc;
import org.kvorum.proto.etcdserverpb.AuthenticateRequest;
import org.kvorum.rpc.fake.FakeMember;

/** A simple token ends with its member, so a client must not get one from a member that stops. */
final class StoppingEdgeTest {
    @Test
    void streamsOfAllPortsEndAfterGoAway() throws Exception {
        var fixture = new EdgeFixture(
                new FakeMember(), Map.of("listen-client-urls", "http://127.0.0.1:0,http://localhost:0"));
        int secondPort = ((InetSocketAddress) fixture.edge.addresses().get(1)).getPort();
        try (var first = new RawStreams("127.0.0.1", fixture.port);
                var second = new RawStreams("127.0.0.1", secondPort)) {
            fixture.close();

            assertThat(first.ending()).startsWith("GOAWAY");
            assertThat(second.ending()).startsWith("GOAWAY");
        }
    }

    @Test
    void aStreamOfTheGatewayEndsWithAnError() throws Exception {
        var fixture = new EdgeFixture();
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), fixture.port)) {
            var body = "{\"create_request\":{\"key\":\"aw==\"}}";
            socket.getOutputStream()
                    .write(("POST /v3/watch HTTP/1.1\r\nHost: x\r\nContent-Length: " + body.length() + "\r\n\r\n"
                                    + body)
                            .getBytes(StandardCharsets.US_ASCII));
            var lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
            assertThat(lines.readLine()).isEqualTo("HTTP/1.1 200 OK");

            fixture.close();

            assertThat(lines.lines().toList())
                    .anyMatch(line -> line.contains("etcdserver: server stopped"))
                    .endsWith("0", "");
        }
    }

    @Test
    void aLoginThatEndsDuringTheStopGetsNoToken() throws Exception {
        var fixture = new EdgeFixture();
        var login = new CompletableFuture<String>();
        fixture.member.onLogin(login);
        var response = AuthGrpc.newFutureStub(fixture.channel).authenticate(AuthenticateRequest.getDefaultInstance());
        Await.every(1).until("the login has begun", () -> login.getNumberOfDependents() > 0);

        var closed = CompletableFuture.runAsync(fixture.edge::close);
        LastResponsesTest.awaitRefusal(fixture.port);
        login.complete("token");
        closed.get();

        try (fixture) {
            // The Go client ends a watch if its login fails with a message that it knows.
            assertThatThrownBy(response::get)
                    .cause()
                    .hasMessageNotContaining("server stopped")
                    .isInstanceOfSatisfying(
                            StatusRuntimeException.class,
                            e -> assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE));
        }
    }
}
