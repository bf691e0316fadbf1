// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.chaos;

import java.nio.file.Path;
import java.time.Duration;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code itests/process/soak}. */
@Command(
        name = "soak",
        description =
                "Runs a member on each disk engine, with 1 GiB, TLS, users, backup and self-repair, under load and"
                        + " occasional faults. Fails if a history is invalid, or if memory, threads, file descriptors, disk usage"
                        + " or latency do not level off. Needs root on Linux for the memory limit, and 10 GB of disk.")
final class SoakCommand extends LongRun {
    @Option(
            names = "--minutes",
            paramLabel = "N",
            description = "Default: ${DEFAULT-VALUE}. In much less, the WAL does not reach its final size.")
    int minutes = 120;

    @Option(
            names = "--allow-growth",
            description = "Only prints the resource usage. For a run that is too short to level off.")
    boolean allowGrowth;

    @Option(
            names = "--pause",
            paramLabel = "MILLISECONDS",
            description = "Of each of the eight clients after a response. Default: ${DEFAULT-VALUE}.")
    int pause = 25;

    @Option(
            names = "--plot",
            paramLabel = "FILE",
            description = "The PNG file, updated after each round. Default: itests/process/target/soak.png.")
    Path plot = Path.of("target", "soak.png");

    /** Runs the command; the exit status is 0 if all checks passed. */
    public static void main(String[] arguments) {
        System.setProperty("kvorum.secure", "true");
        System.setProperty("java.awt.headless", "true");
        System.exit(new CommandLine(new SoakCommand()).execute(arguments));
    }

    @Override
    void run(Path directory) throws Exception {
        var soak = new Soak(directory, seed, Duration.ofMillis(pause), System.out::println);
        soak.run(Duration.ofMinutes(minutes), plot);
        if (!allowGrowth) {
            soak.checkNoGrowth(plot);
        }
    }
}
