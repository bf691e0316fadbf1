// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench;

import java.time.Duration;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;

/** The entry point of the program. */
@Command(
        name = "bench",
        mixinStandardHelpOptions = true,
        version = "kvorum bench 0.1",
        description = {
            "Compares Kvorum with etcd, or with another build of Kvorum. Each command except fill starts the servers"
                    + " itself, and prints a table in Markdown. The script `all` measures the tables of"
                    + " docs/reference/benchmarks.md.",
            ""
        },
        footer = {
            "",
            "Examples:",
            "  bench operations --etcd /usr/bin/etcd --only 'store: start' --engines xodus --sizes large",
            "  bench operations --only watch: --rounds 5 --build old=/opt/kvorum/bin/kvorum",
            "",
            "Each command explains its options: bench COMMAND --help"
        },
        subcommands = {
            OperationsCommand.class,
            StartupCommand.class,
            CompareCommand.class,
            KubernetesCommand.class,
            FailoverCommand.class,
            FillCommand.class,
            HelpCommand.class
        })
public final class Bench {

    private Bench() {}

    public static void main(String[] arguments) {
        System.exit(commandLine().execute(arguments));
    }

    static CommandLine commandLine() {
        return new CommandLine(new Bench())
                .registerConverter(Duration.class, Durations::parse)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setOverwrittenOptionsAllowed(true) // for `all --quick`
                .setUsageHelpAutoWidth(true)
                .setUsageHelpWidth(110)
                .setExecutionExceptionHandler((failure, command, parsed) -> {
                    command.getErr().println("bench: " + failure.getMessage());
                    return CommandLine.ExitCode.SOFTWARE;
                });
    }
}
