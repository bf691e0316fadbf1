// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.admin.diagnosis.Finding.Severity.CRITICAL;
import static org.kvorum.admin.diagnosis.Finding.Severity.NOTE;
import static org.kvorum.admin.diagnosis.Finding.Severity.WARNING;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.kvorum.api.member.MemberEvent;
import org.kvorum.api.member.RepairReport.State;
import org.kvorum.api.member.StepProgress;

/** What an operator reads first during an incident. */
final class DiagnosisSummaryTest {
    private static final String AT_RISK =
            " The cluster is available, but the next failure causes quorum loss. Failure tolerance: 0 (2 of 3 voters available, quorum is 2).";
    private static final StepProgress FAILED = new StepProgress(0, 0, "no space left on device");

    private static Scene three() {
        return new Scene(3);
    }

    private static MemberEvent event(long second, String kind, boolean reachable) {
        return new MemberEvent(Instant.ofEpochSecond(second), kind, MemberEvent.reachability(3, reachable), "", true);
    }

    static Stream<Arguments> incidents() {
        var asLeader = event(1, MemberEvent.LEADER, false);
        var asFollower = List.of(asLeader, event(2, "connection", true), event(3, "connection", false));
        return Stream.of(
                Arguments.of(three(), NOTE, "The cluster is healthy. "),
                Arguments.of(three().all(m -> m.kvorum = false), NOTE, "No fault was found, but no member reports"),
                Arguments.of(
                        three().with(2, m -> m.certificate = Duration.ofDays(10)),
                        WARNING,
                        "The cluster is available, but needs attention. Failure tolerance: 1"),
                Arguments.of(
                        new Scene(1).with(1, m -> m.certificate = Duration.ofDays(10)),
                        WARNING,
                        "The cluster is available, but needs attention. Failure tolerance: 0"),
                Arguments.of(three().down(3), CRITICAL, "m3 is down." + AT_RISK),
                Arguments.of(
                        new Scene(5).down(3), WARNING, "m3 is down. The cluster is available, but needs attention."),
                Arguments.of(
                        three().down(1), CRITICAL, "The cluster cannot accept writes: m1 (the former leader) is down."),
                Arguments.of(
                        three().down(3).with(2, m -> m.history = List.of(asLeader)),
                        CRITICAL,
                        "m3 (the former leader) is down."),
                Arguments.of(three().down(3).with(2, m -> m.history = asFollower), CRITICAL, "m3 is down."),
                Arguments.of(
                        new Scene(5).down(5).reported(2, State.BLOCKED),
                        CRITICAL,
                        "m5 is down; m2 cannot be repaired automatically."),
                Arguments.of(
                        three().down(2, 3).leaderless(),
                        CRITICAL,
                        "The cluster has lost quorum: m2 and m3 are down. It cannot accept writes (1 of 3"),
                Arguments.of(three().leaderless(), CRITICAL, "The cluster cannot accept writes: it has no leader."),
                Arguments.of(
                        three().alarm(2, 1),
                        CRITICAL,
                        "The cluster cannot accept writes: the NOSPACE alarm is active."),
                Arguments.of(three().vacated(3), CRITICAL, "m3 is down." + AT_RISK),
                Arguments.of(
                        three().vacated(3).step(3, State.REPAIRING, false, StepProgress.NONE),
                        CRITICAL,
                        "m3 is being repaired." + AT_RISK),
                Arguments.of(
                        three().replacing(3).reported(3, State.REPAIRING), CRITICAL, "m3 is being repaired." + AT_RISK),
                Arguments.of(
                        three().with(4, m -> m.learner = true).down(4),
                        WARNING,
                        "m4 is down. The cluster is available, but needs attention. Failure tolerance: 1 (3 of 3"));
    }

    @ParameterizedTest(name = "{2}")
    @MethodSource("incidents")
    void headlineNamesTheMembersAndHasASeverity(Scene scene, Finding.Severity severity, String beginning) {
        var diagnosis = scene.diagnosis();

        assertThat(diagnosis.summary()).startsWith(beginning);
        assertThat(diagnosis.severity()).isEqualTo(severity);
    }

    @Test
    void repairShowsItsStepAndItsProgress() {
        var receiving = three().step(3, State.REPAIRING, false, new StepProgress(30_000_000, 90_000_000, ""));
        var catchingUp = three().replacing(3).step(3, State.REPAIRING, true, StepProgress.NONE);

        assertThat(receiving.diagnosis().findings())
                .extracting(Finding::problem)
                .containsExactly("It is being repaired (30 MB of 90 MB of the snapshot received): its detail.");
        assertThat(catchingUp.diagnosis().voters().get(2).progress())
                .contains(new MemberState.Progress(0, 100, "0 of 100 log entries applied"));
    }

    @Test
    void repairIsNoNetworkOrEndpointProblem() {
        var learner = three().replacing(3).reported(3, State.REPAIRING).with(3, m -> {
            m.answers = true;
            m.unreached.add(2L);
        });
        var pending = three().vacated(3)
                .step(3, State.REPAIRING, false, StepProgress.NONE)
                .failing("http://m3");

        assertThat(learner.diagnosis().findings()).extracting(Finding::topic).doesNotContain(Finding.Topic.NETWORK);
        assertThat(pending.diagnosis().findings()).extracting(Finding::topic).containsExactly(Finding.Topic.REPAIR);
    }

    @Test
    void failingStepShowsItsErrorDuringBackoffAndRetry() {
        for (var state : List.of(State.REPAIRING, State.BLOCKED)) {
            for (var scene : List.of(three(), three().vacated(3), three().replacing(3))) {
                var diagnosis = scene.step(3, state, false, FAILED).diagnosis();

                assertThat(diagnosis.summary()).isEqualTo("m3 has a repair that keeps failing." + AT_RISK);
                assertThat(diagnosis.findings()).singleElement().satisfies(finding -> {
                    assertThat(finding.severity()).isEqualTo(CRITICAL);
                    assertThat(finding.problem()).endsWith("keeps failing: no space left on device.");
                    assertThat(finding.advice()).startsWith("Fix the cause");
                });
            }
        }
    }
}
