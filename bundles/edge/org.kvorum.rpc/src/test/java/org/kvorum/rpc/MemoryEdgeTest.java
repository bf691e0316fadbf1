// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.kvorum.api.client.rpc.MethodAccess;
import org.kvorum.api.env.MemoryBudget;
import org.kvorum.api.rpc.RpcMethod;
import org.kvorum.api.rpc.RpcService;
import org.kvorum.api.rpc.UnaryReply;
import org.kvorum.bytes.Bytes;
import org.kvorum.itests.support.Await;
import org.kvorum.proto.etcdserverpb.WatchResponse;
import org.kvorum.rpc.call.MemberGate;
import org.kvorum.rpc.fake.FakeMember;

/** Small inputs that become large requests, for a member with a heap of 64 MiB. */
@Timeout(120)
final class MemoryEdgeTest {
    private static final int MEGABYTE = 1_000_000;

    /** The most that idle connections use. */
    private static final int IDLE_BYTES = 64 * 1024;

    private final MemoryBudget budget = new MemoryBudget(64 << 20);
    private final MemoryBudget.Pool pool = budget.pool(MemoryBudget.Share.CONNECTIONS);
    private final EdgeFixture fixture = new EdgeFixture(new FakeMember(), Map.of(), new TestEnvironment(budget));

    @AfterEach
    void close() {
        fixture.close();
    }

    @Test
    void countsCompressedRequestsOfOpenStreamsByTheirContent() {
        var calls = new ArrayList<Call>();
        for (int i = 0; i < 12; i++) {
            calls.add(new Call("etcdserverpb.KV/Put").send(repeated("\n\0", MEGABYTE)));
        }

        assertUsedUp(calls.get(11));
        assertThat(pool.used()).isBetween(6L * MEGABYTE, pool.bytesMax());
        calls.forEach(Call::cancel);
        awaitIdle();
    }

    @Test
    void countsARequestUntilItsAnswerEvenIfTheClientHasLeft() throws Exception {
        var service = new Waiting(new LinkedBlockingQueue<>());
        fixture.mounts.mount(service);
        var replies = new ArrayList<UnaryReply>();
        for (int i = 0; i < 4; i++) {
            var call = new Call("test.Waiting/Wait").send(repeated("\n\0", MEGABYTE));
            call.grpc.halfClose();
            replies.add(service.replies.take());
            call.cancel();
            call.status.join();
        }

        assertUsedUp(new Call("test.Waiting/Wait").send(repeated("\n\0", MEGABYTE)));
        replies.forEach(reply -> reply.send(Bytes.EMPTY));
        awaitIdle();
    }

    @Test
    void refusesATransactionBeforeItBecomesAMillionObjects() {
        assertUsedUp(new Call("etcdserverpb.KV/Txn").send(repeated("\n\0", MEGABYTE)));

        var nested = Bytes.of((byte) 0x12, (byte) 0xc4, (byte) 0x9a, (byte) 0x0c)
                .concat(Bytes.of((byte) 0x22, (byte) 0xc0, (byte) 0x9a, (byte) 0x0c));
        var message = ByteString.copyFrom(nested.toByteArray()).concat(repeated("\n\0", 100_000));
        assertUsedUp(new Call("etcdserverpb.KV/Txn").send(message));
        awaitIdle();
    }

    @Test
    void repetitionsOfAWatchRequestAreOneRequest() throws Exception {
        var call = new Call("etcdserverpb.Watch/Watch");
        for (int i = 0; i < 4; i++) {
            call.send(repeated("\n\0", MEGABYTE));
            assertThat(WatchResponse.parseFrom(call.answers.take()).getWatchId())
                    .isEqualTo(i);
        }
        call.cancel();
        awaitIdle();
    }

    @Test
    void renewalsThatCannotRunWaitInTheirClient() throws Exception {
        var first = new CompletableFuture<Long>();
        fixture.member.answerNextRenewalWith(first);
        assertThat(pool.take(pool.bytesMax() / 4 * 3, pool.bytesMax())).isTrue();
        var call = new Call("etcdserverpb.Lease/LeaseKeepAlive");
        call.grpc.setMessageCompression(false);
        for (int i = 0; i < 150_000; i++) {
            call.send(repeated("\b\1", 1));
        }
        call.grpc.halfClose();
        first.complete(60L);

        assertThat(call.status.join().getCode()).isEqualTo(Status.Code.OK);
        assertThat(call.answers).hasSize(150_000);
    }

    @Test
    void refusesJsonThatWouldBecomeTooLarge() throws Exception {
        var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        for (int objects : new int[] {2_700_000, 200_000}) {
            var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + fixture.port + "/v3/kv/txn"))
                    .POST(HttpRequest.BodyPublishers.ofString("{\"success\":[" + "{},".repeat(objects) + "{}]}"));

            var response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());

            assertThat(response.statusCode()).isEqualTo(429);
            assertThat(response.body()).contains(MemberGate.ERRORS.noMemory().text());
        }
        awaitIdle();
    }

    private static ByteString repeated(String bytes, int count) {
        return ByteString.copyFromUtf8(bytes.repeat(count));
    }

    private static void assertUsedUp(Call call) {
        assertThat(call.status.join().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        assertThat(call.status.join().getDescription())
                .isEqualTo(MemberGate.ERRORS.noMemory().text());
    }

    /** Fails before a claim that nobody releases ends by itself. */
    private void awaitIdle() {
        Await.every(1)
                .atMost(Duration.ofSeconds(22))
                .until(() -> "an idle pool", pool::used, used -> used <= IDLE_BYTES);
        assertThat(pool.used()).isBetween(0L, (long) IDLE_BYTES);
    }

    /** A service that leaves its responses to the test. */
    private record Waiting(BlockingQueue<UnaryReply> replies) implements RpcService {
        @Override
        public String name() {
            return "test.Waiting";
        }

        @Override
        public List<RpcMethod> methods() {
            return List.of(new RpcMethod.Unary(
                    "Wait", MethodAccess.EVERYBODY, (context, request, reply) -> replies.add(reply)));
        }
    }

    /** A call with compressed messages of any content. */
    private final class Call extends ClientCall.Listener<ByteString> {
        final ClientCall<ByteString, ByteString> grpc;
        final BlockingQueue<ByteString> answers = new LinkedBlockingQueue<>();
        final CompletableFuture<Status> status = new CompletableFuture<>();

        Call(String method) {
            var descriptor = MethodDescriptor.newBuilder(new Plain(), new Plain())
                    .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                    .setFullMethodName(method)
                    .build();
            grpc = fixture.channel.newCall(descriptor, CallOptions.DEFAULT.withCompression("gzip"));
            grpc.start(this, new Metadata());
            grpc.request(Integer.MAX_VALUE);
        }

        Call send(ByteString message) {
            grpc.sendMessage(message);
            return this;
        }

        void cancel() {
            grpc.cancel("the client leaves", null);
        }

        @Override
        public void onMessage(ByteString message) {
            answers.add(message);
        }

        @Override
        public void onClose(Status end, Metadata trailers) {
            status.complete(end);
        }
    }

    private static final class Plain implements MethodDescriptor.Marshaller<ByteString> {
        @Override
        public InputStream stream(ByteString message) {
            return message.newInput();
        }

        @Override
        public ByteString parse(InputStream in) {
            try {
                return ByteString.readFrom(in);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
