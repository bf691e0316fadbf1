// SPDX-License-Identifier: Apache-2.0
package org.kvorum.leader;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.client.Client;
import org.kvorum.api.client.Get;
import org.kvorum.client.spi.ClientRuntime;
import org.osgi.framework.BundleContext;
import org.slf4j.LoggerFactory;

/** Has the condition {@code kvorum.connected} until linearizable reads have failed for a timeout. Thread-safe. */
final class Connectivity {
    private static final Duration INTERVAL = Duration.ofSeconds(1), RETRY_INTERVAL = Duration.ofMillis(100);

    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
    private final CompletableFuture<?> finished;
    private volatile CompletableFuture<?> read = closed;

    Connectivity(BundleContext context, Client client, String key, Duration timeout) {
        finished = Tasks.start("connectivity", () -> {
            while (!closed.isDone()) {
                if (responds(client, key, timeout)) {
                    var condition = new ConditionService(context, "kvorum.connected", Map.of(), () -> {});
                    boolean connected = true;
                    while (connected) {
                        connected = !Tasks.await(closed, INTERVAL) && responds(client, key, timeout);
                    }
                    if (!closed.isDone()) {
                        LoggerFactory.getLogger(Connectivity.class).warn("this framework is not connected to a quorum");
                    }
                    condition.unregister().join();
                }
            }
        });
    }

    /** A read fails immediately during a Raft election, so it is retried until the timeout. */
    private boolean responds(Client client, String key, Duration timeout) {
        var ticker = ClientRuntime.of(client).scheduler();
        long deadline = ticker.nanos() + timeout.toNanos();
        do {
            read = client.keyValue().get(Get.key(key).countOnly());
            if (!closed.isDone() && Tasks.await(read, Duration.ofNanos(deadline - ticker.nanos()))) {
                return true;
            }
            read.cancel(false);
        } while (!Tasks.await(closed, RETRY_INTERVAL) && ticker.nanos() - deadline < 0);
        return false;
    }

    void close() {
        closed.complete(true);
        read.cancel(false);
        Tasks.await(finished, Tasks.STOP_TIMEOUT);
    }
}
