// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.process.cluster.KvorumCluster;

/** The data of the console, as a client without a browser gets it. */
@Tag("full")
final class ConsoleDataTest {
    private final HttpClient http = HttpClient.newHttpClient();

    @Test
    void namesAreOnlyForThoseWhoMayReadThem(@TempDir Path directory) throws Exception {
        var secret = Files.writeString(directory.resolve("secret"), "s".repeat(32));
        try (var cluster = KvorumCluster.start(
                directory, 1, "--bcrypt-cost=4", "--auth-token=jwt,sign-method=HS256,ttl=1h,priv-key=" + secret)) {
            var url = cluster.member(0).clientUrl();
            var key = "{\"key\":\""
                    + Base64.getEncoder().encodeToString("/secret/acme/a".getBytes(StandardCharsets.UTF_8)) + "\"}";
            send(url + "/v3/kv/put", "", key);
            send(url + "/v3/auth/user/add", "", login("root"));
            send(url + "/v3/auth/user/add", "", login("eve"));
            send(url + "/v3/auth/user/grant", "", "{\"user\":\"root\",\"role\":\"root\"}");
            send(url + "/v3/auth/enable", "", "{}");
            var root = token(url, "root");
            var eve = token(url, "eve");

            do {
                send(url + "/v3/kv/range", root, key);
                Thread.sleep(200);
            } while (!send(url + "/console/data/history", root, "").contains("/secret/acme/"));
            assertThat(send(url + "/console/data/history", eve, ""))
                    .contains("times")
                    .doesNotContain("secret", "root");
            assertThat(send(url + "/console/data/keys", eve, ""))
                    .contains("partly")
                    .doesNotContain("prefix");
            assertThat(send(url + "/console/data/keys", root, "")).contains("prefix");

            // The console's own requests are those of no client.
            var known = send(url + "/console/data/history", root, "");
            while (known.equals(send(url + "/console/data/history", root, ""))) {
                send(url + "/console/data/keys", eve, "");
                Thread.sleep(200);
            }
            assertThat(send(url + "/console/data/history", root, "")).doesNotContain("\"eve\"");

            send(url + "/v3/auth/user/changepw", root, "{\"name\":\"root\",\"password\":\"new\"}");
            for (var data : List.of("keys", "locks", "history", "cluster", "slow", "settings")) {
                assertThat(send(url + "/console/data/" + data, root, "")).contains("Log in again");
            }
            assertThat(send(url + "/v3/maintenance/snapshot", root, "{}")).contains("revision of auth store is old");
        }
    }

    private static String login(String user) {
        return "{\"name\":\"" + user + "\",\"password\":\"" + user + "\"}";
    }

    private String token(String url, String user) throws Exception {
        return send(url + "/v3/auth/authenticate", "", login(user)).replaceAll(".*\"token\":\"([^\"]+).*", "$1");
    }

    private String send(String url, String token, String body) throws Exception {
        var request = HttpRequest.newBuilder(URI.create(url)).header("Authorization", token);
        if (!body.isEmpty()) {
            request.POST(HttpRequest.BodyPublishers.ofString(body));
        }
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
    }
}
