// SPDX-License-Identifier: Apache-2.0
package org.kvorum.concurrent;

import java.net.ConnectException;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Tries the addresses of a server one after another. */
public final class Failover {
    private Failover() {}

    /**
     * Returns the first connection that succeeds. If all fail, the result is a refusal only if all addresses have
     * refused: any other error tells more, and leaves open whether the server runs.
     *
     * @param addresses at least one
     * @param connect called on this thread, and then on the thread that ends the previous attempt
     */
    public static <A, T> CompletableFuture<T> first(List<A> addresses, Function<A, CompletableFuture<T>> connect) {
        return attempt(addresses.iterator(), connect, null);
    }

    private static <A, T> CompletableFuture<T> attempt(
            Iterator<A> rest, Function<A, CompletableFuture<T>> connect, @Nullable Throwable earlier) {
        return connect.apply(rest.next()).exceptionallyCompose(failure -> {
            var reported = earlier == null || isRefusal(earlier) ? Futures.unwrap(failure) : earlier;
            return rest.hasNext() ? attempt(rest, connect, reported) : CompletableFuture.failedFuture(reported);
        });
    }

    /** Returns whether a failure or one of its causes shows that no process listens at the address. */
    public static boolean isRefusal(Throwable failure) {
        for (var cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof ConnectException
                    && String.valueOf(cause.getMessage())
                            .toLowerCase(Locale.ROOT)
                            .contains("connection refused")) {
                return true;
            }
        }
        return false;
    }
}
