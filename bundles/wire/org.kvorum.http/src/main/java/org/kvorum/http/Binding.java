// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Origin;
import org.kvorum.http.call.CallHandler;
import org.kvorum.http.web.HttpRouter;
import org.kvorum.text.MemberUrl;

/**
 * What a server serves at some URLs. If two of them differ only in TLS, one port serves both.
 *
 * @param urls where to listen; may be empty
 * @param calls handles gRPC calls; {@code null} to treat them as other requests
 * @param router handles all other requests
 * @param origin who is expected to connect; decides who is rejected first when file descriptors are short
 * @param ready gRPC clients cannot complete their handshakes before this completes
 */
public record Binding(
        List<MemberUrl> urls,
        @Nullable CallHandler calls,
        HttpRouter router,
        Origin origin,
        CompletableFuture<Void> ready) {
    /** Creates a binding that is ready immediately. */
    public Binding(List<MemberUrl> urls, @Nullable CallHandler calls, HttpRouter router, Origin origin) {
        this(urls, calls, router, origin, CompletableFuture.completedFuture(null));
    }
}
