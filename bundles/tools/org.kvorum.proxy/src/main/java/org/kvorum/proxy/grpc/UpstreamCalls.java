// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import com.google.protobuf.Message;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.bytes.Bytes;
import org.kvorum.client.rpc.Errors;
import org.kvorum.command.Command;

/** Makes unary calls to the cluster. Thread-safe; never blocks. */
@FunctionalInterface
interface UpstreamCalls {
    /** Makes a call. {@link Errors#status} converts its failure for a client. Cancelling it cancels the call. */
    CompletableFuture<Bytes> call(ApiMethod method, ClientMetadata identity, Bytes request);

    /** Makes a call of the proxy itself, and decodes its response. */
    default <A extends Message> CompletableFuture<A> ask(Command request, A response) {
        return call(ApiMethod.of(request), ClientMetadata.PROXY, request.encode())
                .thenApply(reply -> Protobuf.decode(response, reply));
    }

    /** Passes the cancellation of the last of several dependent futures on to the first one. Returns the last one. */
    static <T> CompletableFuture<T> linked(CompletableFuture<?> first, CompletableFuture<T> last) {
        var _ = last.whenComplete((result, failure) -> {
            if (last.isCancelled()) {
                first.cancel(false);
            }
        });
        return last;
    }
}
