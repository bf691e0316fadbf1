// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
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
    private final ReadIndexes indexes = new ReadIndexes(
            loop,
            environment.ticker(),
            new RequestIds(1, environment.clock()),
            asked::add,
            () -> 1,
            () -> 1,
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

    private void run(int millis) {
        simulation.runFor(Duration.ofMillis(millis));
    }
}
