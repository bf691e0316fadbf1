// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.support.LiveFiles;

/** Compares the tables of docs/reference/compatibility.md with a running member. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
class CompatibilityTest {
    private static final Pattern CODE = Pattern.compile("`([^`]+)`");
    private static final Pattern FLAG = Pattern.compile("(?m)^  --([\\w-]+) '.*'\\n    (.*)$");
    private static final Pattern METRIC = Pattern.compile("\\b(etcd|grpc_server|process|go|kvorum)_\\w+");
    private static final Pattern LABELS = Pattern.compile("by \\(([\\w, ]+)\\)");

    /** The metrics that need a flag or an event. */
    private static final Set<String> CONDITIONAL = Set.of(
            "kvorum_tls_certificate_expiry_seconds",
            "kvorum_space_prefix_bytes",
            "kvorum_space_prefix_history_bytes",
            "kvorum_backup_backlog_bytes",
            "kvorum_backup_failures_total",
            "kvorum_backup_gaps_total",
            "kvorum_backup_lag_seconds",
            "kvorum_backup_last_snapshot_timestamp_seconds",
            "kvorum_backup_problems",
            "kvorum_backup_verification_age_seconds",
            "kvorum_backup_writing",
            "kvorum_backup_written_bytes_total",
            "kvorum_leader_placement_transfers_total",
            "kvorum_peer_link_fault",
            "kvorum_repair_actions_total",
            "kvorum_repair_member_state",
            "kvorum_scrub_bytes_total",
            "kvorum_scrub_errors_total");

    /** The labels that Prometheus adds, and those of metrics that need a flag or an event. */
    private static final Set<String> OTHER_LABELS =
            Set.of("cluster", "namespace", "job", "instance", "To", "member", "state", "prefix");

    private static final String[] COMMON_PREFIXES = {"etcd_", "grpc_", "go_", "os_", "process_", "promhttp_"};

    /** The rows of each table by their first column, by the heading of its section. */
    private final Map<String, Map<String, Set<String>>> tables = new LinkedHashMap<>();

    private final HttpClient http = HttpClient.newHttpClient();
    private KvorumProcess member;

    @BeforeAll
    void startMember(@TempDir Path directory) throws IOException, InterruptedException {
        var section = "";
        for (var line : Files.readAllLines(KvorumProcess.script().resolveSibling("docs/reference/compatibility.md"))) {
            if (line.startsWith("## ")) {
                section = line.substring(3);
            } else if (line.startsWith("| ")) {
                var cells = line.split("\\|", 3);
                tables.computeIfAbsent(section, name -> new LinkedHashMap<>())
                        .put(cells[1].replace("`", "").strip(), codes(cells[2]));
            }
        }
        var ignored = row("Flags", "ignored").stream().map(flag -> "--" + flag);
        var flags = Stream.concat(Stream.of("--enable-pprof", "--metrics=extensive", "--snapshot-count=5"), ignored);
        member = KvorumProcess.start(directory, flags.toArray(String[]::new));
        for (int i = 0; i < 20; i++) {
            assertThat(send(post("/v3/kv/put", "{\"key\":\"YQ==\"}")).statusCode())
                    .isEqualTo(200);
        }
    }

    @AfterAll
    void stopMember() {
        member.close();
    }

    private static Set<String> codes(String text) {
        return CODE.matcher(text).results().map(found -> found.group(1)).collect(Collectors.toCollection(TreeSet::new));
    }

    private Map<String, Set<String>> table(String name) {
        return Objects.requireNonNull(tables.get(name), name);
    }

    /** Returns the names in all rows of a table that begin with a text. */
    private Set<String> row(String table, String start) {
        var names = table(table).entrySet().stream()
                .filter(row -> row.getKey().startsWith(start))
                .flatMap(row -> row.getValue().stream())
                .collect(Collectors.toCollection(TreeSet::new));
        assertThat(names).as("%s: %s", table, start).isNotEmpty();
        return names;
    }

    private HttpRequest get(String path) {
        return HttpRequest.newBuilder(URI.create(member.clientUrls().get(0) + path))
                .build();
    }

    private HttpRequest post(String path, String body) {
        return HttpRequest.newBuilder(URI.create(member.clientUrls().get(0) + path))
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
    }

    private HttpResponse<String> send(HttpRequest request) throws IOException, InterruptedException {
        return http.send(request, HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void servesExactlyTheseMethods() throws Exception {
        var served = new TreeMap<String, Set<String>>();
        Pattern.compile("grpc_server_started_total\\{grpc_method=\"(\\w+)\",grpc_service=\"([\\w.]+)\"")
                .matcher(send(get("/metrics")).body())
                .results()
                .forEach(found -> served.computeIfAbsent(found.group(2), name -> new TreeSet<>())
                        .add(found.group(1)));
        var listed = new TreeMap<>(table("Methods"));
        listed.remove("service");
        assertThat(served).isEqualTo(listed);
    }

    @Test
    void everyFlagHasThisState() throws Exception {
        var process = new ProcessBuilder(KvorumProcess.script().toString(), "--help")
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        var help = new String(process.getInputStream().readAllBytes(), UTF_8);
        // etcd's flags follow those of Kvorum.
        var common = help.substring(help.indexOf("\nMember:\n"));
        var found = new TreeMap<String, Set<String>>();
        FLAG.matcher(common)
                .results()
                .forEach(flag -> found.computeIfAbsent(state(flag.group(2)), name -> new TreeSet<>())
                        .add(flag.group(1)));
        var listed = new TreeMap<String, Set<String>>();
        for (var state : found.keySet()) {
            listed.put(state, row("Flags", state));
        }
        assertThat(found).isEqualTo(listed);
        assertThat(member.log())
                .anyMatch(line -> line.contains("ignoring flags that are no longer supported")
                        && row("Flags", "ignored").stream().allMatch(flag -> line.contains("\"--" + flag + "\"")));
    }

    /** Returns how a row of the table begins, by the description of a flag in the help text. */
    private static String state(String description) {
        if (description.startsWith("Not supported")) {
            return "refused";
        }
        return description.contains("ccepted for compatibility; ") ? "accepted without effect, because" : "same effect";
    }

    @Test
    void everyEndpointHasThisState() throws Exception {
        for (var path : Stream.of("same response", "equivalent")
                .flatMap(state -> row("HTTP endpoints", state).stream())
                .filter(name -> name.startsWith("/"))
                .toList()) {
            var seconds = path.endsWith("profile") ? "?seconds=1" : "";
            assertThat(send(get(path + seconds)).statusCode()).as(path).isIn(200, 501);
        }
        for (var path : row("HTTP endpoints", "missing")) {
            assertThat(send(get(path)).statusCode()).as(path).isEqualTo(404);
        }
    }

    @Test
    void everyMetricHasThisState() throws Exception {
        for (var action : List.of("ACTIVATE", "DEACTIVATE")) {
            var alarm = "{\"action\":\"%s\",\"memberID\":\"7\",\"alarm\":\"CORRUPT\"}".formatted(action);
            assertThat(send(post("/v3/maintenance/alarm", alarm)).statusCode()).isEqualTo(200);
        }
        var exported = Pattern.compile("(?m)^# TYPE (\\w+) ")
                .matcher(send(get("/metrics")).body())
                .results()
                .map(found -> found.group(1))
                .filter(name -> Stream.of(COMMON_PREFIXES).anyMatch(name::startsWith))
                .collect(Collectors.toCollection(TreeSet::new));
        var later = row("Metrics", "same meaning, exported after the first event");
        var always = row("Metrics", "same meaning");
        always.removeAll(later);
        always.addAll(row("Metrics", "equivalent"));
        assertThat(exported).containsAll(always).contains("etcd_debugging_server_alarms");
        exported.removeAll(always);
        assertThat(later).containsAll(exported);
        assertThat(unknown(later)).isEmpty();
        assertThat(exported).doesNotContainAnyElementsOf(row("Metrics", "missing"));
    }

    /** The dashboard and the alerts use only metrics and labels that exist. */
    @Test
    void monitoringFilesUseTheseMetrics() throws Exception {
        var expressions = MonitoringTest.queries();
        assertThat(expressions).hasSizeGreaterThan(20);
        assertThat(send(post("/v3/kv/range", "{\"key\":\"YQ==\"}")).statusCode())
                .isEqualTo(200);
        var later = row("Metrics", "same meaning, exported after the first event");
        var page = send(get("/metrics")).body();
        for (var expression : expressions) {
            for (var name : METRIC.matcher(expression)
                    .results()
                    .map(found -> found.group())
                    .toList()) {
                var family = name.replaceFirst("_(bucket|sum|count)$", "");
                assertThat(page.contains("# TYPE " + family + " ")
                                || later.contains(family)
                                || CONDITIONAL.contains(family))
                        .as("%s in %s", name, expression)
                        .isTrue();
            }
            for (var label : LABELS.matcher(expression)
                    .results()
                    .map(found -> found.group(1))
                    .toList()) {
                for (var name : label.split(", ", -1)) {
                    assertThat(page.contains(name + "=\"") || OTHER_LABELS.contains(name))
                            .as("label %s in %s", name, expression)
                            .isTrue();
                }
            }
        }
    }

    /** Returns the names that are in no class of the program. */
    private static Set<String> unknown(Set<String> names) throws IOException {
        var left = new TreeSet<>(names);
        List<Path> jars;
        try (var files = Files.walk(KvorumProcess.script().resolveSibling("distro/target/kvorum/bundle"))) {
            jars = files.filter(file -> file.getFileName().toString().startsWith("org.kvorum."))
                    .toList();
        }
        for (var jar : jars) {
            try (var zip = new ZipFile(jar.toFile())) {
                for (var entry : zip.stream()
                        .filter(one -> one.getName().endsWith(".class"))
                        .toList()) {
                    var text = new String(zip.getInputStream(entry).readAllBytes(), ISO_8859_1);
                    left.removeIf(text::contains);
                }
            }
        }
        return left;
    }

    @Test
    void theDataDirectoryHasTheseFiles() throws Exception {
        var files = LiveFiles.below(member.dataDirectory()).stream()
                .map(member.dataDirectory()::relativize)
                .toList();
        var globs = Stream.concat(row("Files", "same format").stream(), row("Files", "additional").stream())
                .map(glob -> FileSystems.getDefault().getPathMatcher("glob:" + glob))
                .toList();
        assertThat(globs).allMatch(glob -> files.stream().anyMatch(glob::matches));
        assertThat(files).allMatch(file -> globs.stream().anyMatch(glob -> glob.matches(file)));
    }
}
