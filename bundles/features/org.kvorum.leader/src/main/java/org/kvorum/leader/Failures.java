// SPDX-License-Identifier: Apache-2.0
package org.kvorum.leader;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.kvorum.leader.Dependent.State;

/**
 * Remembers which components did not run while this framework led, and decides when to try them again. Times are in
 * nanoseconds. Not thread-safe.
 */
final class Failures {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long BACKOFF_MAX = 30 * SECOND;
    private static final long DISRUPTIVE_BACKOFF_MAX = 3600 * SECOND;

    private final long ttl;
    private final long activationTimeout;
    private final Map<String, Failure> failures = new HashMap<>();

    /** Since when each component should have been running. */
    private final Map<String, Long> due = new HashMap<>();

    private static final class Failure {
        int version;
        String reason = "";

        /** Whether the component counts as unable to run. */
        boolean current;

        long failedAt;
        int count;
        long restartedAt;
        int restarts;
    }

    Failures(Duration ttl, Duration activationTimeout) {
        this.ttl = ttl.toNanos();
        this.activationTimeout = activationTimeout.toNanos();
    }

    /** Records the state of the components. A new bundle, configuration or reference deletes a failure. */
    void observe(List<Dependent> components, boolean leading, long now) {
        var present = components.stream()
                .filter(each -> each.state() != State.BLOCKED)
                .collect(Collectors.toMap(Dependent::name, Dependent::version, (first, second) -> first));
        failures.entrySet().removeIf(each -> !Objects.equals(present.get(each.getKey()), each.getValue().version));
        due.keySet().removeIf(name -> !leading || !present.containsKey(name));
        for (var each : components) {
            if (!leading || each.state() == State.BLOCKED) {
                continue;
            }
            if (each.runs()) {
                due.remove(each.name());
                // A delayed component may fail again at its next use, so it keeps its backoff.
                failures.computeIfPresent(each.name(), (name, failure) -> {
                    failure.current = false;
                    return each.state() == State.ACTIVE ? null : failure;
                });
            } else if (each.state() == State.FAILED
                    || now - due.computeIfAbsent(each.name(), name -> now) >= activationTimeout) {
                var failure = failures.computeIfAbsent(each.name(), name -> new Failure());
                failure.version = each.version();
                failure.reason = each.reason();
                failure.failedAt = now;
                if (!failure.current) {
                    failure.current = true;
                    failure.count++;
                    failure.restartedAt = now;
                }
            }
        }
    }

    /** Returns why a component counts as unable to run. */
    Optional<String> current(Dependent component) {
        return Optional.ofNullable(failures.get(component.name()))
                .filter(each -> each.current)
                .map(each -> each.reason);
    }

    /** Returns the last failure of a component, also after its backoff. */
    Optional<String> last(Dependent component) {
        return Optional.ofNullable(failures.get(component.name())).map(each -> each.reason);
    }

    /**
     * Lets a component count as runnable again, if its backoff is over.
     *
     * @param disruptive whether another attempt would interrupt components that run
     */
    void expire(Dependent component, boolean disruptive, long now) {
        var failure = failures.get(component.name());
        if (failure != null && now - failure.failedAt >= backoff(failure.count - 1, disruptive)) {
            failure.current = false;
        }
    }

    /** Returns whether the leader should restart a failed component now, and counts that attempt. */
    boolean takeRestart(Dependent component, long now) {
        var failure = failures.get(component.name());
        if (failure == null
                || !failure.current
                || now - failure.restartedAt < backoff(failure.restarts, component.shared())) {
            return false;
        }
        failure.restartedAt = now;
        failure.restarts++;
        return true;
    }

    private long backoff(int attempts, boolean disruptive) {
        return (long)
                (disruptive
                        ? Math.min(Math.scalb(6.0 * ttl, attempts), (double) DISRUPTIVE_BACKOFF_MAX)
                        : Math.min(Math.scalb((double) SECOND, attempts), (double) BACKOFF_MAX));
    }
}
