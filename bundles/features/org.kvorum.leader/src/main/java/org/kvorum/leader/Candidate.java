// SPDX-License-Identifier: Apache-2.0
package org.kvorum.leader;

import java.util.List;
import java.util.stream.Stream;
import org.kvorum.leader.Singletons.Readiness;

/**
 * The state machine of one framework in one election. It only decides; {@link Campaign} observes and acts. Times are in
 * nanoseconds. Not thread-safe.
 */
final class Candidate {
    static final long SECOND = 1_000_000_000L;

    /** An ordinary activation, deactivation or update of a bundle is over within this time. */
    static final long TIME_LIMIT = 3 * SECOND;

    /** Also how long a framework must wait in the queue or lead, until its failures are forgotten. */
    static final long BACKOFF_MAX = 30 * SECOND;

    /** The condition exists from {@code STARTING} to {@code STOPPING}, and only the end of that releases the lock. */
    enum State {
        /** Has no key: a singleton cannot run, or the backoff is not over. */
        STANDBY,
        /** Waits for the lock. */
        CANDIDATE,
        /** Registers the condition, and waits until the singletons run. */
        STARTING,
        LEADER,
        /** Unregisters the condition. */
        STOPPING,
        CLOSED
    }

    /** What this framework has got for its request of the lock. */
    enum Lock {
        NONE,
        HELD,
        LOST
    }

    /** What an operator or the framework demands. */
    enum Demand {
        NONE,
        RESIGN,
        CLOSE
    }

    /** What a step is based on; {@code busy} while application code delays the start or the end of a leadership. */
    record Facts(Readiness singletons, Lock lock, boolean busy, Demand demand) {}

    private final long ttl;
    private State state = State.STANDBY;
    private Facts facts = new Facts(Readiness.BLOCKED, Lock.NONE, false, Demand.NONE);

    /** When the state or the facts have last changed. */
    private long changedAt;

    private long retryAt;
    private long backoff = SECOND;
    private String failure = "";

    Candidate(long ttl, long now) {
        this.ttl = ttl;
        this.changedAt = now;
        this.retryAt = now;
    }

    /** Makes at most one transition, and returns the state. The detail explains the facts to an operator. */
    State step(Facts observed, String detail, long now) {
        changedAt = observed.equals(facts) ? changedAt : now;
        facts = observed;
        var next = switch (state) {
            case STANDBY ->
                facts.demand() == Demand.CLOSE
                        ? State.CLOSED
                        : facts.singletons() != Readiness.BLOCKED && now - retryAt >= 0 ? State.CANDIDATE : state;
            case CANDIDATE -> campaign(detail, now);
            case STARTING, LEADER -> lead(detail, now);
            case STOPPING -> facts.busy() ? state : State.STANDBY;
            case CLOSED -> state;
        };
        changedAt = next == state ? changedAt : now;
        state = next;
        boolean stable = (state == State.CANDIDATE || state == State.LEADER) && now - changedAt >= BACKOFF_MAX;
        backoff = stable ? SECOND : backoff;
        failure = stable || state == State.LEADER ? "" : failure;
        return state;
    }

    private State campaign(String detail, long now) {
        if (facts.demand() == Demand.CLOSE || facts.singletons() == Readiness.BLOCKED) {
            return State.STANDBY;
        } else if (facts.lock() == Lock.LOST) {
            failure = detail;
            retryAt = now + SECOND;
            return State.STANDBY;
        }
        return facts.lock() == Lock.HELD ? State.STARTING : state;
    }

    private State lead(String detail, long now) {
        if (facts.lock() != Lock.HELD || facts.demand() != Demand.NONE) {
            return State.STOPPING;
        } else if (facts.busy()) {
            return state;
        }
        return switch (facts.singletons()) {
            case RUNNING -> State.LEADER;
            case FAILED -> fail(detail, now);
            // After the registration, this means that a reference has returned no service object. Later, it is an
            // activation on another thread, which must keep the lock.
            case ACTIVATING -> state == State.STARTING && now - changedAt >= ttl ? fail(detail, now) : state;
            case WAITING -> now - changedAt >= TIME_LIMIT ? fail(detail, now) : state;
            case BLOCKED -> now - changedAt >= TIME_LIMIT ? State.STOPPING : state;
        };
    }

    private State fail(String detail, long now) {
        failure = detail;
        retryAt = now + backoff;
        backoff = Math.min(2 * backoff, BACKOFF_MAX);
        return State.STOPPING;
    }

    /** Returns the last failure, and what has exceeded the time limit. */
    List<String> problems(String detail, long now) {
        var overdue = facts.busy()
                ? "A component or a service listener has not returned. Take a thread dump, and restart this framework. "
                        + detail
                : facts.singletons() == Readiness.WAITING ? "" : detail;
        return Stream.of(failure, now - changedAt >= TIME_LIMIT ? overdue.strip() : "")
                .filter(text -> !text.isEmpty())
                .toList();
    }
}
