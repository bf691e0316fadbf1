// SPDX-License-Identifier: Apache-2.0
package org.kvorum.sharedconfig;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.kvorum.api.client.status.ProblemSource;
import org.kvorum.client.spi.ClientRuntime;
import org.kvorum.concurrent.Cancellable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The current problems of a subscription. Each is logged when it appears. Thread-safe; never waits for other code. */
final class Problems implements ProblemSource {
    private static final Logger LOG = LoggerFactory.getLogger(Problems.class);
    private static final Duration SLOW = Duration.ofSeconds(5);

    private final String subscription;
    private final ClientRuntime runtime;
    private final Map<Object, Map<String, String>> bySource = new ConcurrentHashMap<>();
    private volatile boolean closed;

    Problems(String subscription, ClientRuntime runtime) {
        this.subscription = subscription;
        this.runtime = runtime;
    }

    /** Replaces the problems that one source has found. They are given by PID, key or prefix. */
    void set(Object source, Map<String, String> problems) {
        var before = problems.isEmpty() ? bySource.remove(source) : bySource.put(source, Map.copyOf(problems));
        problems.forEach((name, problem) -> {
            if (!closed && (before == null || !problem.equals(before.get(name)))) {
                LOG.atWarn()
                        .addKeyValue("subscription", subscription)
                        .addKeyValue("name", name)
                        .addKeyValue("reason", problem)
                        .log("a shared configuration is not applied");
            }
        });
    }

    /** Reports a problem if a step takes too long. The caller cancels the result when the step has ended. */
    Cancellable ifSlow(String name, String problem) {
        var step = new CompletableFuture<Boolean>();
        var timer = runtime.schedule(SLOW, () -> {
            set(step, Map.of(name, problem));
            var _ = step.thenRun(() -> set(step, Map.of()));
        });
        return () -> {
            timer.cancel();
            step.complete(true);
        };
    }

    SortedMap<String, String> byName() {
        var all = new TreeMap<String, String>();
        bySource.values().forEach(each -> each.forEach((name, text) -> all.merge(name, text, (a, b) -> a + "; " + b)));
        return all;
    }

    /** Omits the messages of the JSON parser, because they may quote a secret. */
    @Override
    public List<String> problems() {
        return byName().entrySet().stream()
                .map(each -> each.getKey() + ": " + each.getValue().replaceFirst("(?s)^(invalid, [^:]*):.*", "$1"))
                .toList();
    }

    void close() {
        closed = true;
    }
}
