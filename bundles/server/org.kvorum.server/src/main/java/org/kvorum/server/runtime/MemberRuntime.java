// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.runtime;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Environment;
import org.kvorum.api.env.FailPoints;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.api.telemetry.Tracer;
import org.kvorum.concurrent.Futures;
import org.kvorum.concurrent.Ticker;
import org.kvorum.server.settings.ServerSettings;

/**
 * The settings, loops and telemetry of a member. They exist before its data is opened. Thread-safe.
 *
 * @param tracer returns the tracer; {@code null} while there is none
 */
public record MemberRuntime(
        ServerSettings options,
        Environment environment,
        Metrics metrics,
        Supplier<@Nullable Tracer> tracer,
        Loops loops,
        Watchdog watchdog,
        Lifecycle lifecycle) {
    public Ticker ticker() {
        return environment.ticker();
    }

    public FailPoints failPoints() {
        return environment.failPoints();
    }

    /** Stops the member after a fatal error. */
    public void fail(Throwable cause) {
        lifecycle.fail(cause);
    }

    /** Runs a job that may block or take long. */
    public <T> CompletableFuture<T> offload(Callable<T> job) {
        var result = new CompletableFuture<T>();
        loops.jobs().execute(() -> Futures.complete(result, job));
        return lifecycle.track(result);
    }
}
