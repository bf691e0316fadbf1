// SPDX-License-Identifier: Apache-2.0
package org.kvorum.wal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.api.wal.WalSnapshot;
import org.kvorum.env.sim.Simulation;
import org.kvorum.raft.HardState;

/** Compares the entries that are read by index with a list, during random appends, overwrites and restarts. */
final class EntryIndexTest {
    @Test
    void readsTheCurrentEntryAtEachIndex() throws IOException {
        for (int seed = 0; seed < 20; seed++) {
            var random = new Random(seed);
            var environment = new Simulation(seed).newEnvironment("member");
            environment.setHeap(1L << random.nextInt(10, 30));
            var factory = new FileWalFactory(Metrics.none(), environment);
            var log = new LogFixture().prepare();
            log.options = LogFixture.options(LogFixture.MEMBER, 4096L << random.nextInt(7));
            var model = new ArrayList<>(LogFixture.entries(1, 1, 3, 10));
            var wal = log.create(model, HardState.EMPTY);
            for (int step = 1; step < 100; step++) {
                int kept = Math.max(0, model.size() - (random.nextInt(5) == 0 ? random.nextInt(20) : 0));
                var entries = LogFixture.entries(step, kept + 1, 1 + random.nextInt(9), 1 << random.nextInt(11));
                model.subList(kept, model.size()).clear();
                model.addAll(entries);
                wal.append(entries, random.nextBoolean() ? new HardState(step, 0, 0) : null);
                if (random.nextInt(20) == 0) {
                    wal.close();
                    var content = factory.open(log.disk, log.options, WalSnapshot.START);
                    assertThat(content.entries()).isEqualTo(model);
                    wal = content.wal();
                }
                for (int from : List.of(random.nextInt(model.size()), Math.max(0, kept - 1), kept)) {
                    var read = wal.read(from + 1);
                    assertThat(read).isNotEmpty().isEqualTo(model.subList(from, from + read.size()));
                }
                assertThat(wal.read(model.size() + 1)).isEmpty();
            }
            wal.close();
        }
    }

    @Test
    void purgesOnlyEntriesThatAreNotRetained() throws IOException {
        try (var wal = new LogFixture().prepare().create()) {
            for (int index = 1; index <= 100; index++) {
                wal.append(LogFixture.entries(1, index, 1, 5000), null);
            }
            wal.release(100);
            for (int index = 10; index < 80; index++) {
                wal.retain(index);
                wal.purge();
                assertThat(wal.read(index)).isNotEmpty();
                assertThat(wal.read(index - 5)).isEmpty();
            }
        }
    }
}
