// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.doctor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.member.KvorumBuild;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.bytes.Bytes;
import org.kvorum.cli.CommandFailure;
import org.kvorum.command.PutRequest;
import org.kvorum.embed.KvorumConfig;
import org.kvorum.embed.KvorumServer;
import org.kvorum.itests.support.Await;
import org.kvorum.itests.support.Internals;

/** With real members. A busy machine has slow disks, so a cluster with all its members may still need attention. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
final class DoctorTest {
    private static final String LOST = "The cluster has lost quorum";

    private final List<KvorumServer> servers = new ArrayList<>();

    @TempDir
    private Path directory;

    private void start(int size, UnaryOperator<KvorumConfig> change) {
        servers.addAll(KvorumServer.startAll(KvorumConfig.together(IntStream.rangeClosed(1, size)
                .mapToObj(number -> change.apply(KvorumConfig.in(directory.resolve("m" + number))
                        .name("m" + number)
                        .flag("unsafe-no-fsync", "true")
                        .flag("bcrypt-cost", "4")))
                .toList())));
    }

    @AfterEach
    void stop() {
        servers.forEach(KvorumServer::kill);
    }

    private String url(int index) {
        return servers.get(index).clientEndpoint().toString();
    }

    @Test
    @Tag("full")
    void followsAClusterFromHealthThroughTheLossOfItsMajorityToItsRecovery() throws Exception {
        start(3, config -> config);
        var ctl = new Ctl(url(0));
        var survivor = servers.get(0).config().clientUrls(url(0));
        assertThat(ctl.runUntil("OK", "put", "kept", "yes")).isZero();
        ctl.runUntil("\"failuresTolerated\":1", "doctor", "--hashes", "-w", "json");
        assertThat(ctl.output())
                .contains("--auto-repair is off on m1, m2, m3", "\"build\":\"Kvorum " + KvorumBuild.CURRENT.text())
                .doesNotContain("critical");

        servers.get(2).kill();
        assertThat(ctl.runUntil("causes quorum loss. Failure tolerance: 0 (", "doctor"))
                .isEqualTo(10);
        assertThat(ctl.output()).contains("WARNING (member, m3) Unreachable");
        assertThat(ctl.run("yes\n", "doctor", "--recover")).isOne();
        assertThat(ctl.output())
                .contains("recovery refused: a quorum is reachable")
                .doesNotContain("Type yes");

        servers.get(1).kill();
        assertThat(ctl.runUntil(LOST, "doctor")).isEqualTo(12);
        assertThat(ctl.output()).contains("The surviving member with the most recent data is m1");
        var snapshot = directory.resolve("saved.db");
        String[] recover = {"doctor", "--recover", "--snapshot", snapshot.toString()};
        for (var response : List.of("", "y\n")) {
            assertThat(ctl.run(response, recover)).isOne();
            assertThat(ctl.output()).contains("not confirmed with yes").doesNotContain("Now do this");
        }

        var recovery = CompletableFuture.supplyAsync(() -> ctl.run("yes\n", recover), task -> new Thread(task).start());
        Await.every(20).until(() -> recovery.isDone() || ctl.output().contains("Waiting for m1"));
        servers.get(0).close();
        servers.add(KvorumServer.start(survivor.flag("force-new-cluster", "true")));
        assertThat(recovery.get(1, TimeUnit.MINUTES)).as(ctl::output).isZero();
        assertThat(ctl.output())
                .contains("Stop m2, m3", "Recovered: m1 is the leader of a one-member cluster, at revision ");
        assertThat(snapshot).isNotEmptyFile();
    }

    @Test
    @Tag("full")
    void comparesHashesDespiteAMemberOfAnotherCluster() {
        start(2, config -> config);
        servers.add(
                KvorumServer.start(KvorumConfig.in(directory.resolve("other")).name("other")));
        var own = new Ctl(url(0));
        assertThat(own.runUntil("OK", "put", "key", "1")).isZero();
        assertThat(own.runUntil("OK", "put", "key", "2")).isZero();
        own.runUntil("compacted", "compaction", "3");

        var ctl = new Ctl(url(0), url(2));
        assertThat(ctl.run("", "doctor", "--hashes")).as(ctl::output).isEqualTo(10);
        assertThat(ctl.output()).contains("m1", "m2", url(2)).doesNotContain("Error:");
    }

    @Test
    @Tag("full")
    void readsThePagesWhereNobodyCanLogIn() {
        start(2, config -> config.flag("auto-tls", "true").clientUrls("https://127.0.0.1:0"));
        var ctl = new Ctl(url(0));
        enableAuthentication(ctl);
        ctl.as("root").runUntil("--auto-repair is off on m1, m2", "doctor");

        servers.get(1).kill();
        assertThat(ctl.runUntil(LOST, "doctor", "--command-timeout", "1s")).isEqualTo(12);
        assertThat(ctl.output())
                .contains(
                        "1 of 2 voters available",
                        "Only its /metrics",
                        "the most recent data is "
                                + Long.toHexString(servers.get(0).memberId()));
    }

    @Test
    @Tag("full")
    void aMemberThatStartsWithoutAMajorityTellsItsMembers() {
        start(2, config -> config);
        var url = url(0);
        servers.forEach(KvorumServer::kill);
        servers.add(KvorumServer.launch(servers.get(0).config().clientUrls(url)));

        assertThat(new Ctl(url).runUntil("The surviving member with the most recent data is m1", "doctor"))
                .isEqualTo(12);
    }

    @Test
    void anInspectionNeedsAUserAndShowsPrefixesOnlyToRoot() throws Exception {
        start(1, config -> config);
        var ctl = new Ctl(url(0));
        var member = Internals.call(KvorumMember.class, servers.get(0), "member");
        member.propose(
                        new PutRequest(Bytes.utf8("/secret/a"), Bytes.wrap(new byte[100_000]), 0, false, false, false),
                        Caller.process())
                .get();
        enableAuthentication(ctl);
        Await.every(20).until(() -> !member.diagnostics().space().prefixes().isEmpty());

        assertThatThrownBy(ctl::inspect).hasMessageContaining("user name is empty");
        assertThat(ctl.as("eve").inspect().space().prefixes()).isEmpty();
        assertThat(ctl.as("root").inspect().space().prefixes()).isNotEmpty();
    }

    private static void enableAuthentication(Ctl ctl) {
        for (var line : List.of("user add eve:eve", "user add root:root", "user grant-role root root", "auth enable")) {
            assertThat(ctl.run("", (line + " --command-timeout 1m").split(" ", -1)))
                    .as(ctl::output)
                    .isZero();
        }
    }

    @Test
    void anEndpointWithoutAServerHasTheExitCodeOfABadConnection() {
        var ctl = new Ctl("127.0.0.1:1");

        assertThat(ctl.run("", "doctor")).isEqualTo(CommandFailure.BAD_CONNECTION);
        assertThat(ctl.output()).contains("is unknown", "connection refused");
    }
}
