// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.bytes.Bytes;
import org.kvorum.client.rpc.Errors;
import org.kvorum.command.DeleteRangeRequest;
import org.kvorum.proto.etcdserverpb.RangeRequest;

class KvProxyTest {
    @Test
    void aResponseThatIsTooLargeDoesNotRefuseItsWrite() {
        var tooLarge = new KvorumException(StatusCode.RESOURCE_EXHAUSTED, "grpc: received message larger than max");
        var proxy = new KvProxy(
                (method, identity, request) -> CompletableFuture.failedFuture(tooLarge), () -> 0, Metrics.none());
        var delete = new DeleteRangeRequest(Bytes.utf8("a"), Bytes.utf8("z"), true);

        var error = proxy.call(ApiMethod.DELETE_RANGE, ClientMetadata.PROXY, delete.encode())
                .handle((response, failure) -> Errors.status(failure))
                .join();

        assertThat(error.code()).isEqualTo(StatusCode.UNKNOWN);
        assertThat(error.text()).contains("may have been applied", "larger than max");
    }

    @Test
    void keepsAnAnswerBeforeTheClientGetsIt() {
        var calls = new AtomicInteger();
        var response = new CompletableFuture<Bytes>();
        var proxy = new KvProxy(
                (method, identity, request) -> {
                    calls.incrementAndGet();
                    return response;
                },
                () -> 0,
                Metrics.none());
        var read = RangeRequest.newBuilder().setKey(ProxyFixture.bytes("a"));
        var next = proxy.call(ApiMethod.RANGE, ClientMetadata.PROXY, Protobuf.encode(read.build()))
                .thenCompose(first -> proxy.call(
                        ApiMethod.RANGE,
                        ClientMetadata.PROXY,
                        Protobuf.encode(read.setSerializable(true).build())));

        response.complete(Bytes.utf8("answer"));

        assertThat(next).isCompletedWithValue(Bytes.utf8("answer"));
        assertThat(calls).hasValue(1);
    }
}
