// SPDX-License-Identifier: Apache-2.0
package org.kvorum.sockets;

import io.netty.channel.ChannelException;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.PrematureChannelClosureException;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Logs unexpected errors in the code that serves a connection, such as a bug or a library of the wrong version.
 * Failures of the network or of the other side are not logged, so that no client can fill the log.
 */
public final class UnexpectedErrors {
    private UnexpectedErrors() {}

    /** Logs the failure with its stack trace if it is a bug. */
    public static void log(String message, @Nullable Throwable failure) {
        if (failure != null && include(failure)) {
            var log = LoggerFactory.getLogger(UnexpectedErrors.class);
            if (log.getName().equals("NOP")) {
                // An application without a provider of SLF4J would only see that its connections close.
                System.getLogger(UnexpectedErrors.class.getName()).log(System.Logger.Level.ERROR, message, failure);
            } else {
                log.error(message, failure);
            }
        }
    }

    /** Returns a callback for a future that logs what it throws. The future itself would swallow it. */
    public static <T> BiConsumer<T, Throwable> logged(BiConsumer<T, Throwable> callback) {
        return (result, failure) -> {
            try {
                callback.accept(result, failure);
            } catch (RuntimeException | Error e) {
                log("failed to handle the result of a request", e);
                throw e;
            }
        };
    }

    /** Logs what the task of a timer throws. Netty would swallow it. Returns the timer. */
    public static <T> ScheduledFuture<T> watched(ScheduledFuture<T> timer) {
        var _ = timer.addListener(done -> {
            if (!done.isCancelled()) {
                log("a connection timer failed", done.cause());
            }
        });
        return timer;
    }

    /** Returns whether the failure is a bug. */
    public static boolean include(Throwable failure) {
        for (var cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof Error) {
                return true;
            }
        }
        // Netty wraps whatever a decoder throws in this very class; its subclasses mean bad input.
        boolean wrapper = failure.getClass() == DecoderException.class || failure instanceof CompletionException;
        if (wrapper && failure.getCause() != null) {
            return include(failure.getCause());
        }
        return failure instanceof RuntimeException
                && !ConnectionFailures.include(failure)
                && !(failure instanceof DecoderException
                        || failure instanceof PrematureChannelClosureException
                        || failure instanceof ChannelException
                        || failure instanceof CancellationException
                        // a loop has stopped
                        || failure instanceof RejectedExecutionException);
    }
}
