// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.lease;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.kvorum.api.lease.Lessor;
import org.kvorum.api.lease.Lessor.Renewal;
import org.kvorum.command.Command;
import org.kvorum.command.LeaseCheckpoint;
import org.kvorum.command.LeaseCheckpointRequest;
import org.kvorum.env.sim.Simulation;
import org.kvorum.server.Stub;

final class LeaseExpiryTest {
    private static final long LEASE = 7;

    private final Simulation simulation = new Simulation(1);
    private final List<Command> proposed = new ArrayList<>();

    /** The next leader counts from the last checkpoint, so the renewal would be lost with this leader. */
    @Test
    void aRenewalIsAnsweredWhenTheLastCheckpointIsReplaced() {
        var answers = new HashMap<String, Object>(Map.of("renew", new Renewal(Renewal.State.RENEWED, 3600, true)));
        var environment = simulation.newEnvironment("leader");
        var expiry = new LeaseExpiry(
                environment.newEventLoop("lease", failure -> {}),
                environment.ticker(),
                new LeaseClock(environment.ticker()),
                Stub.of(Lessor.class, answers),
                new LeaseExpiry.Log() {
                    @Override
                    public long term() {
                        return 2;
                    }

                    @Override
                    public void propose(long term, Command command) {
                        proposed.add(command);
                    }

                    @Override
                    public CompletableFuture<Void> linearizable() {
                        return new CompletableFuture<>();
                    }
                },
                Duration.ofSeconds(7),
                expired -> {});

        var renewed = expiry.renew(LEASE);
        simulation.runFor(Duration.ofSeconds(1));

        assertThat(proposed).contains(new LeaseCheckpointRequest(List.of(new LeaseCheckpoint(LEASE, 0))));
        assertThat(renewed).isNotDone();

        answers.put("renew", new Renewal(Renewal.State.RENEWED, 3600, false));
        simulation.runFor(Duration.ofSeconds(1));

        assertThat(renewed).isCompletedWithValue(3600L);
    }
}
