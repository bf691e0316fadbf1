// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.api.client.WatchRequest;
import org.kvorum.client.KvorumClient;
import org.kvorum.itests.support.Await;
import org.kvorum.itests.support.FreePorts;
import org.kvorum.itests.support.MemberProcess;
import org.kvorum.itests.support.ShellClient;
import org.kvorum.tls.TestCertificates;

/** An operator sees the connections of a real member, and ends them: with the shell, or by removing their CA. */
@Tag("full")
class ClientConnectionsTest {
    @Test
    void theShellShowsAndClosesConnections(@TempDir Path directory) throws Exception {
        var url = "http://127.0.0.1:" + FreePorts.of(1)[0];
        var data = directory.resolve("shown");
        var flags = new ArrayList<>(MemberProcess.singleMemberFlags(directory, url));
        flags.removeIf(flag -> flag.startsWith("--data-dir="));
        flags.addAll(List.of("--data-dir=" + data, "--shell-socket", "--bcrypt-cost=4"));
        try (var process = new MemberProcess(directory, flags)) {
            process.start();
            try (var shell = new ShellClient(data);
                    var client = KvorumClient.builder()
                            .endpoints(url)
                            .user("root", "secret")
                            .timeout(Duration.ZERO)
                            .connect();
                    var watch = client.sync().watch(WatchRequest.key("k"))) {
                client.sync().watch(WatchRequest.key("closed")).close();
                var reader = Thread.startVirtualThread(() -> {
                    while (!Thread.interrupted()) {
                        client.keyValue().get("k").join();
                    }
                });
                try {
                    shell.await("top -n 1 -d 1", page -> page.matches("(?s).*\n127.0.0.1:\\d+ +[1-9].*"));
                    var id = shell.await(
                                    "connections",
                                    table -> table.matches("(?s).*127.0.0.1:\\d+ +- +\\S+s +[1-9]\\d* +\\d+ +1\n.*"))
                            .lines()
                            .filter(line -> line.endsWith(" 1"))
                            .findFirst()
                            .orElseThrow()
                            .strip()
                            .split(" ", 2)[0];

                    assertThat(shell.run("connections close")).contains("choose the connections");
                    assertThat(shell.run("connections close first")).contains("must be a number");
                    assertThat(shell.run("connections close --host 192.0.2.1")).contains("no open connection matches");
                    assertThat(shell.run("connections close " + id)).contains("127.0.0.1:");

                    shell.await("connections " + id, table -> !table.contains("127.0.0.1"));
                    assertThat(reader.isAlive()).as("no read has failed").isTrue();
                    long revision = client.sync().put("k", "v").revision();
                    assertThat(watch.iterator().next().revision()).isEqualTo(revision);

                    shell.run("user add root:secret ; auth enable");
                    shell.await("connections --user root --json", json -> json.contains("\"user\":\"root\""));
                    assertThat(shell.run("connections close --user root")).contains("root");
                } finally {
                    reader.interrupt();
                    reader.join();
                }
            }
        }
    }

    @Test
    void aRemovedAuthorityEndsItsConnectionsAndAnExpiringOneIsReported(@TempDir Path directory) throws Exception {
        var year = Instant.now().plus(Duration.ofDays(365));
        var kept = TestCertificates.authorityUntil(year, directory, "kept");
        var old = TestCertificates.authority(directory, "old");
        var trusted = kept.join("trusted.pem", kept.file(), old.file());
        var own = kept.issueUntil(year, "member", "127.0.0.1");
        var ports = FreePorts.of(2);
        var url = "https://127.0.0.1:" + ports[0];
        var peer = "https://127.0.0.1:" + ports[1];
        var flags = new ArrayList<>(List.of(
                "--data-dir=" + directory.resolve("data"),
                "--listen-client-urls=" + url,
                "--advertise-client-urls=" + url,
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer,
                "--initial-cluster=default=" + peer));
        for (var prefix : List.of("--", "--peer-")) {
            flags.addAll(List.of(
                    prefix + "cert-file=" + own.certificateFile(),
                    prefix + "key-file=" + own.keyFile(),
                    prefix + "trusted-ca-file=" + trusted));
        }
        var former = old.issue("former", "127.0.0.1");
        var program = Path.of("../../distro/target/kvorum/bin/kvorumctl");
        try (var process = new MemberProcess(directory, flags)) {
            process.start();
            var doctor = new ProcessBuilder(
                            program.toString(),
                            "doctor",
                            "--endpoints=" + url,
                            "--cacert=" + kept.file(),
                            "--cert=" + own.certificateFile(),
                            "--key=" + own.keyFile(),
                            "--dial-timeout=60s",
                            "--command-timeout=60s")
                    .redirectErrorStream(true)
                    .start();
            assertThat(doctor.inputReader()
                            .lines()
                            .collect(Collectors.joining(" "))
                            .replaceAll("\\s+", " "))
                    .contains("client port expires in", "peer port expires in");
            assertThat(process.log())
                    .anyMatch(line ->
                            line.contains("a CA certificate expires soon") && line.contains("\"subject\":\"old\""));

            try (var staying = connect(url, kept, own);
                    var leaving = connect(url, kept, former)) {
                staying.sync().put("k", "v");
                leaving.sync().put("k", "v");

                kept.join("trusted.pem", kept.file());

                Await.every(100)
                        .until(() -> leaving.keyValue()
                                .get("k")
                                .orTimeout(2, TimeUnit.SECONDS)
                                .handle((_, failure) -> failure != null)
                                .join());
                process.awaitLine("no longer trusted");
                staying.sync().put("k", "v");
                assertThat(process.log())
                        .filteredOn(line -> line.contains("no longer trusted"))
                        .allMatch(line -> line.contains("\"subject\":\"former\""));
            }
        }
    }

    private static KvorumClient connect(String url, TestCertificates authority, TestCertificates.Issued own) {
        return KvorumClient.builder()
                .endpoints(url)
                .trustedCa(authority.file())
                .certificate(own.certificateFile(), own.keyFile())
                .timeout(Duration.ZERO)
                .connect();
    }
}
