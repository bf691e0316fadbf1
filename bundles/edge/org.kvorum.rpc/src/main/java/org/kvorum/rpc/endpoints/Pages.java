// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.endpoints;

import java.math.BigDecimal;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.member.KvorumBuild;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.telemetry.Exposition;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.bytes.Bytes;
import org.kvorum.http.call.Gzip;
import org.kvorum.http.web.HttpExchange;
import org.kvorum.sockets.UnexpectedErrors;
import org.kvorum.text.Json;

/** Serves the read-only pages: version, metrics and variables. */
final class Pages {
    private static final String FILE_LIMIT = "process_max_fds ";

    private final KvorumMember member;
    private final Exposition exposition;
    private final Metrics metrics;
    private final Executor loop;
    private final Metrics.Counter scrapes;
    private final AtomicInteger scrapesInFlight = new AtomicInteger();
    private String shownVersion = "";

    Pages(KvorumMember member, Exposition exposition, Metrics metrics, Executor loop) {
        this.member = member;
        this.loop = loop;
        this.exposition = exposition;
        this.metrics = metrics;
        metrics.gauge(
                "etcd_server_version",
                "Always 1; the label has the etcd version of this member.",
                List.of("server_version", KvorumMember.ETCD_VERSION),
                () -> 1);
        metrics.gauge(
                "kvorum_build_info",
                "Always 1. The labels have the version and the commit of Kvorum.",
                List.of("commit", KvorumBuild.CURRENT.commit(), "version", KvorumBuild.CURRENT.version()),
                () -> 1);
        metrics.gauge(
                "etcd_server_is_learner",
                "1 if this member is a learner, else 0.",
                List.of(),
                () -> member.status().learner() ? 1 : 0);
        metrics.gauge(
                "promhttp_metric_handler_requests_in_flight",
                "Current number of scrapes being served.",
                List.of(),
                scrapesInFlight::get);
        this.scrapes = metrics.counter(
                "promhttp_metric_handler_requests_total", "Total number of scrapes by HTTP status code.", "code");
        for (var code : new String[] {"200", "500", "503"}) {
            scrapes.add(0, code);
        }
    }

    void version(HttpExchange exchange) {
        var status = member.status();
        exchange.respond(
                200,
                "application/json",
                Bytes.utf8(new Json()
                        .put("etcdserver", KvorumMember.ETCD_VERSION)
                        .put("etcdcluster", status.clusterVersion().isEmpty() ? "not_decided" : status.clusterVersion())
                        .put("storage", status.storageVersion().isEmpty() ? "unknown" : status.storageVersion())
                        .put("kvorum", KvorumBuild.CURRENT.version())
                        .put("kvorumCommit", KvorumBuild.CURRENT.commit())
                        .toString()));
    }

    void metrics(HttpExchange exchange) {
        showClusterVersion();
        scrapesInFlight.incrementAndGet();
        var accept = exchange.requestHeader("Accept");
        boolean gzip = exchange.acceptsGzip();
        var _ = CompletableFuture.supplyAsync(
                        () -> {
                            var page = exposition.page(accept);
                            return gzip ? new Exposition.Page(page.contentType(), Gzip.compress(page.body())) : page;
                        },
                        loop)
                .whenComplete(UnexpectedErrors.logged((page, failure) -> {
                    scrapesInFlight.decrementAndGet();
                    if (failure != null) {
                        UnexpectedErrors.log("failed to render /metrics", failure);
                        scrapes.add(1, "500");
                        exchange.text(500, RpcException.of(failure).text() + "\n");
                    } else {
                        scrapes.add(1, "200");
                        if (gzip) {
                            exchange.header("content-encoding", "gzip");
                        }
                        exchange.respond(200, page.contentType(), page.body());
                    }
                }));
    }

    /** Updates the metric of the cluster version. The version is a label, so a change must remove the old series. */
    private synchronized void showClusterVersion() {
        var clusterVersion = member.status().clusterVersion();
        if (clusterVersion.equals(shownVersion) || clusterVersion.isEmpty()) {
            return;
        }
        metrics.remove("etcd_cluster_version");
        int patch = clusterVersion.lastIndexOf('.');
        metrics.gauge(
                "etcd_cluster_version",
                "1 for the label with the current cluster version.",
                List.of("cluster_version", clusterVersion.substring(0, Math.max(patch, 0))),
                () -> 1);
        shownVersion = clusterVersion;
    }

    /** Responds with the variables of Go's expvar package, as far as they are meaningful here. */
    void variables(HttpExchange exchange) {
        var _ = CompletableFuture.supplyAsync(this::fileLimit, loop)
                .whenComplete(UnexpectedErrors.logged((limit, failure) -> {
                    UnexpectedErrors.log("failed to render /metrics", failure);
                    variables(exchange, failure == null ? limit : "0");
                }));
    }

    /** Reads the limit of open files from the metrics page, which already contains it. */
    private String fileLimit() {
        return exposition
                .page(null)
                .body()
                .toStringUtf8()
                .lines()
                .filter(line -> line.startsWith(FILE_LIMIT))
                .map(line -> new BigDecimal(line.substring(FILE_LIMIT.length())).toPlainString())
                .findFirst()
                .orElse("0");
    }

    private void variables(HttpExchange exchange, String fileLimit) {
        var status = member.status();
        var runtime = Runtime.getRuntime();
        // Anyone can read this page, and JVM options and flags can contain secrets.
        var command = ProcessHandle.current().info().command().stream().toList();
        var memory = new Json()
                .put("Alloc", runtime.totalMemory() - runtime.freeMemory())
                .put("Sys", runtime.totalMemory())
                .put("HeapSys", runtime.totalMemory());
        var raft = new Json()
                .put("id", Long.toHexString(status.memberId()))
                .put("term", status.term())
                .put("commit", status.committedIndex())
                .put("lead", Long.toHexString(status.leader()))
                .put("raftState", status.leader() == status.memberId() ? "StateLeader" : "StateFollower")
                .put("applied", status.appliedIndex())
                .put("progress", new Json())
                .put("leadtransferee", "0");
        exchange.respond(
                200,
                "application/json; charset=utf-8",
                Bytes.utf8("{\n\"cmdline\": " + Json.encode(command) + ",\n\"file_descriptor_limit\": " + fileLimit
                        + ",\n\"memstats\": " + memory + ",\n\"raft.status\": " + raft + "\n}\n"));
    }
}
