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
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.bench.compare.Comparison;
import org.kvorum.bench.compare.Measurements;
import org.kvorum.bench.compare.Narrator;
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
    Path kvorum = Path.of("distro/target/kvorum/bin/kvorum");

    @Option(
            names = "--build",
            paramLabel = "NAME=PROGRAM",
            description = "Another build of Kvorum to measure; repeatable")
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

    /** Returns the servers that are measured for a build of Kvorum. */
    Stream<ServerKind> variants(ServerKind build) {
        return Stream.of(build);
    }

    /** What a command prints, and the numbers behind it. */
    record Report(String tables, Measurements numbers) {

        /** Has a table of all servers, and one with the ratios to each other build. */
        static Report of(Measurements numbers, List<String> servers) {
            String ratios = servers.stream()
                    .filter(name -> name.startsWith(ServerKind.KVORUM + "-"))
                    .map(name -> "\n" + numbers.ratios(ServerKind.KVORUM, name))
                    .collect(Collectors.joining());
            return new Report(numbers.table(servers) + ratios, numbers);
        }
    }

    abstract Report measure(Comparison comparison, List<String> servers) throws IOException, InterruptedException;

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<ServerKind> servers = new ArrayList<>();
        variants(kind(ServerKind.KVORUM, kvorum, kvorumArguments)).forEach(servers::add);
        if (builds != null) {
            for (var build : builds.entrySet()) {
                variants(kind(ServerKind.KVORUM + "-" + build.getKey(), build.getValue(), kvorumArguments))
                        .forEach(servers::add);
            }
        }
        if (etcd != null) {
            servers.add(kind(ServerKind.ETCD, etcd, etcdArguments));
        }
        List<String> common = prepare();
        servers.replaceAll(server -> server.with(common));

        PrintWriter err = spec.commandLine().getErr();
        Narrator narrator = new Narrator(err);
        Path directory = Files.createTempDirectory(Files.createDirectories(temp), "kvorum-bench");
        narrator.note(Machine.describe() + ", " + Machine.fileSystem(directory));
        if (List.of("tmpfs", "ramfs").contains(Files.getFileStore(directory).type())) {
            narrator.complain(directory + " is in memory: nothing is durable there; choose a disk with --temp");
        }
        var names = servers.stream().map(ServerKind::name).toList();
        Report report = measure(new Comparison(servers, rounds, directory, narrator), names);
        // Not reached after an exception, so the servers' logs are kept.
        Files.delete(directory);

        PrintWriter out = spec.commandLine().getOut();
        out.print(report.tables());
        out.flush();
        if (json != null) {
            Files.writeString(json, report.numbers().json());
        }
        narrator.complaints().forEach(complaint -> err.println("bench: " + complaint));
        err.flush();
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
