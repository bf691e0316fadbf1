// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.mixed;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;
import org.kvorum.tls.TestCertificates;

/**
 * Starts that a safeguard could refuse, or turn into a loss of writes. Kvorum must do as well as etcd, with and without
 * {@code --auto-repair}. With {@code '-Dkvorum.cases=.*'}, each case also runs on etcd. A cluster is grown as with
 * kubeadm: {@code --initial-cluster} of m1 lists only m1.
 */
@Needs(Program.ETCD)
@Tag("gate")
class StartupTest {
    private static final List<String> ALL = List.of("m1", "m2", "m3");

    /** Gives the leader time to reach a restored member on a busy machine. */
    private static final Duration LONG_ELECTION = Duration.ofSeconds(8);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    enum Server {
        ETCD,
        KVORUM,
        AUTO_REPAIR;

        Kind kind() {
            return this == ETCD ? Kind.ETCD : Kind.KVORUM;
        }

        List<String> flags(String... others) {
            return Stream.concat(this == AUTO_REPAIR ? Stream.of("--auto-repair") : Stream.of(), Stream.of(others))
                    .toList();
        }
    }

    static Stream<Server> servers() {
        var selected = System.getProperty("kvorum.cases", "KVORUM|AUTO_REPAIR");
        return Stream.of(Server.values()).filter(server -> server.name().matches(selected));
    }

    @ParameterizedTest
    @MethodSource("servers")
    void intactQuorumServesAfterARebootWithAnEmptyFirstMember(Server server) {
        try (var cluster = grown(server)) {
            cluster.run();
            awaitKeys(cluster, ALL);

            cluster.perform("empty m1 reboot m1/0/m2/10/m3");
            awaitKeys(cluster, List.of("m2", "m3"));
            cluster.perform("write few");
            awaitKeys(cluster, List.of("m2", "m3"));

            cluster.perform("original m1 reboot");
            awaitKeys(cluster, ALL);
        }
    }

    @ParameterizedTest
    @MethodSource("servers")
    void memberRestoredBesideAQuorumServesOnlyWithANewToken(Server server) throws Exception {
        try (var cluster = grown(server)) {
            cluster.run();
            restoreWithTheUsualFlags(cluster, server);

            cluster.setOwnFlags("m1", List.of());
            cluster.perform("restore m1 beside-quorum new-token");
            cluster.perform("write few");
            cluster.perform("grow all");
            awaitKeys(cluster, ALL);
            assertThat(cluster.keysAt("m3")).as("the keys of the snapshot").contains("k0", "k1");
            assertThat(cluster.member("m1").admin().members()).hasSize(3);
        }
    }

    private static void restoreWithTheUsualFlags(OperatedProcesses cluster, Server server) throws Exception {
        cluster.perform("lead m2");
        var leader = cluster.member("m2").admin();
        var before = leader.status();
        awaitKeys(cluster, ALL);
        cluster.perform("stop m1");
        var flags = new ArrayList<>(List.of("--election-timeout=" + LONG_ELECTION.toMillis()));
        if (server == Server.ETCD) {
            // Otherwise it campaigns at a random time, sometimes before the first heartbeat.
            flags.add("--initial-election-tick-advance=false");
        }
        cluster.setOwnFlags("m1", flags);

        var m1 = cluster.member("m1");
        var done = new AtomicBoolean();
        var writer = CompletableFuture.supplyAsync(() -> putUntil(done, m1), task -> new Thread(task).start());
        try {
            cluster.perform("restored m1");
            if (server == Server.AUTO_REPAIR) {
                cluster.pause(LONG_ELECTION);
            } else {
                // A later leader does not know what m1 had acknowledged, and accepts it as a follower.
                cluster.await(
                        "m1 exits twice",
                        () -> 2 <= cluster.exits("m1")
                                || before.term() < leader.status().term());
            }
        } finally {
            done.set(true);
        }

        var acknowledged = writer.join();
        awaitKeys(cluster, List.of("m2", "m3"));
        assertThat(cluster.keysAt("m2")).containsAll(acknowledged);
        if (before.leader() == before.id() && leader.status().term() == before.term()) {
            assertThat(acknowledged).isEmpty();
        }
    }

    /** Returns the keys that the member has acknowledged. */
    private static List<String> putUntil(AtomicBoolean done, MixedMember member) {
        var acknowledged = new ArrayList<String>();
        for (int i = 0; !done.get(); i++) {
            if (puts(member, "stray" + i)) {
                acknowledged.add("stray" + i);
            }
            Waiting.pause(Duration.ofMillis(50));
        }
        return acknowledged;
    }

    /** The others reject the client certificate of m1, because it is for another address. */
    @ParameterizedTest
    @MethodSource("servers")
    void newMemberServesIfOnlyItsPeersCanConnect(Server server) throws Exception {
        var authority = TestCertificates.authority(directory, "authority");
        var accepted = authority.issue("member", "127.0.0.1");
        var rejected = authority.issue("other", "192.0.2.1");
        try (var m1 = new MixedMember("m1", server.kind(), directory, "https");
                var m2 = new MixedMember("m2", server.kind(), directory, "https");
                var m3 = new MixedMember("m3", server.kind(), directory, "https")) {
            var members = List.of(m1, m2, m3);
            var initial = members.stream()
                    .map(member -> member.name() + "=" + member.peerUrl())
                    .collect(joining(","));
            var flags = server.flags(
                    "--peer-cert-file=" + accepted.certificateFile(),
                    "--peer-key-file=" + accepted.keyFile(),
                    "--peer-trusted-ca-file=" + authority.file(),
                    "--peer-client-cert-auth");
            var wrongFlags = new ArrayList<>(flags);
            wrongFlags.add("--peer-client-cert-file=" + rejected.certificateFile());
            wrongFlags.add("--peer-client-key-file=" + rejected.keyFile());
            m2.spawn(initial, "new", flags);
            m3.spawn(initial, "new", flags);
            m1.spawn(initial, "new", wrongFlags);
            Waiting.until("m2 rejects m1", () -> m2.logged("192.0.2.1"), count -> 0 < count);
            if (server == Server.AUTO_REPAIR) {
                // It may wait for the status of each initial member, but must start once the certificate is right.
                m1.kill();
                m1.spawn(initial, "new", flags);
            }

            awaitPut(m1, "key");
            members.forEach(member -> assertThat(keys(member)).contains("key"));
        }
    }

    @ParameterizedTest
    @MethodSource("servers")
    void joinListsAHostNameWhereTheClusterHasTheAddress(Server server) throws Exception {
        try (var m1 = new MixedMember("m1", server.kind(), directory, "http");
                var m2 = new MixedMember("m2", server.kind(), directory, "http")) {
            m1.spawn("m1=" + m1.peerUrl(), "new", server.flags());
            awaitPut(m1, "key");
            m1.admin().addMember(m2.peerUrl(), false);

            // etcd resolves every name except "localhost" in lower case.
            var byName = m1.peerUrl().replace("127.0.0.1", "LOCALHOST");
            m2.spawn("m1=" + byName + ",m2=" + m2.peerUrl(), "existing", server.flags());

            m2.awaitReady();
            assertThat(keys(m2)).contains("key");
        }
    }

    private OperatedProcesses grown(Server server) {
        return new OperatedProcesses(
                server.kind(), directory, List.of("bootstrap grown" + (server == Server.AUTO_REPAIR ? "" : " manual")));
    }

    /** Checks that each member acknowledges a write, and has all earlier ones. */
    private static void awaitKeys(OperatedProcesses cluster, List<String> names) {
        names.forEach(name -> assertThat(cluster.keysAt(name)).as(name).containsAll(cluster.acknowledged()));
    }

    private static void awaitPut(MixedMember member, String key) {
        Waiting.until(member + " acknowledges a write", () -> member.admin().put(key), done -> done);
    }

    private static List<String> keys(MixedMember member) {
        return Waiting.until(member + " serves a read", member.admin()::keys, keys -> true);
    }

    private static boolean puts(MixedMember member, String key) {
        try {
            return member.admin().put(key);
        } catch (IOException failed) {
            return false;
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
