// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The examples of the pages about extension points work. {@code PlatformTest} has that for the console. */
@Tag("full")
class ExtensionPointsTest {
    @TempDir
    private Path directory;

    @Test
    void oneBundleBringsAllExamples() throws Exception {
        var key = Files.writeString(directory.resolve("key"), "a secret of all members");
        var seat = Seat.free(directory, "a")
                .with("discovery-mode", "alone")
                .with("auth-token", "signed,key-file=" + key)
                .with("bcrypt-cost", "4");
        try (var framework = KvorumFramework.start(seat);
                var calls = new RawCalls(seat.clientUrl())) {
            assertThat(framework.isReady()).isFalse();
            framework
                    .install(TestBundles.make(directory, "test.guide", "guide"))
                    .start();
            framework.awaitReady();

            var http = new JsonClient(seat.clientUrl());
            assertThat(http.get("/hello/you")).isEqualTo("hello from /hello/you");
            assertThat(calls.call("example.Echo/Say", "hello")).isEqualTo("hello");
            assertThat(calls.call("example.Leadership/Ask", "")).isEqualTo("yes");

            var root = "{\"name\":\"root\",\"password\":\"secret\"}";
            http.post("/v3/auth/user/add", root);
            http.post("/v3/auth/user/grant", "{\"user\":\"root\",\"role\":\"root\"}");
            http.post("/v3/auth/enable", "{}");
            var token = JsonParser.parseString(http.post("/v3/auth/authenticate", root))
                    .getAsJsonObject()
                    .get("token")
                    .getAsString();
            assertThat(token).matches("\\d+\\.\\d+\\.726f6f74\\.\\p{XDigit}{64}");
            assertThat(users(seat, token)).contains("\"users\":[\"root\"]");
            assertThat(users(seat, "9" + token)).contains("invalid auth token");
        }
    }

    private static String users(Seat seat, String token) throws Exception {
        var request = HttpRequest.newBuilder(URI.create(seat.clientUrl() + "/v3/auth/user/list"))
                .header("Authorization", token)
                .POST(HttpRequest.BodyPublishers.ofString("{}"))
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }
}
