// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.env.FailPoints;
import org.kvorum.api.rpc.RpcMethod;
import org.kvorum.api.rpc.UnaryReply;
import org.kvorum.bytes.Bytes;
import org.kvorum.proto.etcdserverpb.DeleteRangeRequest;
import org.kvorum.proto.etcdserverpb.PutRequest;
import org.kvorum.proto.etcdserverpb.RangeRequest;
import org.kvorum.proto.etcdserverpb.RangeResponse;
import org.kvorum.proto.etcdserverpb.RequestOp;
import org.kvorum.proto.etcdserverpb.TxnRequest;
import org.kvorum.rpc.fake.FakeContext;
import org.kvorum.rpc.fake.FakeMember;

/** Which calls are repeated, if the transport drops every response that it may. */
@Timeout(60)
final class KvServiceTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("k");
    private static final RangeRequest RANGE =
            RangeRequest.newBuilder().setKey(KEY).build();
    private static final PutRequest PUT = PutRequest.newBuilder().setKey(KEY).build();
    private static final RequestOp READ =
            RequestOp.newBuilder().setRequestRange(RANGE).build();

    private final KvService service = new KvService(new FakeMember(), 128, 1 << 20, FailPoints.NONE);
    private FakeContext context = new FakeContext(Caller.process(), "");

    @Test
    void aRepeatedRangeReadsAgain() throws Exception {
        var range = call("Range", RANGE);
        call("Put", PUT).sent.join();

        range.dropped.join().run();

        assertThat(RangeResponse.parseFrom(range.sent.join().toByteArray()).getCount())
                .isOne();
    }

    @Test
    void aCanceledCallEndsWithoutAnotherRead() {
        context = new FakeContext(Caller.process(), "", true);
        var txn = call("Txn", TxnRequest.newBuilder().addSuccess(READ).build());

        txn.dropped.join().run();

        assertThat(txn.failed.join().code()).isEqualTo(StatusCode.CANCELED);
    }

    @Test
    void aWriteIsNeverRepeated() {
        var write = RequestOp.newBuilder().setRequestPut(PUT);
        for (var reply : new Reply[] {
            call("Put", PUT),
            call("DeleteRange", DeleteRangeRequest.newBuilder().setKey(KEY).build()),
            call(
                    "Txn",
                    TxnRequest.newBuilder().addSuccess(READ).addSuccess(write).build()),
            call(
                    "Txn",
                    TxnRequest.newBuilder().addSuccess(READ).addFailure(write).build())
        }) {
            assertThat(CompletableFuture.anyOf(reply.sent, reply.dropped, reply.failed)
                            .join())
                    .isInstanceOf(Bytes.class);
        }
    }

    private Reply call(String name, MessageLite request) {
        var method = (RpcMethod.Unary) service.methods().stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow();
        var reply = new Reply();
        method.handler().handle(context, Bytes.wrap(request.toByteArray()), reply);
        return reply;
    }

    /** Drops the first response that may be repeated. */
    private static final class Reply implements UnaryReply {
        final CompletableFuture<Bytes> sent = new CompletableFuture<>();
        final CompletableFuture<Runnable> dropped = new CompletableFuture<>();
        final CompletableFuture<RpcException> failed = new CompletableFuture<>();

        @Override
        public void send(Bytes response) {
            sent.complete(response);
        }

        @Override
        public void sendOrRepeat(Bytes response, Runnable repeat) {
            if (!dropped.complete(repeat)) {
                send(response);
            }
        }

        @Override
        public void fail(RpcException error) {
            failed.complete(error);
        }
    }
}
