// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.itests.support.FreePorts;
import org.kvorum.itests.support.MemberProcess;
import org.kvorum.tls.TestCertificates;

/** An empty member, and a peer whose name does not resolve. */
@EnabledOnOs(OS.LINUX)
@Tag("full")
class WaitingMemberTest {
    /** The JDK reads its hosts file at each lookup, and nothing is written to this one. */
    @Test
    void lookupWithoutAnAnswerDoesNotPreventTheBootstrap(@TempDir Path directory) throws Exception {
        int[] ports = FreePorts.of(2);
        var client = "http://127.0.0.1:" + ports[0];
        var peer = "http://127.0.0.1:" + ports[1];
        var flags = List.of(
                "--name=m1",
                "--listen-client-urls=" + client,
                "--advertise-client-urls=" + client,
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer,
                "--initial-cluster=m1=" + peer + ",m2=http://m2.pods.invalid:2380");
        try (var member = new MemberProcess(directory, flags)) {
            member.setVariables(Map.of("JDK_JAVA_OPTIONS", "-Djdk.net.hosts.file=/dev/stdin"));
            member.spawn();
            member.awaitLine("starting raft member", Duration.ofMinutes(2));
            assertThat(member.log()).anyMatch(line -> line.contains("lookup m2.pods.invalid: i/o timeout"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "https"})
    void doctorShowsTheReason(String scheme, @TempDir Path directory) throws Exception {
        var hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.1 m1.pods.invalid localhost\n");
        var noDns = Map.of("JDK_JAVA_OPTIONS", "-Djdk.net.hosts.file=" + hosts);
        int[] ports = FreePorts.of(2);
        var peer = scheme + "://m1.pods.invalid:" + ports[1];
        var flags = new ArrayList<>(List.of(
                "--name=m1",
                "--auto-repair",
                "--listen-client-urls=http://127.0.0.1:" + ports[0],
                "--advertise-client-urls=http://m1.pods.invalid:" + ports[0],
                "--listen-peer-urls",
                scheme + "://127.0.0.1:" + ports[1],
                "--initial-advertise-peer-urls=" + peer,
                "--initial-cluster=m1=" + peer + ",absent=" + scheme + "://m2.pods.invalid:2380"));
        if (scheme.equals("https")) {
            var authority = TestCertificates.authority(directory, "ca");
            var issued = authority.issue("peer", "*.pods.invalid");
            flags.addAll(List.of(
                    "--peer-cert-file=" + issued.certificateFile(),
                    "--peer-key-file=" + issued.keyFile(),
                    "--peer-trusted-ca-file=" + authority.file(),
                    "--peer-client-cert-auth"));
        }
        try (var member = new MemberProcess(directory, flags)) {
            member.setVariables(noDns);
            member.spawn();
            var doctor = new ProcessBuilder(
                            "../../distro/target/kvorum/bin/kvorumctl",
                            "doctor",
                            "--write-out=json",
                            "--command-timeout=1m",
                            "--endpoints=127.0.0.1:" + ports[0] + ",m2.pods.invalid:2379")
                    .redirectErrorStream(true);
            doctor.environment().putAll(noDns);
            long deadline = System.nanoTime() + Duration.ofMinutes(1).toNanos();
            String output;
            do {
                output = new String(doctor.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            } while (!output.contains("absent") && System.nanoTime() - deadline < 0);
            assertThat(output)
                    .containsPattern("It is running, but does not serve clients yet: .*absent")
                    .contains("lookup m2.pods.invalid: no such host", "A DNS lookup failed")
                    .doesNotContain("that the member is running");
        }
    }
}
