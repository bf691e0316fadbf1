// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.DoublePredicate;
import java.util.stream.Stream;
import org.kvorum.bench.load.Ticks;

/**
 * Measures the restore of one member.
 *
 * @param logEntries the number of puts between the snapshot and the restore
 */
public record Backups(long logEntries) {
    private static final Metric TOOL = new Metric("tool s", 1);
    private static final Metric SERVES = new Metric("serves after s", 1);

    private static final String LAG_SECONDS = "kvorum_backup_lag_seconds";
    private static final String LAST_SNAPSHOT = "kvorum_backup_last_snapshot_timestamp_seconds";
    private static final int PUT_BYTES = 256;
    private static final Duration LOOK = Duration.ofMillis(20);
    private static final Duration LIMIT = Duration.ofMinutes(10);
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    Measurements measurements() {
        return new Measurements("what", List.of(TOOL, SERVES));
    }

    /** Fills the member, saves its data, deletes them, and measures the way back. */
    void measureRestore(Cluster cluster, Loads loads, Measurements measurements, Narrator narrator)
            throws IOException, InterruptedException {
        cluster.start();
        cluster.awaitReady();
        narrator.finished("fill", loads.fill(cluster, narrator));
        boolean kvorum = cluster.kind().name().startsWith(ServerKind.KVORUM);
        List<String> fromBackup = kvorum ? backUp(cluster, narrator) : List.of();
        if (kvorum) {
            cluster.start();
            cluster.awaitReady();
        } else {
            writeLog(cluster, narrator);
        }
        String file = cluster.directory().resolve("snapshot.db").toString();
        String tools = kvorum ? "kvorum" : "etcd";
        run(List.of(tool(cluster, tools + "ctl"), "--endpoints", cluster.clientUrl(0), "snapshot", "save", file));
        cluster.stop();

        String row = loads.keySpace() + " keys of " + loads.valueBytes() + " B and " + logEntries + " puts, from ";
        var snapshot = restore(cluster, List.of(tool(cluster, tools + "utl"), "snapshot", "restore", file), narrator);
        measurements.add(row + "a snapshot", cluster.kind().name(), snapshot);
        measurements.add(
                row + "the backup", cluster.kind().name(), kvorum ? restore(cluster, fromBackup, narrator) : snapshot);
    }

    private static Map<Metric, Double> restore(Cluster cluster, List<String> command, Narrator narrator)
            throws IOException, InterruptedException {
        Comparison.delete(cluster.dataDirectories().toList().get(0));
        long begun = Ticks.nanos();
        run(Stream.concat(command.stream(), cluster.identity(0).stream()).toList());
        double toolSeconds = (Ticks.nanos() - begun) / 1e9;
        cluster.start();
        double seconds = toolSeconds + cluster.awaitReady().allMillis() / 1e3;
        cluster.stop();
        narrator.note(String.format(Locale.ROOT, "restored in %.1f s, serves after %.1f s", toolSeconds, seconds));
        return Map.of(TOOL, toolSeconds, SERVES, seconds);
    }

    /** Makes a backup of one snapshot and the log after it, stops the member, and returns the command that restores. */
    private List<String> backUp(Cluster filled, Narrator narrator) throws IOException, InterruptedException {
        filled.stop();
        try (Cluster cluster =
                filled.with(List.of("--backup-to=" + target(filled), "--backup-snapshot-interval=24h"))) {
            cluster.start();
            cluster.awaitReady();
            await(cluster, LAST_SNAPSHOT, time -> time > 0);
            double snapshot = metric(cluster, LAST_SNAPSHOT);
            writeLog(cluster, narrator);
            await(cluster, LAG_SECONDS, lag -> lag == 0);
            if (metric(cluster, LAST_SNAPSHOT) != snapshot) {
                narrator.complain("the member has made a second snapshot, so the restore has applied fewer entries");
            }
            cluster.stop();
        }
        return List.of(tool(filled, "kvorumutl"), "restore", "--from", target(filled), "--latest");
    }

    private void writeLog(Cluster cluster, Narrator narrator) throws IOException, InterruptedException {
        if (logEntries != 0) {
            Loads puts = new Loads(logEntries, PUT_BYTES, 1, Duration.ZERO, Duration.ZERO);
            narrator.finished("puts", puts.fill(cluster, narrator));
        }
    }

    private static String target(Cluster cluster) {
        return "file://" + cluster.directory().toAbsolutePath().resolve("backup");
    }

    private static String tool(Cluster cluster, String name) {
        return cluster.kind().program().resolveSibling(name).toString();
    }

    private static void run(List<String> command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try {
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (process.waitFor() != 0) {
                throw new IOException(String.join(" ", command) + " has failed:\n" + output);
            }
        } finally {
            process.destroyForcibly();
        }
    }

    private static void await(Cluster cluster, String name, DoublePredicate condition)
            throws IOException, InterruptedException {
        long begun = Ticks.nanos();
        while (!condition.test(metric(cluster, name))) {
            if (LIMIT.toNanos() < Ticks.nanos() - begun) {
                throw new IOException(name + " is " + metric(cluster, name) + " after " + LIMIT + ":\n"
                        + cluster.member(0).logTail());
            }
            Comparison.pause(LOOK);
        }
    }

    /** Returns the value of a metric without labels; NaN if the member does not have it. */
    private static double metric(Cluster cluster, String name) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(cluster.clientUrl(0) + "/metrics"))
                .timeout(LIMIT)
                .build();
        return HTTP.send(request, HttpResponse.BodyHandlers.ofString())
                .body()
                .lines()
                .filter(line -> line.startsWith(name + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
                .findFirst()
                .orElse(Double.NaN);
    }
}
