// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.server.LocalCluster.await;
import static org.kvorum.server.LocalCluster.get;
import static org.kvorum.server.LocalCluster.keys;
import static org.kvorum.server.LocalCluster.put;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.kv.KvHash;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.Command;
import org.kvorum.command.LeaseGrantRequest;
import org.kvorum.command.LeaseRevokeRequest;
import org.kvorum.command.PutRequest;

/** Members that are too far behind receive the whole database. */
@Tag("full")
class SnapshotTransferTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"xodus", "memory", "bbolt"})
    void followerThatNeedsDeletedLogEntriesCatchesUp(String engine) throws Exception {
        try (var cluster = cluster(engine).found("a", "b", "c")) {
            put(cluster.leader(), "before", "v");
            cluster.stop("c");
            var leader = cluster.leader();
            get(leader.propose(new LeaseGrantRequest(600, 7), Caller.process()));
            missed(leader, 7);
            long keys = keys(leader);

            var late = cluster.restart("c");
            awaitSame(cluster);
            awaitDatabase("c");
            assertThat(keys(late)).isEqualTo(keys);
            assertThat(late.leases().lessor().lookup(7, true).orElseThrow().keys())
                    .hasSize((int) keys - 1);

            putMany(leader, "after", 50, 0);
            propose(leader, new LeaseRevokeRequest(7));
            awaitSame(cluster);
            assertThat(keys(late)).isEqualTo(51);

            cluster.stop("c");
            awaitSame(cluster);
            assertThat(keys(cluster.restart("c"))).isEqualTo(51);
            awaitSame(cluster);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"xodus", "memory", "bbolt"})
    void newLearnerReceivesTheDatabase(String engine) throws Exception {
        try (var cluster = cluster(engine).found("a")) {
            putMany(cluster.leader(), "k", 300, 0);
            // Before its first snapshot, the leader would send its log.
            awaitFile("a", ".*\\.snap");
            get(cluster.leader().cluster().addMember(List.of(cluster.url("b")), true, Caller.process()));
            var learner = cluster.join("b");
            awaitSame(cluster);
            awaitDatabase("b");
            assertThat(learner.cluster().members()).hasSize(2);
            assertThat(keys(learner)).isEqualTo(300);
            LocalCluster.promote(cluster.leader(), learner.memberId());
            get(learner.linearizableRead());
            put(learner, "own", "v");
            awaitSame(cluster);
        }
    }

    /** The only member keeps few entries in memory, but all of them on disk until the first snapshot. */
    @Test
    void newMemberReceivesTheDatabaseOfALoneOneWithoutSnapshots() throws Exception {
        try (var cluster = cluster("memory").with("snapshot-count", "100000").found("a")) {
            putMany(cluster.leader(), "k", 2500, 0);
            cluster.stop("a");
            cluster.restart("a");
            var lone = cluster.leader();
            assertThat(keys(lone)).isEqualTo(2500);
            putMany(lone, "more", 1500, 0);

            get(lone.cluster().addMember(List.of(cluster.url("b")), false, Caller.process()));
            var joined = cluster.join("b");
            awaitSame(cluster);
            awaitDatabase("b");
            assertThat(keys(joined)).isEqualTo(4000);
            putMany(joined, "own", 1500, 0);
            awaitSame(cluster);
        }
    }

    private LocalCluster cluster(String engine) {
        return new LocalCluster(directory)
                .with("storage-engine", engine)
                .with("force-new-cluster", "false")
                .with("snapshot-count", "20")
                .with("snapshot-catchup-entries", "5");
    }

    /**
     * Writes for more than two election timeouts. The leader then considers the stopped member dead, and keeps no
     * entries for it.
     */
    private static void missed(KvorumMember leader, long lease) throws Exception {
        for (int i = 0; i < 40; i++) {
            putMany(leader, i + "/", 10, lease);
            LockSupport.parkNanos(60_000_000);
        }
    }

    private void awaitDatabase(String name) {
        awaitFile(name, "xodus-[0-9a-f]{16}|[0-9a-f]{16}\\.snap\\.db|db");
    }

    private void awaitFile(String name, String pattern) {
        await(() -> {
            try (var files = Files.walk(directory.resolve(name))) {
                return files.map(file -> String.valueOf(file.getFileName())).anyMatch(file -> file.matches(pattern));
            } catch (IOException | UncheckedIOException moved) {
                // The member moves its new store while this method lists the files.
                return false;
            }
        });
    }

    private static void propose(KvorumMember member, Command command) throws Exception {
        get(member.propose(command, Caller.process()));
    }

    private static void putMany(KvorumMember member, String prefix, int count, long lease) throws Exception {
        var puts = new ArrayList<CompletableFuture<ApplyResult>>();
        for (int i = 0; i < count; i++) {
            var put = new PutRequest(Bytes.utf8(prefix + i), Bytes.utf8("v".repeat(i)), lease, false, false, false);
            puts.add(member.propose(put, Caller.process()));
        }
        for (var put : puts) {
            get(put);
        }
    }

    /** Waits until all members have applied all entries, and checks that their data is equal. */
    private static void awaitSame(LocalCluster cluster) throws Exception {
        var leader = cluster.leader();
        long revision = cluster.members().stream()
                .mapToLong(member -> member.keys().revision())
                .max()
                .orElseThrow();
        await(() -> leader.keys().revision() == revision);
        for (var member : cluster.members()) {
            await(() -> member.keys().revision() == revision);
            assertThat(((KvHash.Value) member.keys().hashKv(0)).hash())
                    .isEqualTo(((KvHash.Value) leader.keys().hashKv(0)).hash());
        }
    }
}
