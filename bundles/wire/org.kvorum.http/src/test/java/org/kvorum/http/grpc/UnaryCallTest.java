// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.MethodAccess;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.rpc.LargeMessage;
import org.kvorum.api.rpc.RpcMethod;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.PutRequest;
import org.kvorum.http.call.InboundMessage;

final class UnaryCallTest {
    private final FakeCall call = new FakeCall();
    private final List<Bytes> handled = new ArrayList<>();

    @Test
    void refusesTwoRequestsInAUnaryCall() {
        var events = call.begin("etcdserverpb.KV", put());

        events.onMessage(InboundMessage.of(Bytes.utf8("a")));
        events.onMessage(InboundMessage.of(Bytes.utf8("b")));
        events.onHalfClose();

        assertThat(handled).isEmpty();
        assertThat(call.ends)
                .extracting(RpcException::text)
                .containsExactly("grpc: received more than one request message");
    }

    @Test
    void answersWithTheExceptionOfAHandler() {
        var events = call.begin("etcdserverpb.KV", put());

        events.onMessage(InboundMessage.of(Bytes.of((byte) 0x0a, (byte) 0x7f)));
        events.onHalfClose();

        assertThat(call.ends).extracting(RpcException::code).containsExactly(StatusCode.INTERNAL);
    }

    /** Clients of Unix domain sockets have no address either. */
    @Test
    void onlyClientsInTheSameProcessMayDoEverything() {
        var kinds = new ArrayList<Caller.Kind>();
        var whoAmI = new RpcMethod.Unary(
                "Who",
                MethodAccess.EVERYBODY,
                (context, request, reply) -> kinds.add(context.caller().kind()));
        for (boolean inProcess : new boolean[] {false, true}) {
            var asked = new FakeCall();
            asked.inProcess = inProcess;
            var events = asked.begin("x.Test", whoAmI);
            events.onMessage(InboundMessage.of(Bytes.EMPTY));
            events.onHalfClose();
        }

        assertThat(kinds).containsExactly(Caller.Kind.UNKNOWN, Caller.Kind.PROCESS);
    }

    @Test
    void endsTheCallAfterALongMessage() {
        var events = new ArrayList<String>();
        var message = message(1, () -> events.add("read"), () -> events.add("release"));
        var contexts = new ArrayList<CallContext>();
        var read =
                call.begin("x.Test", new RpcMethod.Unary("Read", MethodAccess.EVERYBODY, (context, request, reply) -> {
                    contexts.add((CallContext) context);
                    reply.send(message);
                }));

        read.onMessage(InboundMessage.of(Bytes.EMPTY));
        read.onHalfClose();

        assertThat(events).containsExactly("read", "release");
        assertThat(contexts.get(0).counted().hasEnded()).isTrue();
    }

    /** The message keeps its revision from being compacted. */
    @Test
    @Timeout(60)
    void releasesALongMessageIfDirectMemoryRunsOut() throws InterruptedException {
        var released = new CountDownLatch(1);
        Runnable allocate = () -> {
            throw new OutOfMemoryError("Cannot reserve direct buffer memory");
        };
        var message = message(2 << 20, allocate, released::countDown);
        var read = call.begin(
                "x.Test",
                new RpcMethod.Unary("Read", MethodAccess.EVERYBODY, (context, request, reply) -> reply.send(message)));

        read.onMessage(InboundMessage.of(Bytes.EMPTY));
        read.onHalfClose();

        released.await();
        assertThat(call.ends).extracting(RpcException::code).containsExactly(StatusCode.UNKNOWN);
    }

    private static LargeMessage message(long length, Runnable onRead, Runnable onRelease) {
        return new LargeMessage() {
            @Override
            public long length() {
                return length;
            }

            @Override
            public long partBytesMax() {
                return 1;
            }

            @Override
            public void read(ByteBuffer target) {
                onRead.run();
                target.put((byte) 1);
            }

            @Override
            public void release() {
                onRelease.run();
            }
        };
    }

    private RpcMethod put() {
        return new RpcMethod.Unary("Put", MethodAccess.EVERYBODY, (context, request, reply) -> {
            handled.add(PutRequest.decode(request).key());
            reply.send(Bytes.EMPTY);
        });
    }
}
