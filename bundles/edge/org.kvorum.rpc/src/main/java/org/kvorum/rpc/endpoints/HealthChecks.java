// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.endpoints;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.MemberCheck;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.AlarmRequest;
import org.kvorum.http.web.HttpExchange;
import org.kvorum.text.Json;

/** {@code /health}, {@code /livez} and {@code /readyz}. */
final class HealthChecks {
    private static final String OK = "";
    private static final String CLIENT_API = "client_api";

    private final KvorumMember member;
    private final Supplier<List<String>> missingServices;
    private final Metrics.Counter successes;
    private final Metrics.Counter failures;
    private final Metrics.Gauge states;
    private final Metrics.Counter outcomes;

    HealthChecks(KvorumMember member, Metrics metrics, Supplier<List<String>> missingServices) {
        this.missingServices = missingServices;
        this.member = member;
        successes = metrics.counter("etcd_server_health_success", "Requests to /health that succeeded.");
        failures = metrics.counter("etcd_server_health_failures", "Requests to /health that failed.");
        states = metrics.gauge(
                "etcd_server_healthcheck", "1 if the health check last succeeded, else 0.", "name", "type");
        outcomes = metrics.counter(
                "etcd_server_healthchecks_total", "Runs of a health check, by result.", "name", "status", "type");
    }

    /** Serves {@code /health} with the first problem. */
    void health(HttpExchange exchange) {
        var query = exchange.query();
        boolean serializable = query.getOrDefault("serializable", List.of()).contains("true");
        var excluded = query.getOrDefault("exclude", List.of());
        var alarm = member.maintenance().alarms(0).stream()
                .map(HealthChecks::alarmName)
                .filter(name -> !excluded.contains(name))
                .findFirst();
        if (alarm.isPresent()) {
            health(exchange, "ALARM " + alarm.get());
        } else if (!serializable && member.leader() == 0) {
            health(exchange, "RAFT NO LEADER");
        } else {
            var read = serializable ? MemberCheck.SERIALIZABLE_READ : MemberCheck.LINEARIZABLE_READ;
            var _ = read.run(member)
                    .thenAccept(error -> health(
                            exchange, error.map(text -> "RANGE ERROR:" + text).orElse(OK)));
        }
    }

    private void health(HttpExchange exchange, String reason) {
        if (reason.isEmpty()) {
            successes.add(1);
            exchange.respond(200, "text/plain; charset=utf-8", Bytes.utf8("{\"health\":\"true\",\"reason\":\"\"}"));
        } else {
            failures.add(1);
            exchange.text(503, "{\"health\":\"false\",\"reason\":" + Json.encode(reason) + "}\n");
        }
    }

    /** Serves {@code /livez}. */
    void livez(HttpExchange exchange) {
        checks(exchange, "livez", MemberCheck.live());
    }

    /** Serves {@code /readyz}. */
    void readyz(HttpExchange exchange) {
        checks(exchange, "readyz", MemberCheck.ready());
    }

    private void checks(HttpExchange exchange, String type, List<MemberCheck> checks) {
        var prefix = "/" + type + "/";
        var only = exchange.path().startsWith(prefix) ? exchange.path().substring(prefix.length()) : null;
        var wanted = checks.stream()
                .filter(check -> only == null || check.id().equals(only))
                .toList();
        if (wanted.isEmpty()) {
            HttpEndpoints.notFound(exchange);
            return;
        }
        var excluded = exchange.query().getOrDefault("exclude", List.of());
        var results = new LinkedHashMap<String, CompletableFuture<Optional<String>>>();
        wanted.stream()
                .filter(check -> !excluded.contains(check.id()))
                .forEach(check -> results.put(check.id(), check.run(member)));
        // Only when it fails, so that a healthy member lists the same checks as etcd.
        var missing = exchange.path().equals("/readyz") ? missingServices.get() : List.<String>of();
        if (!missing.isEmpty() && !excluded.contains(CLIENT_API)) {
            var error = "no active bundle serves " + String.join(", ", missing);
            results.put(CLIENT_API, CompletableFuture.completedFuture(Optional.of(error)));
        }
        var _ = CompletableFuture.allOf(results.values().toArray(CompletableFuture[]::new))
                .thenRun(() -> report(exchange, type, results));
    }

    private void report(HttpExchange exchange, String type, Map<String, CompletableFuture<Optional<String>>> results) {
        var report = new StringBuilder();
        boolean healthy = true;
        for (var result : results.entrySet()) {
            var error = result.getValue().join().orElse(OK);
            healthy &= error.isEmpty();
            if (!result.getKey().equals(CLIENT_API)) {
                // That check has no successes, which would set the gauge again.
                states.set(error.isEmpty() ? 1 : 0, result.getKey(), type);
            }
            outcomes.add(1, result.getKey(), error.isEmpty() ? "success" : "error", type);
            report.append(error.isEmpty() ? "[+]" : "[-]").append(result.getKey());
            report.append(error.isEmpty() ? " ok" : " failed: " + error).append('\n');
        }
        boolean verbose = exchange.query().containsKey("verbose");
        if (healthy) {
            exchange.text(200, (verbose ? report : "") + "ok\n");
        } else {
            exchange.text(503, report + "\n");
        }
    }

    private static String alarmName(AlarmRequest alarm) {
        return switch (alarm.alarm()) {
            case AlarmRequest.NOSPACE -> "NOSPACE";
            case AlarmRequest.CORRUPT -> "CORRUPT";
            default -> "UNKNOWN";
        };
    }
}
