// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.itests.process.cluster.KvorumCluster.await;
import static org.kvorum.itests.process.cluster.KvorumCluster.bytes;
import static org.kvorum.itests.process.cluster.KvorumCluster.get;

import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import io.etcd.jetcd.options.LeaseOption;
import io.etcd.jetcd.options.PutOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.kvorum.client.KvorumClient;
import org.kvorum.itests.process.backup.S3Server;
import org.kvorum.itests.process.backup.StoredChunk;
import org.kvorum.itests.process.backup.Utl;
import org.kvorum.itests.support.LiveFiles;

/**
 * Three members back up to a real S3 server, under load and through changes of their leader. Then all three lose their
 * disks. The tests begin with what is left.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Order(4) // it takes a minute on one thread
@SuppressWarnings("NullAway.Init")
@Tag("full")
class DisasterTest {
    private static final String PREFIX = "cluster";

    /** The keys {@code load/0} and so on that were acknowledged; each is written after the one before. */
    private final AtomicLong acknowledged = new AtomicLong();

    private final AtomicLong lastRevision = new AtomicLong();

    private Path directory;
    private Path identity;
    private S3Server s3;
    private KvorumCluster cluster;
    private long lease;

    /** The revision before the first change of the leader. */
    private long beforeChanges;

    /** How many keys were acknowledged before the last wait for the backup. */
    private long safe;

    /** The objects that the old cluster has left, by their names. */
    private final Map<Path, byte[]> objects = new TreeMap<>();

    /** The ways to spoil an object. */
    enum Corruption {
        FLIPPED,
        CUT,
        MISSING
    }

    @BeforeAll
    void loseEverything(@TempDir Path dir) throws Exception {
        directory = dir;
        s3 = new S3Server(directory);
        var keys = new X25519KeyPairGenerator().generateKeyPair();
        identity = Files.writeString(directory.resolve("identity"), keys.getPrivate() + "\n");
        cluster = KvorumCluster.prepare(
                directory, 3, "--backup-to=" + s3.url(PREFIX), "--backup-recipients=" + keys.getPublic());
        cluster.members().forEach(member -> member.process().setVariables(S3Server.CREDENTIALS));
        cluster.startAll();
        cluster.awaitHealthy();
        var client = cluster.member(0).client();
        lease = get(client.getLeaseClient().grant(3600)).getID();
        get(client.getKVClient()
                .put(
                        bytes("leased"),
                        bytes("v"),
                        PutOption.builder().withLeaseId(lease).build()));

        var load = new Thread(this::write, "load");
        load.start();
        try {
            changeLeaders();
            safe = awaitBackup();
            // The disaster comes while the next chunk is collected.
            long before = acknowledged.get();
            await("more writes", () -> Optional.of(true).filter(any -> before < acknowledged.get()));
            for (var member : cluster.members()) {
                member.kill();
            }
        } finally {
            load.interrupt();
            load.join();
        }
        cluster.members().forEach(ClusterMember::wipe);
        objects.putAll(objectsNow());
    }

    private void changeLeaders() throws InterruptedException {
        awaitBackup();
        awaitBackup();
        beforeChanges = lastRevision.get();
        var killed = cluster.awaitLeader();
        killed.kill();
        awaitBackup();
        killed.start();
        var stopped = cluster.awaitLeader();
        stopped.process().terminate();
        awaitBackup();
        stopped.start();
        awaitBackup();
    }

    /** Writes until it is interrupted, with a client of its own for all members. */
    private void write() {
        var urls = cluster.members().stream().map(ClusterMember::clientUrl).toArray(String[]::new);
        try (var client = KvorumClient.builder().endpoints(urls).connect()) {
            while (true) {
                try {
                    var put = get(client.keyValue().put("load/" + acknowledged.get(), "v".repeat(200)));
                    lastRevision.set(put.revision());
                    acknowledged.incrementAndGet();
                    Thread.sleep(5);
                } catch (ExecutionException | TimeoutException noLeader) {
                    Thread.sleep(50);
                }
            }
        } catch (InterruptedException end) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits until some more writes are in the backup; returns how many keys it has at least. */
    private long awaitBackup() {
        long keys = acknowledged.get() + 20;
        await("writes", () -> Optional.of(true).filter(any -> keys <= acknowledged.get()));
        awaitBackupOf(lastRevision.get());
        return keys;
    }

    private void awaitBackupOf(long revision) {
        await(
                "revision " + revision + " in the backup",
                () -> Optional.of(true).filter(any -> StoredChunk.reach(s3.directory(PREFIX), revision)));
    }

    @AfterAll
    void stop() {
        if (cluster != null) {
            cluster.close();
        }
        if (s3 != null) {
            s3.close();
        }
    }

    @Test
    void theNewClusterLacksOnlyTheLastChunkAndBacksUpBesideTheOldOne() throws Exception {
        var old = lastTimeline(s3.directory(PREFIX));
        assertThat(old.get(0).revision())
                .as("one timeline has all changes of the leader")
                .isLessThanOrEqualTo(beforeChanges);

        var first = restore(cluster.member(0), List.of("--latest"));
        // The server may have completed an upload after its member was killed.
        objectsNow().forEach(objects::putIfAbsent);
        var sameTarget = first.lines()
                .filter(line -> line.startsWith("  --timeline"))
                .findFirst()
                .orElseThrow();
        for (var member : cluster.members().subList(1, 3)) {
            restore(member, List.of(sameTarget.strip().split(" ", -1)));
        }
        cluster.startAll();
        cluster.awaitHealthy();

        var member = cluster.member(0);
        long keys = Asked.count(member, "load/");
        assertThat(keys).isBetween(safe, acknowledged.get() + 1);
        assertThat(Asked.read(member, "load/" + (keys - 1))).isNotNull();
        assertThat(Asked.read(member, "load/" + keys))
                .as("no key is missing before the last one")
                .isNull();
        var restoredLease = get(member.client()
                .getLeaseClient()
                .timeToLive(lease, LeaseOption.builder().withAttachedKeys().build()));
        assertThat(restoredLease.getKeys()).containsExactly(bytes("leased"));

        long revision = Asked.putSoon(member, "after", "the restore");
        assertThat(revision).isGreaterThan(lastRevision.get() + 1_000_000);
        Asked.assertSameHash(cluster);
        awaitBackupOf(revision);
        for (var each : cluster.members()) {
            each.kill();
        }

        var now = objectsNow();
        objects.forEach(
                (name, content) -> assertThat(now.remove(name)).as("%s", name).isEqualTo(content));
        assertThat(now.keySet())
                .noneMatch(name -> name.startsWith(old.get(0).timeline().getFileName()));
        assertThat(utl(PREFIX, List.of("backup", "verify", "--scratch-dir=" + directory))
                        .success())
                .contains("Backup verified")
                .doesNotContain("timeline " + old.get(0).timeline().getFileName());
    }

    @ParameterizedTest
    @EnumSource
    void aSpoiledChunkGivesAnErrorWithTheEndOfTheRecoveryWindow(Corruption corruption) throws Exception {
        var copy = s3.directory(corruption.name());
        for (var object : objects.entrySet()) {
            var file = copy.resolve(object.getKey());
            Files.createDirectories(file.getParent());
            Files.write(file, object.getValue());
        }
        var chunks = lastTimeline(copy);
        int at = lastIrreplaceable(chunks);
        spoil(chunks.get(at).file(), corruption);
        long reachable = chunks.get(at - 1).revision();
        var data = directory.resolve("from-" + corruption);

        assertThat(utl(corruption.name(), List.of("restore", "--latest", "--data-dir=" + data))
                        .failure())
                .contains("The closest earlier recovery point is revision " + reachable + " at ");

        assertThat(data.resolve("member")).doesNotExist();
        // Once is enough: each run starts a JVM and the SDK.
        if (corruption == Corruption.FLIPPED) {
            assertThat(utl(corruption.name(), List.of("restore", "--to-revision=" + reachable, "--data-dir=" + data))
                            .success())
                    .contains("Restored revision " + reachable + " at ");
        }
    }

    @Test
    void wrongCredentialsAreNamed() throws Exception {
        var wrong = Map.of("AWS_ACCESS_KEY_ID", "somebody", "AWS_SECRET_ACCESS_KEY", "hunter2");
        assertThat(Utl.run(wrong, List.of("backup", "list", "--from", s3.url(PREFIX)))
                        .failure())
                .contains("cannot list s3://backups/cluster/", "InvalidAccessKeyId")
                .doesNotContain("hunter2");
    }

    /** Returns the chunks of the timeline that was written last. */
    private static List<StoredChunk> lastTimeline(Path backup) {
        var all = StoredChunk.in(backup);
        var last = Collections.max(all, Comparator.comparingLong(StoredChunk::last));
        return all.stream()
                .filter(chunk -> chunk.timeline().equals(last.timeline()))
                .toList();
    }

    /**
     * Returns the place of a chunk between others, whose entries no other chunk has: two leaders may write the same.
     */
    private static int lastIrreplaceable(List<StoredChunk> chunks) {
        for (int at = chunks.size() - 2; at > 0; at--) {
            var chunk = chunks.get(at);
            if (chunks.stream()
                            .filter(other -> other.first() <= chunk.last() && chunk.first() <= other.last())
                            .count()
                    == 1) {
                return at;
            }
        }
        throw new AssertionError("all chunks overlap: " + chunks);
    }

    private static void spoil(Path file, Corruption corruption) throws IOException {
        var content = Files.readAllBytes(file);
        switch (corruption) {
            case FLIPPED -> {
                content[content.length - 20] ^= 1;
                Files.write(file, content);
            }
            case CUT -> Files.write(file, Arrays.copyOf(content, content.length - 20));
            case MISSING -> Files.delete(file);
        }
    }

    private String restore(ClusterMember member, List<String> recoveryTarget) throws Exception {
        var unit = member.unit();
        var arguments = new ArrayList<>(List.of(
                "restore",
                "--name=" + unit.name(),
                "--data-dir=" + unit.dataDirectory(),
                "--initial-cluster=" + unit.initialCluster(),
                "--initial-cluster-token=" + unit.token(),
                "--initial-advertise-peer-urls=" + unit.peerUrl()));
        arguments.addAll(recoveryTarget);
        return utl(PREFIX, arguments).success();
    }

    private Utl utl(String prefix, List<String> arguments) throws Exception {
        var all = new ArrayList<>(arguments);
        all.addAll(List.of("--from=" + s3.url(prefix), "--identity-file=" + identity));
        return Utl.run(S3Server.CREDENTIALS, all);
    }

    /** Leaves out the server's files for uploads that a killed member has not finished. */
    private Map<Path, byte[]> objectsNow() throws IOException {
        var root = s3.directory(PREFIX);
        var found = new TreeMap<Path, byte[]>();
        for (var file : LiveFiles.below(root)) {
            if (!file.toString().matches(".*-\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}")) {
                found.put(root.relativize(file), Files.readAllBytes(file));
            }
        }
        return found;
    }
}
