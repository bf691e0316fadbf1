// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.console;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.itests.process.cluster.KvorumCluster.await;

import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import com.github.luben.zstd.ZstdInputStream;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.process.backup.StoredChunk;
import org.kvorum.itests.process.cluster.KvorumCluster;
import org.kvorum.itests.support.FreePorts;
import org.kvorum.itests.support.MemberProcess;
import org.kvorum.itests.support.ShellClient;
import org.kvorum.itests.support.ShortLived;

/** Puts a marker into every source of secrets, and searches every output of a member for it. */
@Tag("full")
final class SecretsTest {
    @TempDir
    private Path directory;

    private final Map<String, String> secrets = new TreeMap<>();
    private final Map<String, String> outputs = new TreeMap<>();

    private String marker(String source) {
        return secrets.computeIfAbsent(source, any -> "marker" + secrets.size() + "x");
    }

    @Test
    void noOutputContainsASecret() throws Exception {
        var ports = FreePorts.of(2);
        var anonymous = new PageClient(
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build(),
                "http://127.0.0.1:" + ports[0],
                "");
        var out = Files.createDirectory(directory.resolve("out"));
        var neighbor = new ProcessBuilder("sh", "-c", "read line", marker("another process")).start();
        try (var member = new MemberProcess(out, flags(anonymous.url(), "https://127.0.0.1:" + ports[1], out))) {
            member.setVariables(variables());
            member.start();
            member.awaitLine("saved a snapshot to the backup", KvorumCluster.TIMEOUT);
            secrets.put(
                    "TLS key",
                    Files.readAllLines(directory.resolve("data/fixtures/peer/key.pem"))
                            .get(1));
            await(
                    "the console",
                    () -> Optional.of(anonymous.read("session")).filter(response -> response.statusCode() == 200));
            var root = logIn(anonymous);
            readShell();
            readPages(root);
            root.v3("kv/put", "{key:'YQ=='}");
            member.terminate();
        } finally {
            neighbor.destroy();
        }
        assertThat(StoredChunk.reach(out.resolve("backup"), 2)).isTrue();
        readFiles(out);

        var leaks = new ArrayList<String>();
        outputs.forEach((output, text) -> secrets.forEach((source, secret) -> {
            if (text.contains(secret)) {
                leaks.add(source + " in " + output);
            }
        }));
        assertThat(leaks).isEmpty();
        // The search sees what is no secret.
        assertThat(outputs.keySet().stream()
                        .filter(name -> outputs.getOrDefault(name, "").contains("alice")))
                .contains("log.1", "audit.log", "config list", "/console/data/settings")
                .anyMatch(name -> name.endsWith(".log.zst"));
    }

    private List<String> flags(String clientUrl, String peerUrl, Path out) throws Exception {
        var identity = new String(
                new X25519KeyPairGenerator().generateKeyPair().getPrivate().getEncoded(), ISO_8859_1);
        secrets.put("backup key", identity);
        return List.of(
                "--data-dir=" + directory.resolve("data"),
                "--listen-client-urls=" + clientUrl,
                "--advertise-client-urls=" + clientUrl,
                "--listen-peer-urls=" + peerUrl,
                "--initial-advertise-peer-urls=" + peerUrl,
                "--initial-cluster=default=" + peerUrl,
                "--peer-auto-tls",
                "--discovery-user=alice:" + marker("flag"),
                "-discovery-user",
                "alice:" + marker("flag with a separate value"),
                "--auth-token=simple,shared=" + marker("option of a token provider"),
                "--backup-to=" + out.resolve("backup").toUri(),
                "--backup-identity-file=" + Files.writeString(directory.resolve("identity"), identity),
                "--audit-log=" + out.resolve("audit.log"),
                "--bcrypt-cost=4",
                "--log-level=debug",
                "--warning-apply-duration=1ns",
                "--warning-unary-request-duration=1ns",
                "--metrics=extensive",
                "--metrics-with-names",
                "--enable-pprof",
                "--shell-socket");
    }

    private Map<String, String> variables() {
        var variables = new HashMap<String, String>();
        for (var name : List.of(
                "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN", "ETCD_DISCOVERY_PASSWORD", "ETCD_ROOT_PASSWORD")) {
            variables.put(name, marker(name));
        }
        variables.put("KVORUM_JAVA_OPTS", ShortLived.JAVA_OPTIONS + " -Daws.secretAccessKey=" + marker("JVM option"));
        return variables;
    }

    private PageClient logIn(PageClient anonymous) {
        anonymous.v3("auth/user/add", "{name:root,password:" + marker("first password") + "}");
        anonymous.v3("auth/user/changepw", "{name:root,password:" + marker("password") + "}");
        anonymous.v3("auth/user/grant", "{user:root,role:root}");
        anonymous.v3("auth/enable", "{}");
        var wrong = "{\"name\":\"root\",\"password\":\"" + marker("wrong password") + "\"}";
        outputs.put(
                "failed login", anonymous.post("/v3/auth/authenticate", wrong).body());
        outputs.put(
                "failed request",
                anonymous
                        .post("/v3/auth/user/list", "{}", "Authorization", marker("wrong token") + ".1")
                        .body());
        var root = anonymous.as("root", marker("password"));
        secrets.put("token", root.token().substring(0, root.token().indexOf('.')));
        return root;
    }

    private void readShell() throws IOException, InterruptedException {
        try (var shell = new ShellClient(directory.resolve("data"))) {
            for (var command : List.of(
                    "user add alice:" + marker("password in the shell"),
                    "user get root",
                    "config list",
                    "config members",
                    "discovery list",
                    "platform",
                    "raft log --count 100",
                    "status",
                    "doctor",
                    "scr:list",
                    "inspect capability service")) {
                var output = shell.run(command);
                assertThat(output).as(command).isNotBlank().doesNotStartWith("Error");
                outputs.put(command, output);
            }
        }
    }

    private void readPages(PageClient root) throws IOException, InterruptedException {
        var paths = new ArrayList<>(
                List.of("/version", "/health", "/livez?verbose", "/readyz?verbose", "/metrics", "/debug/vars"));
        List.of("goroutine", "heap", "profile?seconds=1").forEach(name -> paths.add("/debug/pprof/" + name));
        List.of("session", "health", "cluster", "history", "slow", "backups", "platform", "settings")
                .forEach(name -> paths.add("/console/data/" + name));
        for (var path : paths) {
            var response = root.http().send(root.request(path).build(), HttpResponse.BodyHandlers.ofString(ISO_8859_1));
            assertThat(response.statusCode())
                    .as("%s: %s", path, response.body())
                    .isEqualTo(200);
            outputs.put(path, response.body());
        }
    }

    /** Reads the log output, the audit log and the backup. */
    private void readFiles(Path out) throws IOException {
        try (var files = Files.walk(out)) {
            for (var file : files.filter(Files::isRegularFile).toList()) {
                try (var stored = Files.newInputStream(file);
                        var in = file.toString().endsWith(".zst") ? new ZstdInputStream(stored) : stored) {
                    outputs.put(out.relativize(file).toString(), new String(in.readAllBytes(), ISO_8859_1));
                }
            }
        }
    }
}
