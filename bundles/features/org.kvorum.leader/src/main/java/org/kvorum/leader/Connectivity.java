// SPDX-License-Identifier: Apache-2.0
package org.kvorum.leader;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.Client;
import org.kvorum.api.client.Get;
import org.kvorum.client.rpc.Errors;
import org.kvorum.client.spi.ClientRuntime;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Has the condition {@code kvorum.connected} until linearizable reads have failed for a timeout. Thread-safe. */
final class Connectivity {
    private static final Logger LOG = LoggerFactory.getLogger(Connectivity.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1), RETRY_INTERVAL = Duration.ofMillis(100);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

    private final BundleContext context;
    private final Client client;
    private final ClientRuntime runtime;
    private final Dependents dependents;
    private final String key;
    private final Duration timeout;

    /** This object's monitor guards the fields below. */
    private @Nullable ConditionService condition;

    private @Nullable Withdrawal withdrawal;
    private boolean closed;

    Connectivity(BundleContext context, Client client, ServiceComponentRuntime scr, String key, Duration timeout) {
        this.context = context;
        this.client = client;
        this.runtime = ClientRuntime.of(client);
        this.dependents = new Dependents(context, scr, "kvorum.connected");
        this.key = key;
        this.timeout = timeout;
        check();
    }

    private void check() {
        probe(runtime.scheduler().nanos() + timeout.toNanos());
    }

    /** A read fails immediately during a Raft election, so it is retried until the deadline. */
    private synchronized void probe(long deadline) {
        if (closed || runtime.closed().isPresent()) {
            return;
        }
        var scheduler = runtime.scheduler();
        var read = client.keyValue().get(Get.key(key).countOnly());
        var limit = runtime.schedule(
                Duration.ofNanos(Math.max(deadline - scheduler.nanos(), RETRY_INTERVAL.toNanos())),
                () -> read.cancel(false));
        var unused = read.whenCompleteAsync(
                (result, failure) -> {
                    limit.cancel();
                    if (failure != null && scheduler.nanos() - deadline < 0) {
                        runtime.schedule(RETRY_INTERVAL, () -> probe(deadline));
                        return;
                    }
                    runtime.schedule(INTERVAL, this::check);
                    if (failure == null) {
                        register();
                    } else if (withdraw(false).isPresent()) {
                        LOG.atWarn()
                                .addKeyValue(
                                        "error",
                                        read.isCancelled()
                                                ? "no response"
                                                : Errors.of(failure).getMessage())
                                .log("this framework is not connected to a quorum");
                    }
                },
                scheduler.listeners());
    }

    private synchronized void register() {
        if (!closed && condition == null && (withdrawal == null || withdrawal.isFinished())) {
            condition = new ConditionService(context, dependents.id(), Map.of());
        }
    }

    private synchronized Optional<Withdrawal> withdraw(boolean closing) {
        closed |= closing;
        if (condition == null) {
            return Optional.empty();
        }
        withdrawal = new Withdrawal(condition, dependents, runtime.scheduler(), () -> closing, timeout);
        condition = null;
        return Optional.of(withdrawal);
    }

    void close() {
        withdraw(true).ifPresent(started -> started.await(STOP_TIMEOUT));
    }
}
