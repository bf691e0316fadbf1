// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.server.LocalCluster.await;

import com.sun.net.httpserver.HttpServer;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.server.LocalCluster;

@Tag("full")
final class HealthTrackerTest {
    @Test
    void aProxyWithoutItsMemberIsNoEtcdMember(@TempDir Path directory) throws Exception {
        try (var cluster = new LocalCluster(directory).found("a", "b", "c")) {
            var diagnostics = cluster.member("a").diagnostics();
            long stopped = cluster.member("c").memberId();
            await(() -> diagnostics.health().reports().containsKey(stopped));
            cluster.stop("c");
            // A member that is too busy has no reports at all.
            await(() -> {
                var reports = diagnostics.health().reports();
                return !reports.isEmpty() && !reports.containsKey(stopped);
            });

            var url = URI.create(cluster.url("c"));
            var proxy = HttpServer.create(new InetSocketAddress(url.getHost(), url.getPort()), 0);
            var probes = new AtomicInteger();
            proxy.createContext("/kvorum/health", exchange -> {
                try (exchange) {
                    exchange.getRequestBody().readAllBytes();
                    exchange.sendResponseHeaders(404, -1);
                    probes.incrementAndGet();
                }
            });
            proxy.start();
            try {
                await(() -> 12 <= probes.get());
                var view = diagnostics.health();
                assertThat(view.reports()).doesNotContainKey(stopped);
                assertThat(view.failureTolerance(view::works)).isZero();
            } finally {
                proxy.stop(0);
            }
        }
    }
}
