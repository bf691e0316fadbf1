// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.env.Environment;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.bytes.Bytes;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.env.sim.Simulation;
import org.kvorum.raft.ReadState;

/** Each round has its own time limits, although all share one timer. */
final class ReadIndexesTest {
    private final Simulation simulation = new Simulation(1);
    private final Environment environment = simulation.newEnvironment("member");
    private final List<Bytes> asked = new ArrayList<>();
    private final EventLoop loop = environment.newEventLoop("raft", failure -> {});
    private long revokesApplied = 1;
    private final ReadIndexes indexes = new ReadIndexes(
            loop,
            environment.ticker(),
            new RequestIds(1, environment.clock()),
            asked::add,
            () -> 1,
            () -> revokesApplied,
            Duration.ofMillis(1200),
            Metrics.none());

    @ParameterizedTest
    @ValueSource(ints = {10, 300, 2000})
    void aRoundIsRepeatedAndFailsInItsOwnTime(int millisAfterPreviousRound) {
        var answered = indexes.read();
        run(1);
        loop.execute(() -> indexes.answered(List.of(new ReadState(1, asked.remove(0)))));
        run(millisAfterPreviousRound);
        assertThat(answered).isCompleted();

        var unanswered = indexes.read();
        run(495);
        assertThat(asked).hasSize(1);
        run(10);
        assertThat(asked).hasSize(2);
        run(500);
        assertThat(asked).hasSize(3);
        assertThat(unanswered).isNotDone();
        run(500);
        assertThat(unanswered).isCompletedExceptionally();
    }

    @ParameterizedTest
    @ValueSource(ints = {50, 400})
    void eachNewLeaderGetsTheRequestUntilItsDeadline(int millisPerLeader) {
        var read = indexes.read();
        for (int millis = 0; millis < 2000; millis += millisPerLeader) {
            run(millisPerLeader);
            if (millis < 800) {
                assertThat(read).isNotDone();
                assertThat(asked).hasSize(1 + millis / millisPerLeader);
            }
            loop.execute(indexes::leaderElected);
        }
        assertThat(read).isCompletedExceptionally();
    }

    /** The invariant: a read completes only by the response to a request that was sent after it. */
    @ParameterizedTest
    @CsvSource({"1, 0, 1", "8, 0, 6", "20, 0, 6", "150, 0, 6", "20, 0.1, 6"})
    void overlappingReadsWaitLittleMoreThanARoundTrip(int roundTrip, double loss, int inFlightMax) {
        var random = new Random(roundTrip);
        var waits = new LongSummaryStatistics();
        var answered = new AtomicInteger();
        var reads = new ArrayList<CompletableFuture<Void>>();
        int sent = 0;
        int steps = 20_000;
        for (int step = 0; step < steps; step++) {
            if (random.nextInt(3) == 0) {
                int before = asked.size();
                long start = environment.ticker().nanos();
                reads.add(indexes.read().thenRun(() -> {
                    assertThat(answered.get()).isGreaterThan(before);
                    waits.accept(environment.ticker().nanos() - start);
                }));
            }
            simulation.runFor(Duration.ofNanos(roundTrip * 10_000L));
            while (sent < asked.size()) {
                var response = List.of(new ReadState(1, asked.get(sent)));
                int number = ++sent;
                if (loss <= random.nextDouble()) {
                    loop.schedule(Duration.ofMillis(roundTrip), () -> {
                        answered.set(number);
                        indexes.answered(response);
                    });
                }
            }
        }
        assertThat(reads).noneMatch(CompletableFuture::isCompletedExceptionally);
        assertThat(waits.getCount()).isGreaterThan(reads.size() * 95L / 100);
        assertThat(asked).hasSizeLessThanOrEqualTo(steps / 100 * inFlightMax);
        if (1 < inFlightMax && loss == 0) {
            assertThat(waits.getAverage() / 1e6 / roundTrip).isLessThan(1.25);
        }
    }

    /** Entry 1 is applied, and entry 2 is not. */
    @ParameterizedTest
    @CsvSource({"1, 1, true, true", "2, 1, false, false", "2, 2, false, true"})
    void aReadWaitsForItsIndexAndARenewalOnlyForRevocations(long index, long revokes, boolean read, boolean renewed) {
        revokesApplied = revokes;
        var reads = List.of(indexes.read(), indexes.readLeases());
        run(1);
        loop.execute(() -> indexes.answered(List.of(new ReadState(index, asked.get(0)))));
        run(600);
        assertThat(reads).map(CompletableFuture::isDone).containsExactly(read, renewed);
    }

    private void run(int millis) {
        simulation.runFor(Duration.ofMillis(millis));
    }
}
