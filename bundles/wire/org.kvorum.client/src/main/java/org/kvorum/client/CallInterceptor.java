// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client;

import java.util.function.Consumer;
import org.kvorum.api.client.StatusCode;
import org.osgi.annotation.versioning.ConsumerType;
import org.osgi.annotation.versioning.ProviderType;

/**
 * A hook around each call of a client, for metrics, tracing and headers. It also sees the client's own calls, such as
 * lease renewals and logins. A call includes its retries. Watches share a few calls, which last as long as they do.
 *
 * <p>For a request of the application, it runs on the thread that makes the request, so it can read that thread's trace
 * context. It must be thread-safe, and must not block. If it throws, that is logged, and the call continues.
 */
@ConsumerType
@FunctionalInterface
public interface CallInterceptor {
    /** Called before a call is sent. */
    void intercept(Call call);

    /** A call that is about to be sent. Use it only during {@link #intercept}. */
    @ProviderType
    interface Call {
        /** Returns the full name of the gRPC method, such as {@code etcdserverpb.KV/Put}. */
        String method();

        /**
         * Sets a header, such as {@code traceparent}.
         *
         * @throws IllegalArgumentException if the value is not printable ASCII, or the name is invalid or belongs to
         *     the protocol
         */
        void setHeader(String name, String value);

        /**
         * Adds an action that receives the gRPC status when the call has ended. It runs on a thread of the client, and
         * must not block.
         */
        void onEnd(Consumer<StatusCode> action);
    }
}
