// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import com.google.protobuf.Message;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.kvorum.api.kv.StatusCode;
import org.kvorum.api.rpc.RpcException;
import org.kvorum.bytes.Bytes;

/** Makes unary calls to the cluster. Thread-safe; never blocks. */
@FunctionalInterface
interface Calls {
    /** Makes a call. The future fails with an {@link RpcException}. Cancelling it cancels the call. */
    CompletableFuture<Bytes> call(Method method, Identity identity, Bytes request);

    /** Makes a call of the proxy itself with decoded messages. */
    default <A extends Message> CompletableFuture<A> ask(Method method, Message request, A response) {
        return call(method, Identity.PROXY, Method.encode(request))
                .thenApply(answer -> Method.decode(response, answer));
    }

    /** Passes the cancellation of the last of several dependent futures on to the first one. Returns the last one. */
    static <T> CompletableFuture<T> linked(CompletableFuture<?> first, CompletableFuture<T> last) {
        var unused = last.whenComplete((result, failure) -> {
            if (last.isCancelled()) {
                first.cancel(false);
            }
        });
        return last;
    }

    /** Returns the reason of a failed call. */
    static RpcException reason(Throwable failure) {
        var cause = failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        return cause instanceof RpcException known
                ? known
                : new RpcException(StatusCode.INTERNAL, String.valueOf(cause));
    }
}
