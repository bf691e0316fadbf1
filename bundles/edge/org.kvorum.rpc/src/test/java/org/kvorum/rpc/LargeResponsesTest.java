// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kvorum.api.client.rpc.MethodAccess;
import org.kvorum.api.client.rpc.RequestStream;
import org.kvorum.api.rpc.LargeMessage;
import org.kvorum.api.rpc.RpcMethod;
import org.kvorum.api.rpc.RpcService;
import org.kvorum.api.rpc.UnaryHandler;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireReader;
import org.kvorum.bytes.wire.WireWriter;
import org.kvorum.proto.etcdserverpb.KVGrpc;
import org.kvorum.proto.etcdserverpb.RangeRequest;
import org.kvorum.proto.etcdserverpb.RangeResponse;
import org.kvorum.proto.etcdserverpb.WatchGrpc;
import org.kvorum.proto.etcdserverpb.WatchRequest;
import org.kvorum.proto.etcdserverpb.WatchResponse;

/** Long messages over real connections. They are produced only as fast as the client reads. */
final class LargeResponsesTest {
    private static final int PAIR_BYTES = 100_000;
    private static final String VALUE = "0123456789".repeat(PAIR_BYTES / 10);
    private static final int EVENTS = 20;
    private static final long WAIT_SECONDS = 120;

    private final EdgeFixture fixture = new EdgeFixture();

    @AfterEach
    void close() {
        fixture.close();
    }

    @Test
    void aLongMessageArrivesCompletely() throws Exception {
        for (int pairs : new int[] {5, 11, 300}) {
            var source = serve(pairs);

            var response = ClientCalls.blockingUnaryCall(
                    fixture.channel, KVGrpc.getRangeMethod(), CallOptions.DEFAULT, RangeRequest.getDefaultInstance());

            assertThat(response.getKvsList())
                    .hasSize(pairs)
                    .allMatch(pair -> pair.getValue().toStringUtf8().equals(VALUE));
            source.released.await();
        }
    }

    @Test
    void theGatewayConvertsALongMessageToJson() throws Exception {
        serve(300);
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + fixture.port + "/v3/kv/range"))
                .POST(HttpRequest.BodyPublishers.ofString("{}"))
                .build();

        var body = HttpClient.newHttpClient()
                .send(request, BodyHandlers.ofString())
                .body();

        assertThat(body).startsWith("{\"kvs\":[{\"value\":\"").endsWith("\"}]}");
        assertThat(body.length()).isGreaterThan(300 * PAIR_BYTES / 3 * 4);
    }

    @Test
    @Tag("full")
    void aClientThatReadsNothingStopsTheProduction() throws Exception {
        var source = serve(2_000);
        var call = fixture.channel.newCall(KVGrpc.getRangeMethod(), CallOptions.DEFAULT);
        var closed = new CompletableFuture<Status>();
        // The client requests no message, so its flow-control window closes.
        call.start(
                new ClientCall.Listener<RangeResponse>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        closed.complete(status);
                    }
                },
                new Metadata());
        call.sendMessage(RangeRequest.getDefaultInstance());
        call.halfClose();

        source.awaitStandstill();
        assertThat(source.produced.get()).isLessThan(200L * PAIR_BYTES);
        assertThat(source.released.getCount()).isEqualTo(1);

        call.cancel("enough", null);
        assertThat(source.released.await(WAIT_SECONDS, TimeUnit.SECONDS)).isTrue();
        assertThat(closed.get(WAIT_SECONDS, TimeUnit.SECONDS).getCode()).isEqualTo(Status.Code.CANCELLED);
    }

    /** There are more of them than threads for one client. */
    @Test
    void streamsThatAreNotReadDelayNoOther() throws Exception {
        var sources = new LinkedBlockingQueue<Source>();
        serveWatches(sources);
        var channel = NettyChannelBuilder.forAddress("127.0.0.1", fixture.port)
                .usePlaintext()
                .flowControlWindow(64 << 10)
                .build();
        var stalled = new ArrayList<Source>();
        var calls = new ArrayList<ClientCall<WatchRequest, WatchResponse>>();
        for (int i = 0; i < 33; i++) {
            var call = channel.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
            call.start(new ClientCall.Listener<>() {}, new Metadata());
            call.sendMessage(WatchRequest.getDefaultInstance());
            calls.add(call);
            stalled.add(sources.take());
        }

        var healthy = ClientCalls.blockingServerStreamingCall(
                channel.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT), WatchRequest.getDefaultInstance());

        assertThat(healthy.next().getEventsList()).hasSize(EVENTS);
        assertThat(stalled).as("none had to be aborted").allMatch(source -> source.released.getCount() == 1);
        calls.forEach(call -> call.cancel("enough", null));
        for (var source : stalled) {
            source.released.await();
        }
        channel.shutdownNow();
    }

    @Test
    void theGatewayJoinsThePiecesOfAStreamedMessage() throws Exception {
        serveWatches(new LinkedBlockingQueue<>());
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + fixture.port + "/v3/watch"))
                .POST(HttpRequest.BodyPublishers.ofString("{}"))
                .build();
        var value = Base64.getEncoder().encodeToString(Bytes.utf8(VALUE).toByteArray());
        var events = String.join(",", Collections.nCopies(EVENTS, "{\"kv\":{\"value\":\"V\"}}"));

        try (var lines =
                HttpClient.newHttpClient().send(request, BodyHandlers.ofLines()).body()) {
            assertThat(lines.findFirst().orElseThrow().replace(value, "V"))
                    .isEqualTo("{\"result\":{\"events\":[" + events + "]}}");
        }
    }

    /** Responds to each watch request with one long message. */
    private void serveWatches(Queue<Source> sources) {
        var event = new WireWriter(PAIR_BYTES + 32)
                .message(11, out -> out.message(2, kv -> kv.string(5, VALUE)))
                .toBytes();
        mount(
                "etcdserverpb.Watch",
                new RpcMethod.Bidirectional(
                        "Watch", MethodAccess.EVERYBODY, (context, responses) -> new RequestStream() {
                            @Override
                            public void next(Bytes request) {
                                var source = new Source(EVENTS, event);
                                LargeMessage.sendPaced(source, responses);
                                sources.add(source);
                            }

                            @Override
                            public void halfClosed() {}

                            @Override
                            public void cancelled() {}
                        }));
    }

    @Test
    void aFailureInTheMiddleEndsTheCall() throws Exception {
        var source = serve(300);
        source.failAt = 200;

        assertThatThrownBy(() -> ClientCalls.blockingUnaryCall(
                        fixture.channel,
                        KVGrpc.getRangeMethod(),
                        CallOptions.DEFAULT,
                        RangeRequest.getDefaultInstance()))
                .isInstanceOf(StatusRuntimeException.class);
        source.released.await();
    }

    /** Calls end in each state of their buffers. The fixture checks that all are released. */
    @Test
    @Tag("full")
    void canceledCallsDoNotDisturbOthersOnTheirConnection() throws Exception {
        mount((context, request, reply) -> reply.send(new Source((int) WireReader.findNumber(3, request))));
        for (int round = 0; round < 30; round++) {
            int pairs = round % 2 == 0 ? 8 : 30;
            var request = RangeRequest.newBuilder().setLimit(pairs).build();
            var calls = Stream.generate(
                            () -> KVGrpc.newFutureStub(fixture.channel).range(request))
                    .limit(6)
                    .toList();
            for (int i = 0; i < calls.size(); i += 2) {
                assertThat(calls.get(i).get().getKvsList())
                        .hasSize(pairs)
                        .allMatch(pair -> pair.getValue().toStringUtf8().equals(VALUE));
                calls.get(i + 1).cancel(true);
            }
        }
    }

    @Test
    void aMessageBeyondTwoGigabytesIsRefused() {
        serve(30_000);

        assertThatThrownBy(() -> ClientCalls.blockingUnaryCall(
                        fixture.channel,
                        KVGrpc.getRangeMethod(),
                        CallOptions.DEFAULT,
                        RangeRequest.getDefaultInstance()))
                .hasMessageStartingWith("RESOURCE_EXHAUSTED: trying to send message larger than max");
    }

    /** Answers ranges with the given number of pairs. */
    private Source serve(int pairs) {
        var source = new Source(pairs);
        mount((context, request, reply) -> reply.send(source));
        return source;
    }

    private void mount(UnaryHandler handler) {
        mount("etcdserverpb.KV", new RpcMethod.Unary("Range", MethodAccess.EVERYBODY, handler));
    }

    private void mount(String service, RpcMethod method) {
        // The last mounted service is used.
        fixture.mounts.mount(new RpcService() {
            @Override
            public String name() {
                return service;
            }

            @Override
            public List<RpcMethod> methods() {
                return List.of(method);
            }
        });
    }

    private static final class Source implements LargeMessage {
        private final Bytes pair;
        private final int pairs;
        private final AtomicLong produced = new AtomicLong();
        private final CountDownLatch released = new CountDownLatch(1);
        private int failAt = -1;

        Source(int pairs) {
            this(
                    pairs,
                    new WireWriter(PAIR_BYTES + 16)
                            .message(2, kv -> kv.string(5, VALUE))
                            .toBytes());
        }

        Source(int pairs, Bytes pair) {
            this.pair = pair;
            this.pairs = pairs;
        }

        /** Waits until the production has started and then stopped for a while. */
        void awaitStandstill() throws InterruptedException {
            long before = -1;
            while (produced.get() == 0 || produced.get() != before) {
                before = produced.get();
                assertThat(released.await(1, TimeUnit.SECONDS)).isFalse();
            }
        }

        @Override
        public long length() {
            return (long) pairs * pair.length();
        }

        @Override
        public long partBytesMax() {
            return pair.length();
        }

        @Override
        public void read(ByteBuffer target) {
            while (pair.length() <= target.remaining() && produced.get() < length()) {
                if (produced.get() / pair.length() == failAt) {
                    throw new IllegalStateException("the disk is gone");
                }
                produced.addAndGet(pair.length());
                target.put(pair.asByteBuffer());
            }
        }

        @Override
        public void rewind() {
            produced.set(0);
        }

        @Override
        public void release() {
            released.countDown();
        }
    }
}
