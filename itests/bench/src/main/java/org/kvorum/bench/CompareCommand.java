// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.kvorum.bench.compare.Comparison;
import org.kvorum.bench.compare.Loads;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "compare",
        description = "Puts, and then reads, as fast as the servers allow: 1,000 clients on 100 connections, with"
                + " 100,000 keys of 256 bytes.")
final class CompareCommand extends ServersCommand {

    @Option(names = "--members", paramLabel = "N", description = "Members of the cluster, which share the connections")
    private int members = 1;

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
    Report measure(Comparison comparison, List<String> servers) throws IOException, InterruptedException {
        return Report.of(new Loads(members, warmup, duration).run(comparison), servers);
    }
}
