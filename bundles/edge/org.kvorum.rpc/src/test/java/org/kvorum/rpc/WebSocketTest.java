// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.kvorum.api.client.rpc.MethodAccess;
import org.kvorum.api.client.rpc.RequestStream;
import org.kvorum.api.client.rpc.ResponseStream;
import org.kvorum.api.rpc.RpcContext;
import org.kvorum.api.rpc.RpcMethod;
import org.kvorum.api.rpc.RpcService;
import org.kvorum.bytes.Bytes;
import org.kvorum.itests.support.Await;
import org.kvorum.proto.etcdserverpb.*;
import org.kvorum.proto.mvccpb.KeyValue;
import org.kvorum.proto.v3electionpb.LeaderResponse;
import org.kvorum.rpc.fake.FakeHub;
import org.kvorum.rpc.fake.FakeMember;

final class WebSocketTest {
    private final EdgeFixture fixture = new EdgeFixture();
    private final KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(fixture.channel);
    private final HttpClient client = HttpClient.newHttpClient();
    private final Frames frames = new Frames();

    @AfterEach
    void close() {
        fixture.close();
    }

    @Test
    void watchesAndAcceptsFurtherRequests() throws Exception {
        var socket = connect("/v3/watch");
        socket.sendText("{\"create_request\":{\"key\":\"YQ==\"}}", true).join();
        assertThat(frames.take())
                .contains("\"created\":true")
                .startsWith("{\"result\":{")
                .endsWith("}}");

        put("a");
        assertThat(frames.take()).contains("\"events\":[{\"kv\":{\"key\":\"YQ==\"");

        // In two fragments. The second one contains more than the end of the object.
        socket.sendText("{\"create_request\":{\"key\":\"Yg==\"", false).join();
        socket.sendText(",\"watch_id\":5}}{\"progress_request\":{}}", true).join();
        assertThat(frames.take()).contains("\"created\":true").contains("\"watch_id\":\"5\"");
        assertThat(frames.take()).contains("\"watch_id\":\"-1\"");

        put("b");
        assertThat(frames.take()).contains("\"watch_id\":\"5\"").contains("\"key\":\"Yg==\"");
        socket.sendClose(WebSocket.NORMAL_CLOSURE, "").join();
        assertThat(frames.take()).isEqualTo("closed 1000");
        Await.every(1)
                .untilAsserted(
                        () -> assertThat(fixture.member.hub().openStreams()).isZero());
    }

    @Test
    void sendsStoredEventsAsOneMessage() throws Exception {
        connect("/v3/watch")
                .sendText("{\"create_request\":{\"key\":\"c3RvcmVk\"}}", true)
                .join();
        assertThat(frames.take()).contains("\"created\":true");
        kv.put(PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(FakeHub.STORED_KEY))
                .setValue(ByteString.copyFrom(new byte[300_000]))
                .build());
        assertThat(frames.take()).startsWith("{\"result\":{\"header\":").endsWith("A".repeat(400_000) + "\"}}]}}");
    }

    @Test
    void renewsLeases() throws Exception {
        var lease = LeaseGrpc.newBlockingStub(fixture.channel)
                .leaseGrant(LeaseGrantRequest.newBuilder().setID(7).setTTL(60).build());
        var socket = connect("/v3/lease/keepalive");

        for (int i = 0; i < 3; i++) {
            socket.sendText("{\"ID\":" + lease.getID() + "}", true).join();
            assertThat(frames.take()).contains("\"ID\":\"7\"").contains("\"TTL\":\"60\"");
        }
    }

    @Test
    void answersErrorsWithAFrame() throws Exception {
        var unused = connect("/v3/nothing");

        assertThat(frames.take()).isEqualTo("{\"code\":5,\"message\":\"Not Found\"}");
        assertThat(frames.take()).isEqualTo("closed 1000");
    }

    @Test
    void answersPings() throws Exception {
        connect("/v3/watch").sendPing(ByteBuffer.wrap(new byte[] {1, 2, 3})).join();

        assertThat(frames.take()).isEqualTo("pong 3");
    }

    @Test
    void readsTheTokenFromTheSubprotocolOrTheCookie() throws Exception {
        fixture.mounts.mount(new Echo());

        var protocol = client.newWebSocketBuilder()
                .subprotocols("Bearer", "secret.1")
                .buildAsync(uri("/v3/election/observe"), frames)
                .join();
        protocol.sendText("{}", true).join();
        assertThat(protocol.getSubprotocol()).isEqualTo("Bearer");
        assertThat(frames.take()).isEqualTo(named("Bearer secret.1"));
        assertThat(frames.take()).isEqualTo("closed 1000");

        client.newWebSocketBuilder()
                .header("Cookie", "a=b; token=secret.2")
                .buildAsync(uri("/v3/election/observe"), frames)
                .join()
                .sendText("{}", true)
                .join();
        assertThat(frames.take()).isEqualTo(named("Bearer secret.2"));
    }

    @Test
    void refusesUnknownHostsBeforeTheUpgrade() {
        try (var strict = new EdgeFixture(new FakeMember(), Map.of("host-whitelist", "example.com"))) {
            var uri = URI.create("ws://127.0.0.1:" + strict.port + "/v3/watch");

            assertThatThrownBy(() ->
                            client.newWebSocketBuilder().buildAsync(uri, frames).join())
                    .isInstanceOf(CompletionException.class)
                    .cause()
                    .isInstanceOfSatisfying(
                            WebSocketHandshakeException.class,
                            refusal -> assertThat(refusal.getResponse().statusCode())
                                    .isEqualTo(421));
        }
    }

    private WebSocket connect(String path) {
        return client.newWebSocketBuilder().buildAsync(uri(path), frames).join();
    }

    private URI uri(String path) {
        return URI.create("ws://127.0.0.1:" + fixture.port + path);
    }

    private void put(String key) {
        kv.put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build());
    }

    private static String named(String key) {
        var encoded = Base64.getEncoder().encodeToString(key.getBytes(StandardCharsets.UTF_8));
        return "{\"result\":{\"kv\":{\"key\":\"" + encoded + "\"}}}";
    }

    /** Answers with the token of the call. */
    private record Echo() implements RpcService {
        @Override
        public String name() {
            return "v3electionpb.Election";
        }

        @Override
        public List<RpcMethod> methods() {
            return List.of(new RpcMethod.ServerStreaming("Observe", MethodAccess.EVERYBODY, Answer::new));
        }
    }

    private record Answer(RpcContext context, ResponseStream responses) implements RequestStream {
        @Override
        public void next(Bytes request) {
            var token = context.metadata("authorization").orElse("none");
            responses.send(Bytes.wrap(LeaderResponse.newBuilder()
                    .setKv(KeyValue.newBuilder().setKey(ByteString.copyFromUtf8(token)))
                    .build()
                    .toByteArray()));
            responses.complete();
        }

        @Override
        public void halfClosed() {}

        @Override
        public void cancelled() {}
    }

    /** Collects the received messages in order. */
    private static final class Frames implements WebSocket.Listener {
        private final BlockingQueue<String> received = new LinkedBlockingQueue<>();
        private final StringBuilder text = new StringBuilder();

        String take() throws InterruptedException {
            return String.valueOf(received.take());
        }

        @Override
        public @Nullable CompletionStage<?> onText(WebSocket socket, CharSequence part, boolean last) {
            text.append(part);
            if (last) {
                received.add(text.toString());
                text.setLength(0);
            }
            socket.request(1);
            return null;
        }

        @Override
        public @Nullable CompletionStage<?> onPong(WebSocket socket, ByteBuffer message) {
            received.add("pong " + message.remaining());
            socket.request(1);
            return null;
        }

        @Override
        public @Nullable CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
            received.add("closed " + status);
            return null;
        }
    }
}
