// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.chaos;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code itests/process/chaos}. */
@Command(
        name = "chaos",
        description = "Runs a cluster under load and faults, and checks what the clients saw after each round."
                + " KVORUM_PROGRAM names another program to start, such as etcd.")
final class ChaosCommand extends LongRun {
    @Option(names = "--minutes", paramLabel = "N", description = "Default: ${DEFAULT-VALUE}.")
    double minutes = 1;

    @Option(names = "--members", paramLabel = "N", description = "Default: ${DEFAULT-VALUE}.")
    int members = 3;

    @Option(names = "--tls", description = "Use TLS, certificates and authentication for clients.")
    boolean tls;

    @Option(names = "--peer-tls", description = "Also use TLS for peers. Faults of single links then have no effect.")
    boolean peerTls;

    @Option(names = "--round", paramLabel = "SECONDS", description = "Default: ${DEFAULT-VALUE}.")
    long round = 30;

    @Option(names = "--flags", paramLabel = "FLAGS", description = "Of the members. Default: ${DEFAULT-VALUE}.")
    String flags = String.join(" ", Chaos.FLAGS);

    @Option(names = "--engine", description = "Of all members. By default, the last has xodus, and the others bbolt.")
    String engine = "";

    /** Runs the command; the exit status is 0 if no round failed. */
    public static void main(String[] arguments) {
        System.exit(new CommandLine(new ChaosCommand()).execute(arguments));
    }

    @Override
    void run(Path directory) throws Exception {
        System.setProperty("kvorum.secure", String.valueOf(tls || peerTls));
        System.setProperty("kvorum.secure.proxy", String.valueOf(peerTls));
        var all = engine.isEmpty() ? flags : flags + " --storage-engine=" + engine;
        new Chaos(directory, seed, Duration.ofSeconds(round), List.of(all.split(" +")), System.out::println)
                .run(members, Duration.ofMillis((long) (minutes * 60_000)));
    }
}
