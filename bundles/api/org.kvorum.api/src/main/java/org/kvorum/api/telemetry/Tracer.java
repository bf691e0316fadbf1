// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.telemetry;

import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Records the path of sampled requests through a member: through the client edge, Raft, the log and the store. A member
 * uses the service that has its {@linkplain org.kvorum.api.member.KvorumMember#NAME name}, while there is one.
 * Thread-safe; must not block.
 */
@ConsumerType
public interface Tracer {
    /**
     * Begins the span of a client's request.
     *
     * @param parent the W3C {@code traceparent} header, or an empty string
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

    /** A step of a sampled request. It lasts until {@link #end}, which any thread may call. */
    @ConsumerType
    public interface Span {
        /**
         * Returns what other members need to continue the trace: the id of the trace (16 bytes), the id of the span (8
         * bytes), and the W3C trace flags.
         */
        Bytes context();

        /** Ends the span. The error is empty after a success. */
        void end(String error);
    }
}
