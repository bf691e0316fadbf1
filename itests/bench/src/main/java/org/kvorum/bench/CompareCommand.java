// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.kvorum.bench.compare.Comparison;
import org.kvorum.bench.compare.Loads;
import org.kvorum.bench.compare.Measurements;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "compare", description = "Runs loads as fast as the servers allow, with this program's own clients.")
final class CompareCommand extends ServersCommand {

    @Option(
            names = "--loads",
            split = ",",
            paramLabel = "NAME",
            description = "They run in this order, on the same cluster. put and read: 1,000 clients on 100"
                    + " connections, with 100,000 keys of 256 bytes. watch-fanout: puts of one key that has many"
                    + " watchers on 100 streams; it counts delivered events, and its latency is that of the last"
                    + " watcher")
    private List<String> loads = List.of("put", "read");

    @Option(names = "--members", paramLabel = "N", description = "Members of the cluster, which share the connections")
    private int members = 1;

    @Option(names = "--watchers", paramLabel = "N", description = "Watchers of watch-fanout; at least 100")
    private int watchers = 1_000;

    @Option(
            names = "--warmup",
            paramLabel = "TIME",
            defaultValue = "30s",
            description = "How long each load runs before it is measured")
    private Duration warmup = Duration.ZERO;

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            defaultValue = "5s",
            description = "How long each load is measured")
    private Duration duration = Duration.ZERO;

    @Override
    Measurements measure(Comparison comparison) throws IOException, InterruptedException {
        return new Loads(loads, members, watchers, warmup, duration).run(comparison);
    }
}
