// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.rpc;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.bytes.wire.WireReader;
import org.kvorum.bytes.wire.WireWriter;

/** The token of a user. Logs in when there is none; calls that need it meanwhile share that login. Thread-safe. */
final class TokenCache {
    private static final CallOptions LOGIN = CallOptions.within(Duration.ofSeconds(10))
            .with(CallOptions.REQUIRE_LEADER)
            .hedged(Duration.ofSeconds(2));

    /** The last one comes after authentication was enabled, while the client had no token. */
    private static final List<ErrorCode> STALE =
            List.of(ErrorCode.INVALID_AUTH_TOKEN, ErrorCode.AUTH_OLD_REVISION, ErrorCode.USER_EMPTY);

    private final Credentials credentials;
    private final RpcClient client;
    private final AtomicLong outages = new AtomicLong();
    private final AtomicReference<@Nullable CompletableFuture<String>> latest = new AtomicReference<>();

    TokenCache(Credentials credentials, RpcClient client) {
        this.credentials = credentials;
        this.client = client;
    }

    Credentials credentials() {
        return credentials;
    }

    /** Completes with the token; with an empty string if none is needed. */
    CompletableFuture<String> token() {
        if (credentials.user().isEmpty()) {
            return CompletableFuture.completedFuture(credentials.token());
        }
        var known = latest.get();
        if (known != null && !known.isCompletedExceptionally()) {
            return known;
        }
        var next = new CompletableFuture<String>();
        if (!latest.compareAndSet(known, next)) {
            return token();
        }
        var request = new WireWriter(64).string(1, credentials.user()).string(2, credentials.password());
        var _ = client.call(ApiMethod.AUTHENTICATE, request.toBytes(), LOGIN)
                .thenApply(response -> WireReader.findText(2, response))
                .whenComplete((token, failure) -> {
                    if (failure == null || Errors.is(failure, ErrorCode.AUTH_NOT_ENABLED)) {
                        next.complete(failure == null ? token : "");
                    } else {
                        next.completeExceptionally(failure);
                    }
                });
        return next;
    }

    /** Returns whether the text of an error says that a new login would help. */
    boolean isStale(String error) {
        return !credentials.user().isEmpty() && STALE.stream().anyMatch(stale -> error.endsWith(stale.text()));
    }

    /** Returns whether a token is neither rejected nor replaced. */
    @SuppressWarnings("ReferenceEquality")
    boolean isCurrent(CompletableFuture<String> token) {
        return credentials.user().isEmpty() || latest.get() == token;
    }

    /**
     * Forgets a simple token if the cluster may have been restored. Such a token ends with a Raft index, and etcd does
     * not reject it, but waits until it has applied that index.
     */
    void doubt(CompletableFuture<String> token) {
        if (token.isDone() && !token.isCompletedExceptionally() && token.join().matches("\\w+\\.\\d+")) {
            forget(token);
        }
    }

    /** Doubts the token after each outage. */
    void countOutages(long total) {
        var known = latest.get();
        if (outages.get() < total && outages.getAndSet(total) < total && known != null) {
            doubt(known);
        }
    }

    /** Forgets a token that a member has rejected, unless it is already replaced. */
    void forget(CompletableFuture<String> token) {
        latest.compareAndSet(token, null);
    }
}
