// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.process.cluster.KvorumCluster;
import org.kvorum.itests.support.FreePorts;
import org.kvorum.itests.support.MemberProcess;

/** The console of a member that does not know yet whether authentication is enabled. */
@Tag("full")
class ConsoleBeforeJoinTest {
    private static final Path ROUTES =
            Path.of("../../bundles/edge/org.kvorum.console/src/main/java/org/kvorum/console/Console.java");

    @Test
    void refusesEveryRoute(@TempDir Path directory) throws Exception {
        var routes = Pattern.compile("\"((data|action)/\\w+)\"")
                .matcher(Files.readString(ROUTES))
                .results()
                .map(route -> route.group(1))
                .toList();
        int[] ports = FreePorts.of(3);
        var client = "http://127.0.0.1:" + ports[0];
        var peer = "http://127.0.0.1:" + ports[1];
        var flags = List.of(
                "--listen-client-urls=" + client,
                "--advertise-client-urls=" + client,
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer,
                "--initial-cluster=default=" + peer + ",absent=http://127.0.0.1:" + ports[2]);
        try (var member = new MemberProcess(directory, flags)) {
            member.spawn();
            var anonymous = new ConsoleUser(HttpClient.newHttpClient(), client, "");
            KvorumCluster.await("the console", () -> {
                try {
                    return Optional.of(anonymous.send("data/none").body())
                            .filter(body -> body.contains("does not support"));
                } catch (IOException | InterruptedException notListening) {
                    return Optional.empty();
                }
            });
            assertThat(routes).contains("data/keys", "action/engine").allSatisfy(route -> {
                var response = anonymous.send(route + "?engine=memory&id=1&text=YQ&key=YQ&prefix=YQ&revision=1");
                assertThat(response.statusCode() + " " + response.body()).startsWith("503 This member has not joined");
            });
        }
    }
}
