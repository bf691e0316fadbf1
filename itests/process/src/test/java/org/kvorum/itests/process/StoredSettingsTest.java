// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.itests.support.Await;
import org.kvorum.itests.support.FreePorts;
import org.kvorum.itests.support.MemberProcess;
import org.kvorum.itests.support.ShellClient;

/** The settings from {@code config set} and from a {@code .cfg} file hold from the start of a member. */
@Tag("full")
class StoredSettingsTest {
    @ParameterizedTest(name = "isolated: {0}")
    @ValueSource(booleans = {false, true})
    void theFirstWriteAfterAStartHasTheRaisedQuota(boolean isolated, @TempDir Path directory) throws Exception {
        var url = "http://127.0.0.1:" + FreePorts.of(1)[0];
        var data = directory.resolve("stored");
        // Apache Felix File Install: its directory is a list with commas, and variables are substituted.
        var conf = Files.createDirectory(directory.resolve("conf,${user.name}"));
        var file = conf.resolve("org.kvorum.member-m.cfg");
        var flags = new ArrayList<>(MemberProcess.singleMemberFlags(directory, url));
        flags.removeIf(flag -> flag.matches("--(name|data-dir|initial-cluster)=.*"));
        flags.addAll(List.of(
                "--name=m",
                "--data-dir=" + data,
                "--config-dir=" + conf,
                "--quota-backend-bytes=1",
                "--shell-socket",
                "--isolate-bundles=" + isolated));

        try (var process = new MemberProcess(directory, flags)) {
            Files.writeString(file, "quota-backend-bytes=1000000");
            process.start();
            assertThat(put(url)).contains("revision");
            assertThat(post(url, "maintenance/status", "{}")).contains("\"1000000\"");
            try (var shell = new ShellClient(data)) {
                assertThat(shell.run("config set quota-backend-bytes 2000000")).contains("2000000");
            }
            process.kill();

            // An empty directory deletes no configuration.
            Files.delete(file);
            process.start();
            assertThat(put(url)).contains("revision");
            assertThat(post(url, "maintenance/status", "{}")).contains("\"2000000\"");
            process.kill();

            Files.writeString(file, "quota-backend-bytes=3000000");
            process.start();
            assertThat(post(url, "maintenance/status", "{}")).contains("\"3000000\"");

            Files.writeString(file, "quota-backend-bytes=40000000");
            Await.every(100).until(() -> post(url, "maintenance/status", "{}").contains("\"40000000\""));
        }
    }

    private static String put(String url) throws Exception {
        return post(url, "kv/put", "{\"key\":\"aw==\",\"value\":\"dg==\"}");
    }

    private static String post(String url, String method, String body) throws Exception {
        var request = HttpRequest.newBuilder(URI.create(url + "/v3/" + method))
                .POST(HttpRequest.BodyPublishers.ofString(body));
        try (var client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            return client.send(request.build(), HttpResponse.BodyHandlers.ofString())
                    .body();
        }
    }
}
