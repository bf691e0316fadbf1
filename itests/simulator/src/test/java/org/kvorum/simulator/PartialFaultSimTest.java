// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.simulator.PartialFaults.Host;
import org.kvorum.simulator.PartialFaults.Link;

/** Progress and health while a fault lasts. {@code -Dkvorum.seed} and {@code -Dkvorum.seeds} select other seeds. */
@Tag("full")
final class PartialFaultSimTest {
    @Test
    void somePatterns() {
        check(LongStream.of(7, 32, 228, 336));
    }

    @Test
    void manyPatterns() {
        long first = Long.getLong("kvorum.seed", 0);
        var seeds = Long.getLong("kvorum.seeds");
        check(
                seeds != null
                        ? LongStream.range(first, first + seeds)
                        : LongStream.range(0, PartialFaults.PATTERNS)
                                .filter(i -> i % Sample.EVERY == 0)
                                .map(i -> first + i));
    }

    private static void check(LongStream seeds) {
        var failed = new ArrayList<Long>();
        seeds.forEach(seed -> {
            try {
                PartialFaults.check(seed);
            } catch (AssertionError e) {
                failed.add(seed);
                Simulate.say("FAILED seed " + seed + ": " + e.toString().replaceAll("\\s+", " "));
            }
        });
        assertThat(failed).as("failed seeds").isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "CUT, GOOD, HEALTHY, 5000, 3",
        "MTU, GOOD, HEALTHY, 5000, 3",
        "MTU, MTU, HEALTHY, 4000, 2",
        "LOSSY, LOSSY, HEALTHY, 5000, 2",
        "GOOD, GOOD, STALLED_DISK, 250, 2"
    })
    void theOthersServeSoonAfterAFaultOfTheLeader(Link one, Link other, Host host, int millis, int serving) {
        var run = new PartialFaults(1, false);
        run.inject(List.of(Link.GOOD, one, other));
        run.inject(0, host);
        run.run(Duration.ofMillis(millis), true);
        assertThat(run.run(Duration.ofSeconds(8), true)).hasSizeGreaterThanOrEqualTo(serving);
    }

    @ParameterizedTest
    @CsvSource({
        "GOOD, GOOD, GOOD, true",
        "CUT, GOOD, GOOD, true",
        "CUT, CUT, GOOD, true",
        "MTU, MTU, GOOD, true",
        "LOSSY, LOSSY, GOOD, true",
        "MTU, MTU, MTU, true",
        "LOSSY, LOSSY, LOSSY, true",
        "GOOD, CUT, GOOD, false"
    })
    void nothingMovesUnlessAnotherMemberIsBetter(Link ofFollowers, Link one, Link other, boolean enabled) {
        var run = new PartialFaults(1, false, "--leader-placement=" + enabled);
        run.inject(List.of(ofFollowers, one, other));
        run.run(Duration.ofSeconds(20), true);
        run.inject(List.of(Link.GOOD, Link.GOOD, Link.GOOD));
        run.run(Duration.ofSeconds(10), true);
        assertThat(run.cluster.actions("connectivity") + run.cluster.actions("loss") + run.cluster.actions("speed"))
                .isZero();
    }

    @Test
    void repeatedElectionsAreAFinding() {
        var run = new PartialFaults(1, false);
        run.inject(List.of(Link.MTU, Link.MTU, Link.MTU));
        run.run(Duration.ofSeconds(40), true);
        assertThat(run.diagnose().findings()).anyMatch(each -> each.problem().startsWith("Repeated elections"));
    }
}
