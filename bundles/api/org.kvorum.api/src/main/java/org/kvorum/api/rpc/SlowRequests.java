// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.rpc;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.osgi.annotation.versioning.ProviderType;

/** The last slow requests of a member, newest first. The edge registers this service for each member. Thread-safe. */
@ProviderType
@FunctionalInterface
public interface SlowRequests {
    /**
     * Returns requests that took longer than {@code --warning-unary-request-duration}, at most one of each ten
     * milliseconds.
     */
    List<SlowRequest> latest();

    /**
     * A slow request.
     *
     * @param client the address of the client
     * @param method the full name of the method
     * @param content the request in words, with keys but without values
     * @param requestBytes the size of the request
     * @param responseBytes the size of the response
     */
    record SlowRequest(
            Instant start,
            Duration duration,
            String client,
            String method,
            String content,
            long requestBytes,
            long responseBytes) {}
}
