// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.kvorum.api.env.Environment;
import org.kvorum.env.sim.Simulation;

final class LeadershipTest {
    private final Simulation simulation = new Simulation(1);
    private final Environment environment = simulation.newEnvironment("member");
    private final Leadership leadership = new Leadership(
            environment.newEventLoop("raft", failure -> {}), environment.ticker(), Duration.ofSeconds(1), () -> 0);

    @Test
    void anElectionEndsWithTheNextLeaderOrWhenEtcdWouldHaveNoticedTheLoss() {
        leadership.changed(1);
        leadership.changed(0);
        var won = leadership.election();
        simulation.runFor(Duration.ofMillis(1900));
        assertThat(won).isNotDone();
        leadership.changed(2);
        simulation.runFor(Duration.ZERO);
        assertThat(won).isCompleted();

        leadership.changed(0);
        var lost = leadership.election();
        simulation.runFor(Duration.ofMillis(1900));
        assertThat(lost).isNotDone();
        simulation.runFor(Duration.ofMillis(200));
        assertThat(lost).isCompleted();
    }
}
