// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.kvorum.bench.compare.Comparison;
import org.kvorum.bench.compare.Everyday;
import org.kvorum.bench.compare.Measurements;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "everyday",
        description = "CPU usage and latency at 300 transactions of 2 kB per second, spread over three members."
                + " Latencies count from the scheduled time of each request.")
final class EverydayCommand extends ServersCommand {

    @Option(
            names = "--phases",
            split = ",",
            paramLabel = "NAME",
            description = "They run in this order, on the same cluster: early (seconds 10 to 30), later (seconds 20"
                    + " to 80), warm (seconds 10 to 40 after --writes), rolling (at the other members, while each"
                    + " one restarts, the leader last)")
    private List<Everyday.Phase> phases = List.of(Everyday.Phase.values());

    @Option(names = "--writes", paramLabel = "N", description = "Transactions of 256 bytes that warm up Kvorum")
    private int writes = 600_000;

    @Option(names = "--etcd-writes", paramLabel = "N", description = "The same for etcd")
    private int etcdWrites = 10_000;

    @Option(
            names = "--step",
            paramLabel = "SECONDS",
            description = "With 1, the first three phases take a tenth of the time")
    private int stepSeconds = 10;

    @Option(
            names = "--restart-interval",
            paramLabel = "TIME",
            defaultValue = "10s",
            description = "Time for each member in the rolling restart")
    private Duration restartInterval = Duration.ZERO;

    @Override
    Measurements measure(Comparison comparison) throws IOException, InterruptedException {
        return new Everyday(phases, writes, etcdWrites, stepSeconds, restartInterval).run(comparison);
    }
}
