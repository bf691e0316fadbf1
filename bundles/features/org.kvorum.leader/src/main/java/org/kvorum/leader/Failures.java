// SPDX-License-Identifier: Apache-2.0
package org.kvorum.leader;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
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

    /** The fields below describe the current leadership. These components should be running, and are not. */
    private final Map<String, Due> due = new HashMap<>();

    private final Set<String> started = new HashSet<>();

    /** The reasons of the components that are blocked, and have never started. */
    private final Map<String, String> blocked = new HashMap<>();

    private record Due(State state, long deadline) {}

    private static final class Failure {
        int version;
        String reason = "";

        /** Whether the component counts as unable to run. */
        boolean current;

        long failedAt;
        int count;
        long restartedAt;
        int restarts;

        /** Each one doubles the activation timeout, so that a slow component starts in the end. */
        int timeouts;
    }

    Failures(Duration ttl, Duration activationTimeout) {
        this.ttl = ttl.toNanos();
        this.activationTimeout = activationTimeout.toNanos();
    }

    /** Records the state of the components. A new bundle or configuration deletes a failure. */
    void observe(List<Dependent> components, boolean leading, long now) {
        var present = components.stream()
                .collect(Collectors.toMap(Dependent::name, Dependent::version, (first, second) -> first));
        failures.entrySet().removeIf(each -> !Objects.equals(present.get(each.getKey()), each.getValue().version));
        due.keySet().removeIf(name -> !leading || !present.containsKey(name));
        if (leading) {
            blocked.clear();
            components.forEach(each -> observeInLeader(each, now));
            return;
        }
        for (var each : components) {
            // A follower only predicts which services come with the condition. The leader has seen them.
            var reason = blocked.get(each.name());
            if (reason != null && each.state() == State.WAITING) {
                fail(each, reason, now);
            }
        }
        blocked.clear();
        started.clear();
    }

    private void observeInLeader(Dependent component, long now) {
        var name = component.name();
        var state = component.state();
        var failure = failures.get(name);
        var before = due.remove(name);
        if (component.runs()) {
            if (started.add(name)) {
                // The others may have waited for this one, so their timeouts restart.
                due.values().removeIf(each -> now - each.deadline() < 0);
            }
            if (failure != null) {
                failure.current = false;
                // A delayed component may fail again at its next use, so it keeps its backoff.
                if (state == State.ACTIVE) {
                    failure.count = 0;
                    failure.restarts = 0;
                }
            }
        } else if (state == State.FAILED) {
            fail(component, component.reason(), now);
        } else if (state == State.BLOCKED) {
            if (!started.contains(name)) {
                blocked.put(name, component.reason());
            }
        } else if (before == null || (before.state() == State.WAITING && state == State.ACTIVATING)) {
            due.put(name, new Due(state, now + (activationTimeout << (failure == null ? 0 : failure.timeouts))));
        } else {
            due.put(name, before);
            if (isOverdue(component, now)) {
                int added = current(component).isEmpty() ? 1 : 0;
                fail(component, component.reason(), now).timeouts += added;
            }
        }
    }

    private Failure fail(Dependent component, String reason, long now) {
        var failure = failures.computeIfAbsent(component.name(), name -> new Failure());
        failure.version = component.version();
        failure.reason = reason;
        failure.failedAt = now;
        if (!failure.current) {
            failure.current = true;
            failure.count++;
            failure.restartedAt = now;
        }
        return failure;
    }

    /** Returns whether the current activation of a component has timed out. */
    boolean isOverdue(Dependent component, long now) {
        var expected = due.get(component.name());
        return expected != null && now - expected.deadline() >= 0;
    }

    /** Returns why a component counts as unable to run. */
    Optional<String> current(Dependent component) {
        return Optional.ofNullable(failures.get(component.name()))
                .filter(each -> each.current)
                .map(each -> each.reason);
    }

    /** Returns the last failure of a component, also after its backoff. */
    Optional<String> last(Dependent component) {
        return Optional.ofNullable(failures.get(component.name()))
                .filter(each -> each.count > 0)
                .map(each -> each.reason);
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
