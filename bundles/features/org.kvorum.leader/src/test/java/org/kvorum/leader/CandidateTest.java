// SPDX-License-Identifier: Apache-2.0
package org.kvorum.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.leader.Candidate.BACKOFF_MAX;
import static org.kvorum.leader.Candidate.SECOND;
import static org.kvorum.leader.Candidate.TIME_LIMIT;

import java.util.EnumSet;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.kvorum.leader.Candidate.Demand;
import org.kvorum.leader.Candidate.Facts;
import org.kvorum.leader.Candidate.Lock;
import org.kvorum.leader.Candidate.State;
import org.kvorum.leader.Singletons.Readiness;

final class CandidateTest {
    private static final long TTL = 10 * SECOND;

    /** The clock overflows during the tests. */
    private long now = Long.MAX_VALUE - 2 * SECOND;

    private Candidate candidate = new Candidate(TTL, now);
    private Facts facts = new Facts(Readiness.BLOCKED, Lock.NONE, false, Demand.NONE);

    private State see(Readiness singletons, Lock lock) {
        return see(singletons, lock, false, Demand.NONE);
    }

    private State see(Readiness singletons, Lock lock, boolean busy, Demand demand) {
        facts = new Facts(singletons, lock, busy, demand);
        return after(0);
    }

    private State after(long nanos) {
        now += nanos;
        return candidate.step(facts, detail(), now);
    }

    private String detail() {
        return facts.singletons() == Readiness.RUNNING ? "" : facts.singletons().name();
    }

    private List<String> problems() {
        return candidate.problems(detail(), now);
    }

    private void win() {
        assertThat(see(Readiness.WAITING, Lock.NONE)).isEqualTo(State.CANDIDATE);
        assertThat(see(Readiness.WAITING, Lock.HELD)).isEqualTo(State.STARTING);
    }

    private void lead() {
        win();
        assertThat(see(Readiness.RUNNING, Lock.HELD)).isEqualTo(State.LEADER);
    }

    private void expectBackoff(long seconds) {
        assertThat(see(Readiness.WAITING, Lock.NONE)).isEqualTo(State.STANDBY);
        assertThat(after(seconds * SECOND - 1)).isEqualTo(State.STANDBY);
        assertThat(after(1)).isEqualTo(State.CANDIDATE);
    }

    @Test
    void campaignsOnlyWhileTheSingletonsCanRun() {
        assertThat(after(TIME_LIMIT - 1)).isEqualTo(State.STANDBY);
        assertThat(problems()).isEmpty();
        assertThat(after(1)).isEqualTo(State.STANDBY);
        assertThat(problems()).containsExactly("BLOCKED");
        assertThat(see(Readiness.WAITING, Lock.NONE)).isEqualTo(State.CANDIDATE);
        assertThat(after(TTL)).isEqualTo(State.CANDIDATE);
        assertThat(problems()).isEmpty();
        assertThat(see(Readiness.BLOCKED, Lock.HELD)).isEqualTo(State.STANDBY);
    }

    @Test
    void theBackoffDoublesUntilALeadershipHasLasted() {
        for (int seconds : List.of(1, 2, 4, 8, 16, 30, 30)) {
            lead();
            assertThat(problems()).isEmpty();
            assertThat(see(Readiness.FAILED, Lock.HELD)).isEqualTo(State.STOPPING);
            expectBackoff(seconds);
            assertThat(problems()).containsExactly("FAILED");
        }
        lead();
        assertThat(after(BACKOFF_MAX)).isEqualTo(State.LEADER);
        assertThat(see(Readiness.FAILED, Lock.HELD)).isEqualTo(State.STOPPING);
        expectBackoff(1);
        assertThat(after(BACKOFF_MAX)).isEqualTo(State.CANDIDATE);
        assertThat(problems()).isEmpty();
    }

    @Test
    void aFailedRequestIsReportedAndRetriedEverySecond() {
        assertThat(see(Readiness.WAITING, Lock.NONE)).isEqualTo(State.CANDIDATE);
        for (int i = 0; i < 3; i++) {
            assertThat(see(Readiness.WAITING, Lock.LOST)).isEqualTo(State.STANDBY);
            expectBackoff(1);
            assertThat(problems()).hasSize(1);
        }
    }

    @Test
    void aShortUpdateKeepsTheLeadership() {
        lead();
        assertThat(see(Readiness.BLOCKED, Lock.HELD)).isEqualTo(State.LEADER);
        assertThat(after(TIME_LIMIT - 1)).isEqualTo(State.LEADER);
        assertThat(see(Readiness.RUNNING, Lock.HELD)).isEqualTo(State.LEADER);
        assertThat(see(Readiness.BLOCKED, Lock.HELD)).isEqualTo(State.LEADER);
        assertThat(after(TIME_LIMIT - 1)).isEqualTo(State.LEADER);
        assertThat(after(1)).isEqualTo(State.STOPPING);
    }

    @Test
    void aSingletonThatTheConditionDoesNotStartHasFailed() {
        win();
        assertThat(after(TIME_LIMIT)).isEqualTo(State.STOPPING);
        expectBackoff(1);
        win();
        assertThat(see(Readiness.ACTIVATING, Lock.HELD)).isEqualTo(State.STARTING);
        assertThat(after(TTL - 1)).isEqualTo(State.STARTING);
        assertThat(after(1)).isEqualTo(State.STOPPING);
        expectBackoff(2);
    }

    @Test
    void aHangIsReportedAndKeepsTheLock() {
        win();
        assertThat(see(Readiness.ACTIVATING, Lock.HELD, true, Demand.NONE)).isEqualTo(State.STARTING);
        assertThat(problems()).isEmpty();
        assertThat(after(100 * TTL)).isEqualTo(State.STARTING);
        assertThat(problems()).singleElement().asString().contains("has not returned");
        assertThat(see(Readiness.RUNNING, Lock.HELD)).isEqualTo(State.LEADER);
        assertThat(see(Readiness.ACTIVATING, Lock.HELD)).isEqualTo(State.LEADER);
        assertThat(after(100 * TTL)).isEqualTo(State.LEADER);
        assertThat(problems()).containsExactly("ACTIVATING");
        assertThat(see(Readiness.RUNNING, Lock.HELD, true, Demand.CLOSE)).isEqualTo(State.STOPPING);
        assertThat(after(100 * TTL)).isEqualTo(State.STOPPING);
        assertThat(problems()).singleElement().asString().contains("has not returned");
        assertThat(see(Readiness.WAITING, Lock.HELD, false, Demand.CLOSE)).isEqualTo(State.STANDBY);
        assertThat(after(0)).isEqualTo(State.CLOSED);
    }

    @Test
    void noFactsSeparateTheConditionFromTheLock() {
        var random = new SplittableRandom(1);
        var leading = EnumSet.of(State.STARTING, State.LEADER);
        var seen = EnumSet.noneOf(State.class);
        var state = State.STANDBY;
        for (int i = 0; i < 20_000; i++) {
            var before = state;
            state = random.nextBoolean()
                    ? after(random.nextLong(2 * TTL))
                    : see(
                            pick(random, Readiness.values()),
                            pick(random, Lock.values()),
                            random.nextBoolean(),
                            random.nextBoolean() ? Demand.NONE : pick(random, Demand.values()));
            seen.add(state);
            if (leading.contains(state)) {
                assertThat(facts.lock()).isEqualTo(Lock.HELD);
            }
            if (leading.contains(before) && (facts.demand() != Demand.NONE || !leading.contains(state))) {
                assertThat(state).isEqualTo(State.STOPPING);
            }
            if (before == State.STOPPING) {
                assertThat(state).isEqualTo(facts.busy() ? State.STOPPING : State.STANDBY);
            }
            if (state == State.CLOSED) {
                candidate = new Candidate(TTL, now);
            }
        }
        assertThat(seen).containsExactly(State.values());
    }

    private static <T> T pick(SplittableRandom random, T[] values) {
        return values[random.nextInt(values.length)];
    }
}
