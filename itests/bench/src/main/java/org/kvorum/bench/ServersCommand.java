// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.kvorum.bench.compare.Comparison;
import org.kvorum.bench.compare.Measurements;
import org.kvorum.bench.compare.ServerKind;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** A command that starts servers and compares them. The exit status is 1 if there was any problem. */
@Command(
        mixinStandardHelpOptions = true,
        sortOptions = false,
        showDefaultValues = true,
        footer = {
            "",
            "One server runs at a time, with a new data directory. In each round the servers take turns, and the"
                    + " order changes from round to round. The table shows the median of the rounds. CPU time and"
                    + " memory are those of all members together. Progress and problems go to standard error."
        })
abstract class ServersCommand implements Callable<Integer> {

    @Option(names = "--kvorum", paramLabel = "PROGRAM", description = "Kvorum's start script")
    private Path kvorum = Path.of("./kvorum");

    @Option(
            names = "--build",
            paramLabel = "NAME=PROGRAM",
            description = "Another build of Kvorum to measure; repeatable. Adds a table with the ratios to it")
    private @Nullable Map<String, Path> builds;

    @Option(names = "--etcd", paramLabel = "PROGRAM", description = "etcd, to compare with")
    private @Nullable Path etcd;

    @Option(
            names = "--kvorum-args",
            paramLabel = "ARGS",
            description = "More arguments for Kvorum, separated by spaces")
    private @Nullable String kvorumArguments;

    @Option(names = "--etcd-args", paramLabel = "ARGS", description = "More arguments for etcd, separated by spaces")
    private @Nullable String etcdArguments;

    @Option(names = "--rounds", paramLabel = "N", description = "How often each server is measured")
    private int rounds = 1;

    @Option(
            names = "--temp",
            paramLabel = "DIR",
            description = "The parent of the data directories; must be on the disk to measure, not in memory")
    private Path temp = Path.of(System.getProperty("java.io.tmpdir"));

    @Option(names = "--json", paramLabel = "FILE", description = "Also write the numbers of all rounds here")
    private @Nullable Path json;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before the call
    private CommandSpec spec;

    /** Prepares what the servers need, and returns arguments for all of them, which precede their own. */
    List<String> prepare() throws IOException, InterruptedException {
        return List.of();
    }

    abstract Measurements measure(Comparison comparison) throws IOException, InterruptedException;

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<ServerKind> others = new ArrayList<>();
        if (builds != null) {
            for (var build : builds.entrySet()) {
                others.add(kind(ServerKind.KVORUM + "-" + build.getKey(), build.getValue(), kvorumArguments));
            }
        }
        List<ServerKind> servers = new ArrayList<>(List.of(kind(ServerKind.KVORUM, kvorum, kvorumArguments)));
        servers.addAll(others);
        if (etcd != null) {
            servers.add(kind(ServerKind.ETCD, etcd, etcdArguments));
        }
        List<String> common = prepare();
        servers.replaceAll(server -> server.with(common));

        ProgressLine progress = new ProgressLine(spec.commandLine().getErr());
        ConsoleNarrator narrator = new ConsoleNarrator(progress);
        Path directory = Files.createTempDirectory(Files.createDirectories(temp), "kvorum-bench");
        narrator.note(Machine.describe() + ", " + Machine.fileSystem(directory));
        if (List.of("tmpfs", "ramfs").contains(Files.getFileStore(directory).type())) {
            narrator.complain(directory + " is in memory: nothing is durable there; choose a disk with --temp");
        }
        Measurements measurements = measure(new Comparison(servers, rounds, directory, narrator));
        // Not reached after an exception, so the servers' logs are kept.
        Files.delete(directory);
        progress.clear();

        PrintWriter out = spec.commandLine().getOut();
        out.print(measurements.table(servers.stream().map(ServerKind::name).toList()));
        others.forEach(other -> out.print("\n" + measurements.ratios(ServerKind.KVORUM, other.name())));
        out.flush();
        if (json != null) {
            Files.writeString(json, measurements.json());
        }
        progress.prefix("bench: ");
        narrator.complaints().forEach(progress::note);
        return narrator.complaints().isEmpty() ? 0 : 1;
    }

    private static ServerKind kind(String name, Path program, @Nullable String arguments) throws IOException {
        return new ServerKind(
                name,
                program(program),
                arguments == null || arguments.isBlank()
                        ? List.of()
                        : List.of(arguments.trim().split("\\s+", -1)));
    }

    static Path program(Path path) throws IOException {
        if (!Files.isExecutable(path)) {
            throw new IOException(path + " is no program");
        }
        return path.toAbsolutePath();
    }
}
