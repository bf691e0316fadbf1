// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc;

import com.google.protobuf.MessageLite;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.client.rpc.ResponseStream;
import org.kvorum.api.client.rpc.RpcChannel;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.bytes.Bytes;

/** A call in the same process that sends all its requests at once. */
final class LocalCall implements ResponseStream {
    final AtomicInteger responses = new AtomicInteger();
    final CompletableFuture<String> end = new CompletableFuture<>();

    static LocalCall of(RpcChannel channel, ApiMethod method, List<? extends MessageLite> requests) {
        var call = new LocalCall();
        var stream = channel.open(method.path(), Map.of(), call);
        requests.forEach(request -> stream.next(Bytes.wrap(request.toByteArray())));
        stream.halfClosed();
        return call;
    }

    @Override
    public boolean isReady() {
        return true;
    }

    @Override
    public void send(Bytes response) {
        responses.incrementAndGet();
    }

    @Override
    public void complete() {
        end.complete("OK");
    }

    @Override
    public void fail(RpcException error) {
        end.complete(error.code() + ": " + error.text());
    }
}
