// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.kvorum.bench.compare.Comparison;
import org.kvorum.bench.compare.Startup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "startup",
        description = "The cost of a start and of an idle member. --rounds applies to the idle memory."
                + " The restart with 0.25 CPU needs root, for a control group.")
final class StartupCommand extends ServersCommand {

    @Option(names = "--starts", paramLabel = "N", description = "Starts of each server with an empty data directory")
    private int starts = 11;

    @Option(
            names = "--idle",
            paramLabel = "TIME",
            defaultValue = "30s",
            description = "How long the idle CPU usage is measured, after a wait of twice that time")
    private Duration idle = Duration.ZERO;

    @Override
    Report measure(Comparison comparison, List<String> servers) throws IOException, InterruptedException {
        return Report.of(new Startup(starts, idle).run(comparison), servers);
    }
}
