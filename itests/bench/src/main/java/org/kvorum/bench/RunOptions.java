// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench;

import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.kvorum.bench.h2.Security;
import org.kvorum.bench.load.Plan;
import org.kvorum.bench.load.ProcessUsage;
import picocli.CommandLine.Option;

/** The options that all loads share: endpoints, clients and duration. */
final class RunOptions {

    private static final int DEFAULT_PORT = 2379;

    @Option(
            names = "--endpoints",
            split = ",",
            paramLabel = "URL",
            defaultValue = "127.0.0.1:2379",
            description =
                    "Servers, as host:port or http://host:port; connections are distributed over them. Default: ${DEFAULT-VALUE}")
    private List<String> endpoints = List.of();

    @Option(
            names = "--connections",
            paramLabel = "N",
            description = "TCP connections. Default: one for ten clients, at most 100")
    private int connections;

    @Option(
            names = "--clients",
            paramLabel = "N",
            defaultValue = "1",
            description =
                    "Maximum number of requests in flight: each client waits for a response before the next request."
                            + " Default: ${DEFAULT-VALUE}")
    private int clients;

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            defaultValue = "10s",
            description = "How long to measure, as 500ms, 10s, 2m. Default: ${DEFAULT-VALUE}")
    private Duration duration = Duration.ZERO;

    @Option(
            names = "--total",
            paramLabel = "N",
            description = "Stop after this number of operations instead; all are measured, without a warm-up")
    private long total;

    @Option(
            names = "--warmup",
            paramLabel = "TIME",
            defaultValue = "3s",
            description = "How long the load runs before it is measured. Default: ${DEFAULT-VALUE}")
    private Duration warmup = Duration.ZERO;

    @Option(
            names = "--rate",
            paramLabel = "N",
            description =
                    "Open loop: send this number of requests per second, even if the server is slower. The latency"
                            + " starts when a request is due. Set --clients high enough. Default: closed loop")
    private double rate;

    @Option(
            names = "--seed",
            paramLabel = "N",
            defaultValue = "1",
            description = "Seed of keys and values. Default: ${DEFAULT-VALUE}")
    private long seed;

    @Option(
            names = "--threads",
            paramLabel = "N",
            defaultValue = "1",
            description =
                    "Event loops of this program; one can handle several 100,000 operations per second. Default: ${DEFAULT-VALUE}")
    private int threads;

    @Option(
            names = "--server-pid",
            paramLabel = "PID",
            description =
                    "Process id of the server on this machine: adds its CPU time per operation (user and system, from"
                            + " /proc) and its resident memory to the report")
    private long serverPid;

    @Option(names = "--json", description = "Print one JSON object instead of text")
    private boolean json;

    @Option(names = "--tls", description = "Use TLS. The certificates of the servers are not verified")
    void tls(boolean wanted) throws SSLException {
        if (wanted) {
            Security.useTls();
        }
    }

    List<InetSocketAddress> addresses() {
        return endpoints.stream().map(RunOptions::address).toList();
    }

    static InetSocketAddress address(String endpoint) {
        URI uri = URI.create(endpoint.contains("://") ? endpoint : "http://" + endpoint);
        if (!"http".equals(uri.getScheme()) || uri.getHost() == null) {
            throw new IllegalArgumentException("endpoint '" + endpoint + "' is not host:port or http://host:port");
        }
        return new InetSocketAddress(uri.getHost(), uri.getPort() < 0 ? DEFAULT_PORT : uri.getPort());
    }

    int connections() {
        return connections > 0 ? connections : Math.min(100, (clients + 9) / 10);
    }

    int threads() {
        return threads;
    }

    boolean json() {
        return json;
    }

    Plan plan() {
        return plan(total);
    }

    Plan plan(long total) {
        return new Plan(clients, warmup, duration, total, rate, seed);
    }

    int clients() {
        return clients;
    }

    Supplier<Optional<ProcessUsage>> server() {
        return serverPid == 0 ? Optional::empty : () -> ProcessUsage.of(serverPid);
    }
}
