// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.kvorum.bench.clients.ClientRun;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Compares Kvorum's Java client with jetcd. */
@Command(
        name = "clients",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Measures Kvorum's Java client and jetcd against a running server, each in its own JVM with its"
                + " default options: the first response, puts of 256 bytes, linearizable reads, watches and the live"
                + " heap. Writes 1,000 keys with the prefix bench/.",
        footer = {"", "The table shows medians over the rounds; the libraries run alternately."})
final class ClientsCommand implements Callable<Integer> {
    private static final List<String> LIBRARIES = List.of("Kvorum", "jetcd");

    @Option(
            names = "--endpoint",
            paramLabel = "URL",
            defaultValue = "http://127.0.0.1:2379",
            description = "The server. Default: ${DEFAULT-VALUE}")
    private String endpoint = "";

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            description = "Duration of each load, and of its warm-up. Default: 10s")
    private Duration duration = Duration.ofSeconds(10);

    @Option(
            names = "--watches",
            paramLabel = "N",
            defaultValue = "10000",
            description = "Watches to create. Default: ${DEFAULT-VALUE}")
    private int watches;

    @Option(names = "--rounds", paramLabel = "N", defaultValue = "3", description = "Rounds. Default: ${DEFAULT-VALUE}")
    private int rounds;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before the call
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (watches < 1 || rounds < 1) {
            throw new ParameterException(spec.commandLine(), "--watches and --rounds must be positive");
        }
        var progress = new ProgressLine(spec.commandLine().getErr());
        var figures = new LinkedHashMap<String, Map<String, List<Double>>>();
        for (int round = 1; round <= rounds; round++) {
            for (var library : LIBRARIES) {
                progress.note("round " + round + " of " + rounds + ", " + library);
                for (var line : run(library)) {
                    if (line.startsWith(ClientRun.MARK)) {
                        var fields = line.split("\t", -1);
                        figures.computeIfAbsent(fields[1], title -> new LinkedHashMap<>())
                                .computeIfAbsent(library, name -> new ArrayList<>())
                                .add(Double.valueOf(fields[2]));
                    }
                }
            }
        }
        var table = new StringBuilder("| | " + String.join(" | ", LIBRARIES) + " |\n|---|---:|---:|\n");
        figures.forEach((title, byLibrary) -> {
            table.append("| ").append(title);
            byLibrary.values().forEach(values -> table.append(String.format(Locale.ROOT, " | %,.0f", median(values))));
            table.append(" |\n");
        });
        spec.commandLine().getOut().println(table + "\n" + Machine.describe());
        return 0;
    }

    private List<String> run(String library) throws IOException, InterruptedException {
        var limit = duration.multipliedBy(6).plusMinutes(5);
        var out = Files.createTempFile("kvorum-bench", ".out");
        var process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx512m",
                        "-XX:+UseSerialGC",
                        "-XX:MarkSweepDeadRatio=0",
                        "-cp",
                        System.getProperty("java.class.path"),
                        ClientRun.class.getName(),
                        library,
                        endpoint,
                        duration.toString(),
                        Integer.toString(watches))
                .redirectErrorStream(true)
                .redirectOutput(out.toFile())
                .start();
        try {
            if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new IOException(library + " was not done after " + limit.toSeconds() + " s");
            }
            if (process.exitValue() != 0) {
                throw new IOException(
                        library + " failed: " + Files.readString(out).strip());
            }
            return Files.readAllLines(out);
        } finally {
            process.destroyForcibly().waitFor();
            Files.delete(out);
        }
    }

    private static double median(List<Double> values) {
        var sorted = values.stream().sorted().toList();
        return (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
    }
}
