// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.write;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.AlarmRequest;
import org.kvorum.command.Envelope;
import org.kvorum.env.sim.Simulation;
import org.kvorum.raft.Entry;
import org.kvorum.raft.EntryType;

final class BacklogTest {
    /** Entries with and without timestamps arrive after random delays, and any of them may begin a chunk. */
    @Test
    void theIntervalOfAnEntryHasTheTimeOfItsWriteWithinASecond() {
        for (int seed = 0; seed < 200; seed++) {
            var random = new Random(seed);
            var simulation = new Simulation(seed);
            var environment = simulation.newEnvironment("m");
            var ticker = environment.ticker();
            var backlog = new Backlog(new SteadyClock(environment.clock(), ticker), ticker, () -> 1 << 20);
            var written = new ArrayDeque<Long>();
            for (long index = 1; index < 30; ) {
                simulation.runFor(Duration.ofMillis(random.nextInt(1500)));
                if (random.nextInt(5) < 2) {
                    written.add(environment.clock().millis());
                } else if (written.isEmpty()) {
                    backlog.confirm(ticker.nanos());
                } else {
                    long millis = written.remove();
                    var data = new Envelope(index, "", 0, new AlarmRequest(0, 0, 0))
                            .encode(random.nextBoolean() ? millis : 0, Bytes.EMPTY);
                    backlog.add(new Entry(1, index, EntryType.NORMAL, data), index);

                    var added = backlog.from(index++, 0).get(0);
                    assertThat(millis).as("seed %d", seed).isBetween(added.earliestMillis() - 1000, added.millis());
                }
            }
        }
    }
}
