// SPDX-License-Identifier: Apache-2.0
package org.kvorum.embed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.support.Await;

/** If a server cannot start, the exception has the text of the log, and a start with corrected settings works. */
class RefusalTest {
    @TempDir
    Path directory;

    @Test
    void unknownFlag() {
        refused(KvorumConfig.in(directory).flag("no-such-flag", "1"), "flag provided but not defined: -no-such-flag");
    }

    @Test
    void invalidValue() {
        refused(
                KvorumConfig.in(directory).flag("snapshot-count", "many"),
                "invalid value \"many\" for flag -snapshot-count: parse error (expected a non-negative 64-bit integer without a unit, such as 10000)");
    }

    @Test
    void contradictorySettings() {
        refused(
                KvorumConfig.in(directory).flag("heartbeat-interval", "100").flag("election-timeout", "200"),
                "--election-timeout[200ms] should be at least as 5 times as --heartbeat-interval[100ms]");
    }

    @Test
    void invalidUrl() {
        refused(KvorumConfig.in(directory).clientUrls("http://a b:0"), "cannot listen on http://a b:0: ");
    }

    @Test
    void oneInvalidServerStopsTheOthers() {
        var sound = KvorumConfig.in(directory.resolve("sound"));
        var broken = KvorumConfig.in(directory.resolve("broken")).clientUrls("http://a b:0");

        assertThatThrownBy(() -> KvorumServer.startAll(List.of(sound, broken)))
                .isInstanceOf(KvorumServerException.class);

        startsAfterwards(sound);
    }

    @Test
    void membersWithTheSameName() {
        var members = List.of(KvorumConfig.in(directory.resolve("a")), KvorumConfig.in(directory.resolve("b")));
        assertThatThrownBy(() -> KvorumConfig.together(members))
                .isInstanceOf(KvorumServerException.class)
                .hasMessage("several members have the name \"default\"; give each a unique name");
    }

    @Test
    void missingClass() {
        assertThat(KvorumServerException.of(new NoClassDefFoundError("io/netty/channel/IoHandlerFactory")))
                .hasMessage("a library is missing, or its version is not the one that Kvorum requires:"
                        + " java.lang.NoClassDefFoundError: io/netty/channel/IoHandlerFactory");
    }

    @Test
    void missingEngine() {
        refused(
                KvorumConfig.in(directory).engine("lightning"),
                "no storage engine named \"lightning\" is on the class path or module path (found: bbolt,"
                        + " memory, recording, xodus); add the jar that provides it, or set --storage-engine to one that is available");
    }

    @Test
    void missingDiscoveryMode() {
        refused(
                KvorumConfig.in(directory).flag("discovery-mode", "oracle"),
                "no discovery mode named \"oracle\" is on the class path or module path (found: static);"
                        + " add the jar that provides it, or set --discovery-mode to one that is available");
    }

    @Test
    void directoryInUse() {
        try (var first = KvorumServer.start(KvorumConfig.in(directory))) {
            assertThat(first.isLeader()).isTrue();
            refused(
                    KvorumConfig.in(directory),
                    "data directory " + directory + " is in use by another process (" + directory
                            + "/member/kvorum/lock is locked); stop it, or give this member its own --data-dir");
        }
        startsAfterwards(KvorumConfig.in(directory));
    }

    @Test
    void clientPortInUse() throws Exception {
        try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var url = "http://127.0.0.1:" + taken.getLocalPort();
            refused(
                    KvorumConfig.in(directory).clientUrls(url),
                    "cannot listen on " + url + ": ",
                    "Address already in use");
        }
        startsAfterwards(KvorumConfig.in(directory));
    }

    @Test
    void peerPortInUse() throws Exception {
        try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var url = "http://127.0.0.1:" + taken.getLocalPort();
            refused(KvorumConfig.in(directory).peerUrls(url), "cannot listen on " + url, "Address already in use");
        }
        startsAfterwards(KvorumConfig.in(directory));
    }

    @Test
    void clusterWithoutTheMember() {
        refused(
                KvorumConfig.in(directory).name("a").initialCluster("b=http://127.0.0.1:1"),
                "couldn't find local name \"a\" in the initial cluster configuration");
        startsAfterwards(KvorumConfig.in(directory));
    }

    @Test
    void otherMembersNotRunning() {
        refused(
                KvorumConfig.in(directory)
                        .name("a")
                        .peerUrls("http://127.0.0.1:0")
                        .flag("initial-advertise-peer-urls", "http://127.0.0.1:2")
                        .initialCluster("a=http://127.0.0.1:2,b=http://127.0.0.1:1")
                        .startTimeout(Duration.ofMillis(400)),
                "not ready within PT0.4S: is a quorum of the members in"
                        + " a=http://127.0.0.1:2,b=http://127.0.0.1:1 running and connected?");
    }

    private static void refused(KvorumConfig config, String... words) {
        assertThatThrownBy(() -> KvorumServer.start(config))
                .isInstanceOf(KvorumServerException.class)
                .hasMessageContainingAll(words);
        // a thread may need some time to end
        Await.every(20).untilAsserted(() -> assertThat(loops()).isLessThanOrEqualTo(1));
    }

    private static long loops() {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(name -> name.equals("kvorum-wal"))
                .count();
    }

    private static void startsAfterwards(KvorumConfig config) {
        try (var server = KvorumServer.start(config)) {
            assertThat(server.isLeader()).isTrue();
        }
    }
}
