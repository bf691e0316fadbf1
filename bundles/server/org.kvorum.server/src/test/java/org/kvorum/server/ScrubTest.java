// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.server.LocalCluster.await;
import static org.kvorum.server.LocalCluster.get;
import static org.kvorum.server.LocalCluster.put;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.env.Disk;
import org.kvorum.api.env.DiskFile;
import org.kvorum.api.env.Environment;
import org.kvorum.api.snapshot.BatchConsumer;
import org.kvorum.api.snapshot.RecordVisitor;
import org.kvorum.api.snapshot.SnapshotFormat;
import org.kvorum.api.storage.DatabaseEngine;
import org.kvorum.api.storage.DatabaseStore;
import org.kvorum.api.storage.Hints;
import org.kvorum.api.storage.SnapshotContent;
import org.kvorum.command.CompactionRequest;
import org.kvorum.env.system.SystemEnvironment;
import org.kvorum.metrics.SeriesRegistry;
import org.kvorum.server.start.MemberParts;
import org.kvorum.spi.metrics.Sample;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.Store;
import org.kvorum.spi.storage.StoreView;

/** Corruption that no request meets. */
@Tag("full")
class ScrubTest {
    private static final String COLD = "balance=100";

    private final SeriesRegistry metrics = new SeriesRegistry(new SystemEnvironment());

    @TempDir
    private Path directory;

    private LocalCluster cluster(String engine) {
        return new LocalCluster(directory)
                .with("storage-engine", engine)
                .with("scrub-interval", String.valueOf(Duration.ofMillis(100).toNanos()));
    }

    @ParameterizedTest
    @CsvSource({"bbolt, db, checksum", "xodus, .xd, corrupt", "memory, .snapshot, snapshot", "bbolt, .wal, WAL file"})
    void flippedBitMakesTheMemberCorrupt(String engine, String suffix, String reason) throws Exception {
        try (var cluster = cluster(engine).with("snapshot-count", "5").found("a")) {
            var member = cluster.member("a");
            put(member, "account", COLD);
            for (int i = 0; i < 10; i++) {
                put(member, "key" + i, "x".repeat(2000));
            }
            // A stop waits for the files.
            cluster.stop("a");
            var restarted = cluster.with(this::withoutWritesDuringFlip).restart("a");

            // Again and again, because a commit or a snapshot may write the record again.
            await(() -> {
                flip(suffix);
                return restarted.fault().isPresent();
            });

            assertThat(restarted.fault().orElseThrow().corrupt()).isTrue();
            assertThat(restarted.fault().orElseThrow().reason()).contains(reason);
        }
    }

    @Test
    void findsNothingBesideCompactionsDefragmentationsAndEngineSwitches() throws Exception {
        try (var cluster = cluster("bbolt")
                .with("snapshot-count", "20")
                .with(parts -> parts.with(metrics))
                .found("a")) {
            var member = cluster.member("a");
            for (var next : List.of("memory", "xodus", "bbolt")) {
                double before = metric("kvorum_scrub_passes_total");
                while (metric("kvorum_scrub_passes_total") < before + 2) {
                    for (int i = 0; i < 10; i++) {
                        put(member, "key" + i, "x".repeat(2000));
                    }
                    get(member.propose(new CompactionRequest(member.keys().revision(), true), Caller.process()));
                    get(member.maintenance().defragment(Caller.process()));
                    assertThat(member.fault()).isEmpty();
                }
                get(member.maintenance().switchEngine(next, Caller.process()));
            }
            assertThat(metric("kvorum_scrub_errors_total")).isZero();
            assertThat(metric("kvorum_scrub_bytes_total")).isPositive();
            assertThat(metric("kvorum_scrub_last_pass_timestamp_seconds")).isPositive();
        }
    }

    @Test
    void databaseThatIsCorruptOnItsWayIsSentAgain() throws Exception {
        var corrupt = new AtomicInteger();
        try (var cluster = cluster("bbolt")
                .with("snapshot-count", "20")
                .with("snapshot-catchup-entries", "5")
                .with(parts -> parts.with(new CorruptingFormat(parts.databases(), corrupt)))
                .found("a")) {
            put(cluster.leader(), "account", COLD);
            for (int i = 0; i < 50; i++) {
                put(cluster.leader(), "key" + i, "v");
            }
            get(cluster.leader().cluster().addMember(List.of(cluster.url("b")), true, Caller.process()));

            var learner = cluster.join("b");

            LocalCluster.awaitKeys(learner, 51);
            assertThat(corrupt.get()).isGreaterThan(1);
            assertThat(learner.keys().hashKv(0))
                    .isEqualTo(cluster.leader().keys().hashKv(0));
        }
    }

    /** Flips a bit in the first file that arrives. */
    private record CorruptingFormat(SnapshotFormat format, AtomicInteger files) implements SnapshotFormat {
        @Override
        public Store open(Disk disk, Path file, long cacheBytesMax, Hints hints) throws IOException {
            return format.open(disk, file, cacheBytesMax, hints);
        }

        @Override
        public DatabaseStore openForReading(
                Disk disk, Path file, DatabaseEngine.@Nullable Findings findings, long cacheBytesMax, Hints hints)
                throws IOException {
            return format.openForReading(disk, file, findings, cacheBytesMax, hints);
        }

        @Override
        public SnapshotContent snapshot(StoreView view, List<Bucket> buckets) {
            return format.snapshot(view, buckets);
        }

        @Override
        public Outline check(Disk disk, Path file) throws IOException {
            if (files.incrementAndGet() == 1) {
                flip(file);
            }
            return format.check(disk, file);
        }

        @Override
        public long scan(Disk disk, Path file, RecordVisitor visitor) throws IOException {
            return format.scan(disk, file, visitor);
        }

        @Override
        public long read(Disk disk, Path file, BatchConsumer consumer) throws IOException {
            return format.read(disk, file, consumer);
        }
    }

    /** Returns the sum of all series of a metric. */
    private double metric(String name) {
        return metrics.snapshot().families().stream()
                .filter(family -> family.name().equals(name))
                .flatMap(family -> family.samples().stream())
                .mapToDouble(sample -> ((Sample.Value) sample).value())
                .sum();
    }

    /** A commit can reuse a page after a flip has found the value in it. The flip would then change other bytes. */
    private MemberParts withoutWritesDuringFlip(MemberParts parts) {
        Interceptor exclusive = (method, call) -> {
            if (!method.equals("write") && !method.equals("truncate")) {
                return call.call();
            }
            synchronized (this) {
                return call.call();
            }
        };
        return parts.with(
                exclusive.around(Environment.class, parts.environment(), List.of(Disk.class, DiskFile.class)));
    }

    private synchronized void flip(String suffix) {
        try (var files = Files.walk(directory)) {
            for (var file :
                    files.filter(path -> path.toString().endsWith(suffix)).toList()) {
                flip(file);
            }
        } catch (IOException | UncheckedIOException deleted) {
            // The member has deleted a file meanwhile. The caller tries again.
            return;
        }
    }

    private static void flip(Path path) throws IOException {
        try (var file = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            var start = ByteBuffer.allocate(1 << 20);
            file.read(start, 0);
            var content = new String(start.array(), StandardCharsets.ISO_8859_1);
            for (int at = content.indexOf(COLD); at >= 0; at = content.indexOf(COLD, at + 1)) {
                file.write(ByteBuffer.wrap(new byte[] {'9'}), at + COLD.indexOf('1'));
            }
        }
    }
}
