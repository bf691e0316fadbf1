// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.support.Await;
import org.kvorum.itests.support.FreePorts;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;

/** Checks the dashboard and the alerts with promtool, and with a Prometheus that also scrapes itself. */
final class MonitoringTest {
    private static final Path FILES = KvorumProcess.script().resolveSibling("distro/monitoring");
    private static final Path ALERTS = FILES.resolve("prometheus-alerts.yml");
    private static final String KEY = "{\"key\":\"YQ==\"}";

    private final HttpClient http = HttpClient.newHttpClient();
    private String prometheus = "";

    /** Returns the queries of each panel, by its title. */
    private static Map<String, List<String>> panels() throws IOException {
        var panels = new LinkedHashMap<String, List<String>>();
        var dashboard = JsonParser.parseString(Files.readString(FILES.resolve("grafana-dashboard.json")));
        for (var panel : list(dashboard, "panels")) {
            panels.put(
                    text(panel, "title"),
                    list(panel, "targets").stream()
                            .map(target -> text(target, "expr"))
                            .toList());
        }
        return panels;
    }

    /** Returns the queries of the dashboard and of the alerts. */
    static List<String> queries() throws IOException {
        var queries = new ArrayList<String>();
        panels().values().forEach(queries::addAll);
        Pattern.compile("(?m)^ +expr: (.*)$")
                .matcher(Files.readString(ALERTS))
                .results()
                .forEach(found -> queries.add(found.group(1)));
        return queries;
    }

    @Test
    void everyMetricHasAJobSelector() throws IOException {
        assertThat(queries())
                .hasSizeGreaterThan(50)
                .allSatisfy(query -> assertThat(query)
                        .doesNotContainPattern("\\b(up|(etcd|grpc_server|process|go|jvm|kvorum)_\\w+)\\b(?!\\{job=)"));
    }

    @Test
    @Needs(Program.PROMETHEUS)
    void promtoolAcceptsAndTestsTheAlerts() throws Exception {
        run("promtool", "check", "rules", ALERTS.toString());
        run("promtool", "test", "rules", "src/test/resources/alerts-test.yml");
    }

    @Test
    @Timeout(300)
    @Needs(Program.PROMETHEUS)
    void queriesShowOnlyMembers(@TempDir Path directory) throws Exception {
        try (var member = KvorumProcess.start(directory)) {
            var url = member.clientUrls().get(0);
            var instance = URI.create(url).getAuthority();
            prometheus = "127.0.0.1:" + FreePorts.of(1)[0];
            // Prometheus is also a target of the member's job, as with a job for all pods.
            var config = Files.writeString(
                    directory.resolve("prometheus.yml"), """
                    global: {scrape_interval: 1s}
                    rule_files: ['%s']
                    scrape_configs:
                      - {job_name: kvorum, static_configs: [{targets: ['%s', '%s']}]}
                      - {job_name: prometheus, static_configs: [{targets: ['%s']}]}
                    """.formatted(ALERTS, instance, prometheus, prometheus));
            var process = new ProcessBuilder(
                            "prometheus",
                            "--config.file=" + config,
                            "--storage.tsdb.path=" + directory.resolve("tsdb"),
                            "--web.listen-address=" + prometheus)
                    .redirectErrorStream(true)
                    .redirectOutput(directory.resolve("prometheus.log").toFile())
                    .start();
            try {
                Await.every(200).until(() -> {
                    assertThat(process.isAlive())
                            .as(Files.readString(directory.resolve("prometheus.log")))
                            .isTrue();
                    return isReady() && query("process_resident_memory_bytes").size() >= 3;
                });
                repeatUntilShown(url + "/v3/kv/range", "Read latency");
                assertThat(shown("Write latency")).as("after reads only").isEmpty();
                repeatUntilShown(url + "/v3/kv/put", "Write latency");
                assertThat(shown("Requests")).isNotEmpty();
                assertThat(shown("CPU starvation, throttling and pauses")).isNotEmpty();
                assertThat(shown("Memory")).hasSize(2).allMatch(series -> series.contains(instance));
                for (var query : queries()) {
                    assertThat(query(query)).as(query).noneMatch(series -> series.contains('"' + prometheus + '"'));
                }
            } finally {
                process.destroyForcibly().waitFor();
            }
        }
    }

    private void repeatUntilShown(String url, String panel) throws Exception {
        while (shown(panel).isEmpty()) {
            var request = HttpRequest.newBuilder(URI.create(url)).POST(HttpRequest.BodyPublishers.ofString(KEY));
            assertThat(send(request).statusCode()).isEqualTo(200);
            KvorumProcess.pause(Duration.ofMillis(200));
        }
    }

    private boolean isReady() throws Exception {
        try {
            return get("/-/ready").statusCode() == 200;
        } catch (ConnectException notYet) {
            return false;
        }
    }

    private List<String> shown(String panel) throws Exception {
        var series = new ArrayList<String>();
        for (var query : Objects.requireNonNull(panels().get(panel))) {
            series.addAll(query(query));
        }
        series.removeIf(one -> one.contains("NaN"));
        return series;
    }

    /** Returns the series as JSON. Replaces the variables as Grafana does. */
    private List<String> query(String query) throws Exception {
        var text = query.replace("$job", "kvorum").replace("$__rate_interval", "5m");
        var response = get("/api/v1/query?query=" + URLEncoder.encode(text, UTF_8));
        assertThat(response.statusCode()).as("%s: %s", text, response.body()).isEqualTo(200);
        var data = JsonParser.parseString(response.body()).getAsJsonObject().get("data");
        return list(data, "result").stream().map(JsonElement::toString).toList();
    }

    private HttpResponse<String> get(String path) throws Exception {
        return send(HttpRequest.newBuilder(URI.create("http://" + prometheus + path)));
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private static List<JsonElement> list(JsonElement object, String field) {
        return object.getAsJsonObject().getAsJsonArray(field).asList();
    }

    private static String text(JsonElement object, String field) {
        return object.getAsJsonObject().get(field).getAsString();
    }

    private static void run(String... command) throws Exception {
        var process = new ProcessBuilder(command).redirectErrorStream(true).start();
        var output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }
}
