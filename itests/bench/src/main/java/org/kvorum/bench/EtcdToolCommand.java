// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench;

import java.io.IOException;
import java.nio.file.Path;
import org.kvorum.bench.compare.Comparison;
import org.kvorum.bench.compare.EtcdTool;
import org.kvorum.bench.compare.Measurements;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "etcd-tool",
        description = "Runs etcd's tool `benchmark` on three members. A pass has puts of 256 bytes, then"
                + " linearizable reads of one key; each by one client at the leader, then by 1,000 clients on 100"
                + " connections to all members. 'Just started' is the first pass. 'Warm' is the median of the last"
                + " three passes, without the first.")
final class EtcdToolCommand extends ServersCommand {

    @Option(names = "--benchmark", paramLabel = "PROGRAM", required = true, description = "See build-benchmark")
    private Path benchmark = Path.of("");

    @Option(names = "--passes", paramLabel = "N", description = "Passes on each cluster of Kvorum")
    private int passes = 7;

    @Option(names = "--etcd-passes", paramLabel = "N", description = "Passes on each cluster of etcd")
    private int etcdPasses = 2;

    @Option(
            names = "--total",
            paramLabel = "N",
            description = "Requests of 1,000 clients; one client sends a twentieth")
    private int total = 100_000;

    @Override
    Measurements measure(Comparison comparison) throws IOException, InterruptedException {
        return new EtcdTool(program(benchmark), passes, etcdPasses, total).run(comparison);
    }
}
