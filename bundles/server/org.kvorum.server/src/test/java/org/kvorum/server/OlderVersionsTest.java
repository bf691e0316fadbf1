// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.kvorum.server.LocalCluster.await;
import static org.kvorum.server.LocalCluster.get;
import static org.kvorum.server.LocalCluster.put;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.StartException;
import org.kvorum.api.wal.WalOptions;
import org.kvorum.cluster.BackendMembershipFactory;
import org.kvorum.command.ClusterVersionSet;
import org.kvorum.command.DowngradeInfoSet;
import org.kvorum.command.Envelope;
import org.kvorum.command.LegacyRequest;
import org.kvorum.env.system.SystemEnvironment;
import org.kvorum.raft.ConfChange;
import org.kvorum.raft.ConfChangeType;
import org.kvorum.raft.EntryType;
import org.kvorum.raft.RaftCodec;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.wal.FileWalFactory;

/** Data directories that come from an older etcd, or go back to one. */
@Tag("full")
class OlderVersionsTest {
    private static final String V2_REFUSAL = "detected disallowed custom content in v2store";

    @TempDir
    private Path directory;

    private LocalCluster cluster;

    @BeforeEach
    void create() {
        cluster = new LocalCluster(directory).with("storage-engine", "bbolt");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void membersComeFromTheSnapshotFileAndTheLog() throws Exception {
        var learner = new MemberInfo(9, "", List.of("http://127.0.0.1:2"), List.of(), true);
        var added = new BackendMembershipFactory().bootstrapChange(learner);
        etcd().version("3.5.0")
                .listing(5, "http://127.0.0.1:1")
                .record(Bucket.MEMBERS_REMOVED, Long.toHexString(EtcdDirectory.ID), "removed")
                .entry(
                        EntryType.CONF_CHANGE,
                        RaftCodec.encode(new ConfChange(0, ConfChangeType.ADD_LEARNER_NODE, 9, added.context())))
                .write();

        for (int start = 0; start < 2; start++) {
            var member = cluster.restart("a");
            assertThat(member.cluster().members()).map(MemberInfo::id).containsExactly(9L, EtcdDirectory.ID);
            put(member, "key", "value");
            cluster.stop("a");
        }
    }

    @Test
    void missingSnapshotFileIsRefused() throws Exception {
        etcd().version("3.5.0").listed().write();
        Files.delete(directory.resolve("a/member/snap/0000000000000001-0000000000000001.snap"));

        assertThatThrownBy(() -> cluster.restart("a"))
                .hasMessageContaining("only that file contains the authoritative membership");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void keysOfTheV2StoreAreRefusedUnlessTheyMayBeDropped(boolean inSnapshot) throws Exception {
        var etcd = etcd().version("3.5.0").listed();
        (inSnapshot ? etcd.v2Key("flannel") : etcd.entry(new LegacyRequest(1, "PUT", "/1/flannel", "value"))).write();
        var before = EtcdDirectory.contents(directory);

        assertThatThrownBy(() -> cluster.restart("a"))
                .isInstanceOf(StartException.class)
                .hasMessageContaining(V2_REFUSAL)
                .hasMessageContaining("/1/flannel");
        assertThat(EtcdDirectory.contents(directory)).isEqualTo(before);

        put(cluster.with("v2-deprecation", "write-only-skip-check").restart("a"), "key", "value");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "3.0.0"})
    void databaseWithoutAVersionStaysOpenToEtcd35(String version) throws Exception {
        (version.isEmpty() ? etcd() : etcd().version(version)).listed().write();

        var member = cluster.restart("a");

        await(() -> !member.status().clusterVersion().equals(version));
        assertThat(member.status().clusterVersion()).isEqualTo("3.5.0");
    }

    @Test
    void noEntryAfterTheSnapshotSetsAVersionAboveTheStorageVersion() throws Exception {
        var member = cluster.found("a").leader();
        await(() -> member.status().storageVersion().equals("3.7.0"));

        for (var command : List.of(new DowngradeInfoSet(true, "3.6.0"), new ClusterVersionSet("3.6.0"))) {
            get(member.propose(command, Caller.process()));
        }

        awaitSnapshotFor36(member);
    }

    @Test
    void snapshotThatAStopHasPreventedIsTakenAfterTheNextStart() throws Exception {
        etcd().version("3.6.0")
                .listed()
                .entry(new ClusterVersionSet("3.7.0"))
                .entry(new ClusterVersionSet("3.6.0"))
                .write();

        awaitSnapshotFor36(cluster.restart("a"));
    }

    @Test
    void everythingOfOursIsBelowOneName() throws Exception {
        etcd().version("3.7.0").listed().write();
        var before = EtcdDirectory.contents(directory).keySet();

        get(cluster.restart("a").maintenance().switchEngine("memory", Caller.process()));
        get(cluster.member("a").maintenance().switchEngine("xodus", Caller.process()));
        cluster.stop("a");

        assertThat(EtcdDirectory.contents(directory).keySet())
                .filteredOn(path -> !before.contains(path) && !path.toString().endsWith(".snap"))
                .isNotEmpty()
                .allMatch(path -> path.startsWith("a/member/kvorum"));
    }

    private void awaitSnapshotFor36(KvorumMember member) throws IOException {
        await(() -> member.status().storageVersion().equals("3.6.0"));
        cluster.stop("a");
        var disk = new SystemEnvironment().disk();
        var options = new WalOptions(
                directory.resolve("a/member/wal"), directory.resolve("a/member/snap"), 1 << 20, 5, 5, false);
        var wals = new FileWalFactory();
        var log = wals.open(
                disk,
                options,
                wals.newestSnapshot(disk, options, Long.MAX_VALUE).orElseThrow());
        log.wal().close();
        assertThat(log.entries())
                .filteredOn(entry -> entry.type() == EntryType.NORMAL)
                .map(entry -> Envelope.decode(entry.data()).command())
                .doesNotContain(new ClusterVersionSet("3.7.0"));
    }

    private EtcdDirectory etcd() throws IOException {
        return new EtcdDirectory(directory.resolve("a"), cluster.url("a"));
    }
}
