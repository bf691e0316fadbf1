// SPDX-License-Identifier: Apache-2.0
package org.kvorum.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.env.Disk;
import org.kvorum.api.wal.Wal;
import org.kvorum.api.wal.WalException;
import org.kvorum.api.wal.WalOptions;
import org.kvorum.api.wal.WalSnapshot;
import org.kvorum.env.system.SystemEnvironment;
import org.kvorum.raft.HardState;

/** Tests the log on the real file system. */
final class RealDiskTest {
    private static final int SEGMENT_BYTES = 8 << 10;
    private static final String FIRST_SEGMENT = "wal/0000000000000000-0000000000000000.wal";

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path member;

    private final Disk disk = new SystemEnvironment().disk();
    private final FileWalFactory factory = new FileWalFactory();

    @Test
    void survivesNewSegmentsPurgesAndRestarts() throws IOException {
        var options = new WalOptions(member.resolve("wal"), member.resolve("snap"), 8 << 10, 2, 2, true);
        try (var wal = factory.create(disk, options, LogFixture.METADATA, List.of(), HardState.EMPTY)) {
            for (int i = 1; i <= 40; i++) {
                wal.append(LogFixture.entries(1, i, 1, 900), new HardState(1, 7, i));
                wal.sync();
            }
            assertThatThrownBy(() -> factory.open(new SystemEnvironment().disk(), options, WalSnapshot.START))
                    .isInstanceOf(WalException.class)
                    .hasMessageContaining("locked");
            wal.saveSnapshot(LogFixture.snapshot(30, 1));
            wal.release(30);
            assertThat(wal.purge()).isPositive();
        }
        var start = new WalSnapshot(30, 1, LogFixture.VOTERS);
        assertThat(LogFixture.validSnapshots(disk, options)).containsExactly(start);
        var recovery = factory.open(disk, options, start);
        assertThat(recovery.entries()).isEqualTo(LogFixture.entries(1, 31, 10, 900));
        recovery.wal().append(LogFixture.entries(1, 41, 2, 900), null);
        recovery.wal().close();
        var again = factory.open(disk, options, start);
        assertThat(again.entries()).hasSize(12);
        again.wal().close();
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "reads /proc")
    void deletedSegmentsKeepTheirSpaceUntilItIsReclaimed() throws IOException {
        var options = new WalOptions(member.resolve("wal"), member.resolve("snap"), 8 << 10, 1, 1, true);
        try (var wal = factory.create(disk, options, LogFixture.METADATA, List.of(), HardState.EMPTY)) {
            for (int i = 1; i <= 40; i++) {
                wal.append(LogFixture.entries(1, i, 1, 900), null);
            }
            wal.release(20);
            assertThat(wal.purge()).isPositive().isEqualTo(deletedOpenFiles());
            while (wal.reclaim()) {
                assertThat(deletedOpenFiles()).isPositive();
            }
            assertThat(deletedOpenFiles()).isZero();

            wal.release(40);
            assertThat(wal.purge()).isPositive();
        }
        assertThat(deletedOpenFiles()).isZero();
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "reads a deleted file")
    void aDeletedSegmentShrinksInSteps() throws IOException {
        try (var wal = logWithOneFullSegment();
                var segment = FileChannel.open(member.resolve(FIRST_SEGMENT))) {
            long size = segment.size();
            assertThat(wal.purge()).isOne();
            assertThat(segment.size()).isEqualTo(size);

            assertThat(wal.reclaim()).isTrue();
            assertThat(segment.size()).isEqualTo(size - SEGMENT_BYTES / DeletedSegments.STEPS);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 3_000, 10_000, 50_000})
    void theKernelCountsLittleMoreThanAnAppendWrites(int bytes) throws IOException {
        var io = Path.of("/proc/thread-self/io");
        assumeTrue(Files.isReadable(io), "reads /proc");
        var options = new WalOptions(member.resolve("wal"), member.resolve("snap"), 64 << 20, 1, 1, true);
        try (var wal = factory.create(disk, options, LogFixture.METADATA, List.of(), HardState.EMPTY)) {
            int appends = 300;
            long before = writeBytes(io);
            for (int i = 1; i <= appends; i++) {
                wal.append(LogFixture.entries(1, i, 1, bytes), null);
                wal.sync();
            }
            // Allow for pages of 64 KiB.
            assertThat((writeBytes(io) - before) / appends).isLessThan(3L * bytes + (80 << 10));
        }
    }

    private static long writeBytes(Path io) throws IOException {
        return Long.parseLong(Files.readString(io).replaceAll("(?s).*\nwrite_bytes: (\\d+).*", "$1"));
    }

    @Test
    void aHardLinkKeepsTheContentOfADeletedSegment() throws IOException {
        try (var wal = logWithOneFullSegment()) {
            var backup = Files.createLink(member.resolve("backup"), member.resolve(FIRST_SEGMENT));
            long size = Files.size(backup);

            assertThat(wal.purge()).isOne();
            assertThat(wal.reclaim()).isFalse();
            assertThat(backup).hasSize(size);
        }
    }

    /** Returns a log whose first segment can be deleted. */
    private Wal logWithOneFullSegment() throws IOException {
        var options = new WalOptions(member.resolve("wal"), member.resolve("snap"), SEGMENT_BYTES, 1, 1, true);
        var wal = factory.create(disk, options, LogFixture.METADATA, List.of(), HardState.EMPTY);
        wal.append(LogFixture.entries(1, 1, 1, SEGMENT_BYTES), null);
        wal.append(LogFixture.entries(1, 2, 2, 10), null);
        wal.release(3);
        return wal;
    }

    private int deletedOpenFiles() throws IOException {
        int count = 0;
        try (var descriptors = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
            for (var descriptor : descriptors) {
                try {
                    var file = Files.readSymbolicLink(descriptor);
                    count += file.startsWith(member.toRealPath()) && !Files.exists(file) ? 1 : 0;
                } catch (NoSuchFileException e) {
                    // another thread has closed it
                }
            }
        }
        return count;
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX permissions")
    void segmentHasItsFullLengthAndIsPrivate() throws IOException {
        var options = LogFixture.options(member, 64_000_000);
        factory.create(disk, options, LogFixture.METADATA, List.of(), HardState.EMPTY)
                .close();
        var segment = member.resolve(FIRST_SEGMENT);
        assertThat(Files.size(segment)).isEqualTo(64_000_000);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(segment)))
                .isEqualTo("rw-------");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(segment.getParent())))
                .isEqualTo("rwx------");
        assertThat(disk.list(member)).isEqualTo(List.of("wal"));
    }

    @Test
    void takesAnEmptyDirectoryThatIsThereAlready() throws IOException {
        var options = LogFixture.options(member, 8 << 10);
        Files.createDirectory(options.walDirectory());
        factory.create(disk, options, LogFixture.METADATA, List.of(), HardState.EMPTY)
                .close();
        assertThat(factory.exists(disk, options)).isTrue();
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs symbolic links")
    void takesALinkToADirectoryThatHoldsOtherThings() throws IOException {
        var options = LogFixture.options(member, 8 << 10);
        var mounted = Files.createDirectories(member.resolve("disk/wal"));
        Files.createFile(mounted.resolve(".snapshot"));
        Files.createSymbolicLink(options.walDirectory(), mounted);

        factory.create(disk, options, LogFixture.METADATA, List.of(), HardState.EMPTY)
                .close();

        assertThat(disk.list(mounted)).containsExactly(".snapshot", "0000000000000000-0000000000000000.wal");
        factory.open(disk, options, WalSnapshot.START).wal().close();
    }
}
