// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.kvorum.cluster.BackendMembershipFactory;
import org.kvorum.env.system.SystemEnvironment;
import org.kvorum.metrics.SeriesRegistry;
import org.kvorum.settings.Setting;
import org.kvorum.spi.discovery.DiscoveredCluster;
import org.kvorum.storage.memory.MemoryEngine;
import org.kvorum.support.CheckResult;
import org.kvorum.text.Url;

/** An empty initial member, and two peers that respond in every combination of ways. */
final class EmptyMemberTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    enum Response {
        KNOWS_IT(CheckResult.Kind.YES),
        NEW_CLUSTER(CheckResult.Kind.NO),
        NOT_STARTED(CheckResult.Kind.NO),
        PROXY_THAT_CLOSES(CheckResult.Kind.NO),
        PROXY_WITHOUT_MEMBER(CheckResult.Kind.NO),
        NO_MEMBERS_YET(CheckResult.Kind.NO),
        STARTING(CheckResult.Kind.UNKNOWN),
        MALFORMED(CheckResult.Kind.UNKNOWN);

        private final CheckResult.Kind result;

        Response(CheckResult.Kind result) {
            this.result = result;
        }
    }

    @ParameterizedTest
    @EnumSource
    void startsOnlyIfNoPeerMayKnowIt(Response response) throws Exception {
        check(Response.NEW_CLUSTER, response);
    }

    @Tag("full")
    @ParameterizedTest
    @EnumSource
    void alsoWithAnyOtherPeer(Response first) throws Exception {
        for (var second : Response.values()) {
            check(first, second);
        }
    }

    private void check(Response first, Response second) throws Exception {
        var cluster = new LocalCluster(directory.resolve(second.name()));
        long id = new BackendMembershipFactory()
                .initial("m=" + cluster.url("m"), "t")
                .members()
                .get(0)
                .id();
        var environment = new SystemEnvironment();
        var parts = RealParts.of(new MemoryEngine(), environment, new SeriesRegistry(environment));
        var a = serve(cluster.url("a"), first, id);
        var b = serve(cluster.url("b"), second, id);
        var settings = cluster.config("m", "new");
        var members = new DiscoveredCluster(settings.get(Setting.INITIAL_CLUSTER), "t");

        try (a;
                b;
                var start = MemberStart.begin(
                        parts, settings, request -> CompletableFuture.completedFuture(members), failure -> {})) {
            LocalCluster.await(
                    () -> start.running().isPresent() || start.ready().isDone());

            boolean isNew = first.result == CheckResult.Kind.NO && second.result == CheckResult.Kind.NO;
            assertThat(start.running().isPresent()).as("%s, %s", first, second).isEqualTo(isNew);
            if (!isNew) {
                assertThatThrownBy(start.ready()::join)
                        .hasMessageContainingAll("has already been bootstrapped", "no quorum", "--force-new-cluster");
                assertThat(settings.dataDirectory()).doesNotExist();
            }
            start.abort();
        }
    }

    /** Serves as etcd does. A peer whose first responses say nothing turns out to know the member. */
    private static ServerSocket serve(String url, Response response, long id) throws IOException {
        var server = new ServerSocket();
        if (response == Response.NOT_STARTED) {
            return server;
        }
        server.bind(new InetSocketAddress(
                InetAddress.getLoopbackAddress(),
                Integer.parseInt(Url.parse(url).port())));
        new Thread(() -> {
                    int lists = 0;
                    while (!server.isClosed()) {
                        try (var socket = server.accept()) {
                            var head = new BufferedReader(
                                            new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))
                                    .lines()
                                    .takeWhile(line -> !line.isEmpty())
                                    .toList();
                            var text = !head.contains("GET /members HTTP/1.1")
                                    ? http(404, "")
                                    : text(
                                            response.result == CheckResult.Kind.UNKNOWN && 4 < ++lists
                                                    ? Response.KNOWS_IT
                                                    : response,
                                            id);
                            socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
                        } catch (IOException | UncheckedIOException e) {
                            // The member or the test has ended.
                        }
                    }
                })
                .start();
        return server;
    }

    private static String text(Response response, long id) {
        var member = "[{\"id\":" + Long.toUnsignedString(id);
        return switch (response) {
            case KNOWS_IT -> http(200, member + ",\"clientURLs\":[\"http://m:1\"]}]");
            case NEW_CLUSTER -> http(200, member + "}]");
            case NOT_STARTED, PROXY_THAT_CLOSES -> "";
            case PROXY_WITHOUT_MEMBER -> http(503, "no healthy upstream");
            case STARTING -> http(503, "the member is starting; try again");
            case NO_MEMBERS_YET -> http(200, "[]");
            case MALFORMED -> http(200, member);
        };
    }

    private static String http(int status, String body) {
        return "HTTP/1.1 " + status + " X\r\nConnection: close\r\nX-Etcd-Cluster-ID: 1\r\nContent-Length: "
                + body.length() + "\r\n\r\n" + body;
    }
}
