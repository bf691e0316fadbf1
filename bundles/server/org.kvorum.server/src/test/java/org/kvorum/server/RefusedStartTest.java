// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.kvorum.server.LocalCluster.keys;
import static org.kvorum.server.LocalCluster.put;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.member.StartException;
import org.kvorum.api.wal.WalOptions;
import org.kvorum.api.wal.WalSnapshot;
import org.kvorum.bytes.Bytes;
import org.kvorum.env.system.SystemEnvironment;
import org.kvorum.raft.ConfChange;
import org.kvorum.raft.ConfChangeType;
import org.kvorum.raft.ConfState;
import org.kvorum.raft.Entry;
import org.kvorum.raft.EntryType;
import org.kvorum.raft.HardState;
import org.kvorum.raft.RaftCodec;
import org.kvorum.raft.Snapshot;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.CorruptStoreException;
import org.kvorum.wal.FileWalFactory;

/** A member starts with all its data or not at all, and a refused start changes no file. */
@Tag("full")
class RefusedStartTest {
    private static final String INCOMPLETE = "does not contain all entries";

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

    @ParameterizedTest
    @ValueSource(strings = {"bbolt", "xodus", "memory"})
    void logOfARestoredMemberDoesNotReplaceItsDatabase(String engine) throws Exception {
        restored().write();
        put(cluster.restart("a"), "after", "the restore");
        cluster.stop("a");
        Files.delete(file("snap/db"));
        if (!engine.equals("bbolt")) {
            Files.delete(file("kvorum/engine"));
        }
        cluster.with("storage-engine", engine);

        refused(INCOMPLETE);
    }

    @Test
    void logWithAllEntriesReplacesAMissingOrOlderDatabase() throws Exception {
        cluster.with("snapshot-count", "10").found("a");
        writeAndStop(0, 25);
        var older = Files.copy(file("snap/db"), directory.resolve("older"));
        cluster.restart("a");
        writeAndStop(25, 60);

        Files.copy(older, file("snap/db"), StandardCopyOption.REPLACE_EXISTING);
        LocalCluster.awaitKeys(cluster.restart("a"), 60);
        cluster.stop("a");
        Files.delete(file("snap/db"));
        LocalCluster.awaitKeys(cluster.restart("a"), 60);
    }

    @ParameterizedTest
    @ValueSource(longs = {2, 9})
    void entriesThatASnapshotOfTheLeaderHasReplacedAreNotApplied(long index) throws Exception {
        restored().entry(EntryType.NORMAL, Bytes.EMPTY).applied(1).write();
        var options = new WalOptions(file("wal"), file("snap"), 1 << 20, 5, 5, false);
        try (var wal = new FileWalFactory()
                .open(new SystemEnvironment().disk(), options, WalSnapshot.START)
                .wal()) {
            wal.saveSnapshot(new Snapshot(index, 3, ConfState.of(List.of(EtcdDirectory.ID), List.of()), Bytes.EMPTY));
            wal.append(List.of(Entry.normal(3, index + 1, Bytes.EMPTY)), new HardState(3, 0, index + 1));
        }

        refused(INCOMPLETE);
    }

    @Test
    void databaseOfAnotherHistoryIsRefused() throws Exception {
        restored().entry(EntryType.NORMAL, Bytes.EMPTY).term(5).write();

        refused("so they are inconsistent");
    }

    @Test
    void refusedStartCreatesNoStoreInADirectoryThatACrashHasLeft() throws Exception {
        restored().write();
        Files.createDirectories(file("kvorum/bbolt-0000000000000025"));
        Files.write(file("snap/db"), new byte[8192]);

        refused("not a bbolt database");
    }

    @Test
    void zerosInTheMiddleOfTheLogAreNotCutOff() throws Exception {
        cluster.found("a");
        writeAndStop(0, 60);
        // Without the database, nothing but the log shows that entries are lost.
        Files.delete(file("snap/db"));
        overwrite(segment(), 2048, new byte[1024]);

        refused("show that it was synced");
    }

    @Test
    void zerosUpToTheEndOfTheLogAreNotCutOffIfTheStoreKnowsMore() throws Exception {
        cluster.found("a");
        writeAndStop(0, 60);
        overwrite(segment(), 2048, new byte[1 << 16]);

        refused("has applied log index");
    }

    @Test
    void newClusterIsNotForcedIfTheStoreHasAppliedMoreThanTheLogHolds() throws Exception {
        restored().applied(5).write();
        cluster.with("force-new-cluster", "true");

        refused("has applied log index 5 but the write-ahead log");
    }

    @Test
    void newClusterIsNotForcedOnAMemberWhoseRemovalIsCommitted() throws Exception {
        var removal = new ConfChange(1, ConfChangeType.REMOVE_NODE, EtcdDirectory.ID, Bytes.EMPTY);
        restored().entry(EntryType.CONF_CHANGE, RaftCodec.encode(removal)).write();
        cluster.with("force-new-cluster", "true");

        refused("has been removed from its cluster");
    }

    @Test
    void corruptValueIsRefused() throws Exception {
        cluster.found("a");
        writeAndStop(0, 60);
        var content = Files.readString(file("snap/db"), StandardCharsets.ISO_8859_1);
        for (int at = content.indexOf("value-33"); at >= 0; at = content.indexOf("value-33", at + 1)) {
            overwrite(file("snap/db"), at, (byte) 'V');
        }

        refused("checksum of all pages");
    }

    @Test
    void keysWithoutAConsistentIndexAreNotAppliedAgain() throws Exception {
        restored().applied(0).record(Bucket.KEY, "any", "record").write();

        refused("but no consistent index");
    }

    @Test
    void newerClusterVersionIsRefused() throws Exception {
        restored().version("3.8.0").write();

        refused("invalid downgrade");
    }

    /** By then the log has an incomplete end to cut off, the members are corrected, and a new cluster is forced. */
    @Test
    void lateRefusalChangesNothing() throws Exception {
        restored().version("3.5.0").listing(5, "http://127.0.0.1:1").write();
        overwrite(segment(), 8192, (byte) 1);
        cluster.with("force-new-cluster", "true")
                .with("backend-batch-limit", "1")
                .with("auth-token", "simple,broken");

        refused("invalid option");
    }

    @Test
    void refusedFirstStartLeavesNothing() throws Exception {
        cluster.with("auth-token", "simple,broken");

        assertThatThrownBy(() -> cluster.begin("a", "new")).isInstanceOf(StartException.class);

        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void zerosInASnapshotAreNotItsEnd() throws Exception {
        cluster.with("storage-engine", "memory").with("snapshot-count", "10").found("a");
        writeAndStop(0, 60);
        try (var files = Files.list(file("kvorum"))) {
            var snapshots =
                    files.filter(path -> path.toString().endsWith(".snapshot")).toList();
            assertThat(snapshots).isNotEmpty();
            for (var snapshot : snapshots) {
                overwrite(snapshot, 0, new byte[512]);
            }
        }

        var member = cluster.restart("a");

        assertThat(keys(member)).isEqualTo(60);
    }

    private void refused(String reason) throws IOException {
        var before = EtcdDirectory.contents(directory);

        assertThatThrownBy(() -> cluster.begin("a", "existing"))
                .isInstanceOfAny(StartException.class, CorruptStoreException.class)
                .hasMessageContaining(reason);

        assertThat(EtcdDirectory.contents(directory)).isEqualTo(before);
    }

    private EtcdDirectory restored() throws IOException {
        return new EtcdDirectory(directory.resolve("a"), cluster.url("a"))
                .version("3.7.0")
                .listed();
    }

    private void writeAndStop(int from, int to) throws Exception {
        for (int i = from; i < to; i++) {
            put(cluster.member("a"), "key" + i, "value-" + i + "x".repeat(100));
        }
        cluster.stop("a");
    }

    private Path file(String name) {
        return directory.resolve("a/member").resolve(name);
    }

    private Path segment() {
        return file("wal/0000000000000000-0000000000000000.wal");
    }

    private static void overwrite(Path file, long at, byte... content) throws IOException {
        try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.wrap(content), at);
        }
    }
}
