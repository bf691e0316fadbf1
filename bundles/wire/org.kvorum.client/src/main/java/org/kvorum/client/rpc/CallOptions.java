// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.rpc;

import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import org.kvorum.api.client.KvorumException;

/**
 * The options of a unary call.
 *
 * @param timeout the time for the whole call, with connecting, login and retries; zero for no limit
 * @param metadata further values by lower-case name
 * @param idempotent whether the call may be retried after an unknown outcome, although its method can write
 * @param retries whether the call is retried where that is safe; if not, only when it could not be sent
 * @param hedgingDelay for an idempotent call: after this time without a response, the request is also sent to another
 *     member, and the first response counts. The delay doubles each time. Zero for no hedging
 * @param attempts is notified of each attempt that fails, also of the last one
 */
public record CallOptions(
        Duration timeout,
        Map<String, String> metadata,
        boolean idempotent,
        boolean retries,
        Duration hedgingDelay,
        Consumer<KvorumException> attempts) {
    /** The metadata that makes a member without a leader reject a call immediately, and end a stream. */
    public static final Map<String, String> REQUIRE_LEADER = Map.of("hasleader", "true");

    /**
     * The name of the metadata for a call that can be repeated for fewer keys. A network connection fails it with
     * {@code ResourceExhausted} instead of receiving a response of more than 8 MiB.
     */
    public static final String PAGE = "kvorum-page";

    /** Returns options with only a timeout; zero for no limit. */
    public static CallOptions within(Duration timeout) {
        return new CallOptions(timeout, Map.of(), false, true, Duration.ZERO, failure -> {});
    }

    /** Returns these options with other metadata. */
    public CallOptions with(Map<String, String> otherMetadata) {
        return new CallOptions(timeout, otherMetadata, idempotent, retries, hedgingDelay, attempts);
    }

    /** Returns these options for a request that is idempotent, or for one that is not. */
    public CallOptions idempotent(boolean harmless) {
        return new CallOptions(timeout, metadata, harmless, retries, hedgingDelay, attempts);
    }

    /** Returns these options for an idempotent request that must not wait for a member that does not respond. */
    public CallOptions hedged(Duration delay) {
        return new CallOptions(timeout, metadata, true, retries, delay, attempts);
    }

    /** Returns these options for a caller that retries calls itself, such as a proxy: the first response counts. */
    public CallOptions once() {
        return new CallOptions(timeout, metadata, idempotent, false, hedgingDelay, attempts);
    }

    /** Returns these options with a listener for failed attempts. */
    public CallOptions onFailure(Consumer<KvorumException> listener) {
        return new CallOptions(timeout, metadata, idempotent, retries, hedgingDelay, listener);
    }
}
