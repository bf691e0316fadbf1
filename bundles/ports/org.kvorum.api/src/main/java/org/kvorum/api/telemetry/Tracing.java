// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.telemetry;

import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Records the way of sampled requests through all members: through the client edge, Raft, the log and the store. Like
 * the fail points, it exists once in a process, and does nothing until {@link #use} installs a tracer. Thread-safe.
 */
public final class Tracing {
    private static final ThreadLocal<@Nullable Span> CURRENT = new ThreadLocal<>();

    private static volatile @Nullable Tracer tracer;

    /** Creates spans. Thread-safe; must not block. */
    @ConsumerType
    public interface Tracer {
        /**
         * Begins the span of a client's request.
         *
         * @param parent the header {@code traceparent} of the W3C, or an empty text
         * @return {@code null} if the request is not sampled
         */
        @Nullable
        Span request(String method, String parent);

        /**
         * Begins a span below another one.
         *
         * @param parent the context of a span of this member or of another one; see {@link Span#context()}
         */
        Span below(Bytes parent, String name);
    }

    /** A step of a sampled request. It lasts until {@link #end}, which any thread may call. */
    @ConsumerType
    public interface Span {
        /** The length of each context. */
        int CONTEXT_BYTES = 25;

        /**
         * Returns what other members need to continue the trace: the id of the trace (16 bytes), the id of the span (8
         * bytes), and the flags of the W3C.
         */
        Bytes context();

        /** Ends the span. The error is empty after a success. */
        void end(String error);
    }

    private Tracing() {}

    /** Installs a tracer, or removes it with {@code null}. */
    public static void use(@Nullable Tracer now) {
        tracer = now;
    }

    /** Returns whether there is a tracer. */
    public static boolean isOn() {
        return tracer != null;
    }

    /** Begins the span of a client's request; see {@link Tracer#request}. */
    public static @Nullable Span request(String method, String parent) {
        var now = tracer;
        return now == null ? null : now.request(method, parent);
    }

    /**
     * Begins a span below another one; see {@link Tracer#below}. Returns {@code null} without a tracer, or if the
     * context is empty.
     */
    public static @Nullable Span below(Bytes parent, String name) {
        var now = tracer;
        return now == null || parent.isEmpty() ? null : now.below(parent, name);
    }

    /** Runs the handler of a request, so that {@link #step} finds its span. */
    public static void handle(Span request, Runnable handler) {
        CURRENT.set(request);
        try {
            handler.run();
        } finally {
            CURRENT.remove();
        }
    }

    /** Begins a span below the request that this thread handles. Returns {@code null} if that is not sampled. */
    public static @Nullable Span step(String name) {
        var request = tracer == null ? null : CURRENT.get();
        return request == null ? null : below(request.context(), name);
    }
}
