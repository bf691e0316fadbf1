// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.kvorum.bench.compare.Comparison;
import org.kvorum.bench.compare.Everyday;
import org.kvorum.bench.compare.Measurements;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "everyday",
        description = "CPU usage and latency at 300 transactions of 2 kB per second, spread over the members."
                + " Latencies count from the scheduled time of each request.")
final class EverydayCommand extends CompareCommands.Base {
    @Option(
            names = "--phases",
            split = ",",
            paramLabel = "NAME",
            description = "They run in this order, on the same cluster: early (seconds 10 to 30), later (seconds 20"
                    + " to 80), warm (seconds 10 to 40 after --writes), rolling (at the other members, while each"
                    + " one restarts, the leader last). Default: all")
    private List<Everyday.Phase> phases = List.of(Everyday.Phase.values());

    @Option(
            names = "--writes",
            paramLabel = "N",
            defaultValue = "600000",
            description = "Transactions of 256 bytes before the warm phase. Default: ${DEFAULT-VALUE}")
    private int writes;

    @Option(names = "--etcd-writes", paramLabel = "N", description = "The writes for etcd. Default: the same")
    private @Nullable Integer etcdWrites;

    @Option(
            names = "--restart-interval",
            paramLabel = "TIME",
            defaultValue = "10s",
            description = "Time for each member in the rolling restart. Default: ${DEFAULT-VALUE}")
    private Duration restartInterval = Duration.ZERO;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "1",
            description = "Rounds, each with new clusters. Default: ${DEFAULT-VALUE}")
    private int rounds;

    @Override
    int rounds() {
        return rounds;
    }

    @Override
    int members() {
        return hasMembers() ? super.members() : 3;
    }

    @Override
    Measurements measure(Comparison comparison) throws IOException, InterruptedException {
        if (members() < 3 && phases.contains(Everyday.Phase.ROLLING)) {
            throw new IOException("a rolling restart needs at least three --members");
        }
        return comparison.everyday(
                new Everyday(phases, writes, etcdWrites == null ? writes : etcdWrites, restartInterval));
    }
}
