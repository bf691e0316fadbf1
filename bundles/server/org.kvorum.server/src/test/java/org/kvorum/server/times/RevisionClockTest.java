// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.times;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.member.RevisionTimes.Bounds;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.env.sim.SimEnvironment;
import org.kvorum.env.sim.Simulation;

final class RevisionClockTest {
    private static final Path DIRECTORY = Path.of("/own");
    private static final Duration MILLISECOND = Duration.ofMillis(1);

    private final Simulation simulation = new Simulation(1);
    private final SimEnvironment environment = simulation.newEnvironment("m");
    private long clusterId = 1;
    private long revision = 1;
    private boolean hasLeader = true;
    private boolean learner;
    private CompletableFuture<Void> caughtUp = CompletableFuture.completedFuture(null);
    private EventLoop loop = newLoop();
    private RevisionClock clock = newClock();

    private EventLoop newLoop() {
        return environment.newEventLoop("apply", failure -> {
            throw new AssertionError(failure);
        });
    }

    private RevisionClock newClock() {
        return new RevisionClock(
                environment.clock(),
                environment.ticker(),
                loop,
                loop,
                new TimesFile(environment.disk(), DIRECTORY, clusterId, true),
                new RevisionClock.Cluster(() -> revision, () -> hasLeader, () -> learner, () -> caughtUp));
    }

    @BeforeEach
    void start() throws IOException {
        environment.disk().createDirectories(DIRECTORY);
        clock.start(caughtUp);
        apply(1);
    }

    /** Starts another run, which has not caught up yet. */
    private void restart() {
        loop.close();
        loop = newLoop();
        clock = newClock();
        caughtUp = new CompletableFuture<>();
        clock.start(caughtUp);
    }

    /** Applies revisions, and returns a time shortly afterwards. */
    private Instant apply(long upTo) {
        loop.execute(() -> {
            revision = upTo;
            clock.applied();
        });
        return pass(MILLISECOND);
    }

    private Instant pass(Duration time) {
        simulation.runFor(time);
        var now = environment.clock().instant();
        simulation.runFor(MILLISECOND);
        return now;
    }

    private Bounds at(Instant time) {
        var times = clock.times();
        pass(MILLISECOND);
        return times.join().at(time);
    }

    @Test
    void writesThatAreMillisecondsApartAreExact() {
        var second = apply(2);
        var fifth = apply(5);
        apply(6);

        assertThat(at(second)).isEqualTo(new Bounds(2, 2));
        assertThat(at(fifth)).isEqualTo(new Bounds(5, 5));
    }

    @Test
    void aReplayAfterAStopKeepsTheTimesOfTheWrites() {
        var second = apply(2);
        apply(3);
        clock.close();
        var stopped = pass(Duration.ofSeconds(10));

        restart();
        apply(2);
        apply(3);
        caughtUp.complete(null);

        assertThat(at(second)).isEqualTo(new Bounds(2, 2));
        assertThat(at(stopped)).isEqualTo(new Bounds(3, 3));
        assertThat(isInGap(second)).isFalse();
        assertThat(isInGap(stopped)).isTrue();
    }

    @Test
    void aCrashLosesOnlyTheExactTimesOfTheLastMinute() {
        var second = apply(2);
        pass(Duration.ofSeconds(62));
        var third = apply(3);
        apply(4);

        restart();
        apply(4);
        caughtUp.complete(null);
        var fifth = apply(5);
        apply(6);

        assertThat(at(second)).isEqualTo(new Bounds(2, 4));
        assertThat(at(third)).isEqualTo(new Bounds(2, 4));
        assertThat(at(fifth)).isEqualTo(new Bounds(5, 5));
    }

    @Test
    void revisionsThatTheClusterHasLostGetNewTimes() {
        apply(2);
        var lost = apply(3);
        clock.close();

        restart();
        apply(2);
        caughtUp.complete(null);
        apply(3);

        assertThat(at(lost)).isEqualTo(new Bounds(2, 2));
        assertThat(isInGap(lost)).isTrue();
    }

    @Test
    void noGapIsForgottenAndEachBeginsWhenTheMemberWasLastCurrent() {
        var unobserved = new ArrayList<Instant>();
        for (int i = 0; i < 400; i++) {
            hasLeader = false;
            unobserved.add(pass(Duration.ofSeconds(2)));
            if (i % 5 != 0) {
                clock.close();
            }
            restart();
            hasLeader = true;
            if (i % 7 != 1) {
                caughtUp.complete(null);
            }
            apply(revision + 1);
        }
        assertThat(unobserved).allMatch(this::isInGap);
        assertThat(isInGap(pass(MILLISECOND))).isFalse();
    }

    private boolean isInGap(Instant time) {
        var times = clock.times();
        pass(MILLISECOND);
        return times.join().isInGap(time);
    }

    @Test
    void aCorruptFileIsNotBelieved() {
        var second = apply(2);
        clock.close();
        var file = DIRECTORY.resolve("times");
        var content = Objects.requireNonNull(environment.disk().contentOf(file));
        content[content.length - 1] ^= 1;
        environment.disk().setContent(file, content);

        restart();
        apply(2);

        assertThat(at(second)).isEqualTo(new Bounds(0, 2));
    }

    @Test
    void theFileOfAnotherClusterIsNotBelieved() {
        var second = apply(2);
        clock.close();

        clusterId = 2;
        restart();
        apply(2);

        assertThat(at(second)).isEqualTo(new Bounds(0, 2));
    }

    @ParameterizedTest
    @ValueSource(strings = {"snapshot", "no leader", "pause", "learner"})
    void revisionsAreLateUntilTheMemberHasCaughtUp(String reason) {
        apply(2);
        caughtUp = new CompletableFuture<>();
        switch (reason) {
            case "snapshot" -> loop.execute(clock::fellBehind);
            case "no leader" -> hasLeader = false;
            case "learner" -> learner = true;
            default -> environment.pause(Duration.ofSeconds(10));
        }
        var away = pass(Duration.ofSeconds(9));
        hasLeader = true;
        pass(Duration.ofSeconds(3));
        apply(8);
        caughtUp.complete(null);
        var ninth = apply(9);
        apply(10);

        assertThat(at(away)).isEqualTo(new Bounds(2, 8));
        assertThat(at(ninth)).isEqualTo(new Bounds(9, 9));
    }

    @Test
    void aClockThatWasSlowDoesNotMakeRevisionsOlder() {
        var written = apply(2);
        environment.setWallClockOffset(Duration.ofMinutes(30));
        pass(Duration.ofSeconds(2));

        assertThat(at(written.plusSeconds(600)).certain()).isZero();
        assertThat(at(written.plusSeconds(1801))).isEqualTo(new Bounds(2, 2));
    }
}
