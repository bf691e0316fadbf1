// SPDX-License-Identifier: Apache-2.0
package org.kvorum.env.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.api.env.DiskLockedException;

final class SystemDiskTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path dir;

    private final SystemDisk disk = new SystemDisk();

    @Test
    void readsWrittenDataAtItsPosition() throws IOException {
        var path = dir.resolve("file");
        try (var file = disk.openForWriting(path)) {
            file.write(ByteBuffer.wrap("log".getBytes(UTF_8)), 5);
            file.sync();
            assertThat(file.size()).isEqualTo(8);
        }
        try (var file = disk.openForReading(path)) {
            var buffer = ByteBuffer.allocate(10);
            assertThat(file.read(buffer, 4)).isEqualTo(4);
            assertThat(new String(buffer.array(), 0, 4, UTF_8)).isEqualTo("\0log");
            assertThat(file.read(buffer, 8)).isEqualTo(-1);
        }
    }

    /** Random sequences of own renames, which must not matter, and at the end a replacement by another program. */
    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "an open file cannot be replaced")
    void syncFailsOnlyAfterAnotherProgramHasReplacedALockedFile() throws Exception {
        var random = new Random(1);
        for (int round = 0; round < 40; round++) {
            var parent = Files.createDirectory(dir.resolve("d" + round));
            var path = parent.resolve("db");
            var locks = new ArrayList<>(List.of(disk.lock(path)));
            var files = new ArrayList<>(List.of(disk.openForWriting(path)));
            for (int step = random.nextInt(4); 0 < step; step--) {
                var other = parent.resolve("db" + step);
                if (random.nextBoolean()) {
                    disk.rename(path, other);
                    Files.createFile(path);
                    path = other;
                } else {
                    locks.add(disk.lock(other));
                    files.add(disk.openForWriting(other));
                    disk.rename(other, path);
                }
                for (var file : files) {
                    file.sync();
                }
            }

            if (random.nextBoolean()) {
                Files.move(parent, dir.resolve("moved" + round));
                Files.createDirectory(parent);
            }
            Files.move(Files.createFile(parent.resolve("copy")), path, StandardCopyOption.ATOMIC_MOVE);

            assertThatThrownBy(files.get(files.size() - 1)::sync).hasMessageContaining(path + " was replaced");
            locks.addAll(files);
            for (var each : locks) {
                each.close();
            }
        }
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs symbolic links")
    void aPathThatCannotBeLookedUpIsNotMissing() throws IOException {
        var loop = Files.createSymbolicLink(dir.resolve("loop"), dir.resolve("loop"));

        assertThatThrownBy(() -> disk.exists(loop.resolve("db"))).isInstanceOf(IOException.class);
        assertThat(disk.exists(dir.resolve("missing/db"))).isFalse();
        assertThat(disk.exists(Files.createFile(dir.resolve("file")).resolve("a/b")))
                .isFalse();
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows reports such a path as missing")
    void aPathBelowAFileIsAnErrorAndNotMissing() throws IOException {
        var file = Files.createFile(dir.resolve("file"));
        for (var path : List.of(file.resolve("a"), file.resolve("a/b"))) {
            for (var call : List.<ThrowingCallable>of(
                    () -> disk.sizeBytes(path),
                    () -> disk.openForReading(path),
                    () -> disk.list(path),
                    () -> disk.delete(path))) {
                assertThatThrownBy(call).isInstanceOf(IOException.class).isNotInstanceOf(NoSuchFileException.class);
            }
        }
        assertThat(disk.sizeBytes(dir.resolve("a/b"))).isEmpty();
    }

    @Test
    void truncatesButNeverExtends() throws IOException {
        var path = dir.resolve("file");
        try (var file = disk.openForWriting(path)) {
            file.write(ByteBuffer.wrap(new byte[] {1, 2, 3}), 0);
            file.truncate(5);
            assertThat(file.size()).isEqualTo(3);
            file.truncate(2);
            assertThat(Files.readAllBytes(path)).containsExactly(1, 2);
        }
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX permissions")
    void onlyTheOwnerHasAccess() throws IOException {
        var directory = dir.resolve("a/b");
        disk.createDirectories(directory);
        disk.createDirectories(directory);
        disk.openForWriting(directory.resolve("file")).close();
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.getParent())))
                .isEqualTo("rwx------");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve("file"))))
                .isEqualTo("rw-------");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs symbolic links")
    void followsASymbolicLinkToADirectory() throws IOException {
        disk.createDirectories(dir.resolve("real"));
        Files.createSymbolicLink(dir.resolve("link"), dir.resolve("real"));
        disk.createDirectories(dir.resolve("link"));
        assertThat(disk.list(dir)).containsExactly("link", "real");
    }

    @Test
    void listsRenamesAndDeletes() throws IOException {
        for (var name : new String[] {"c", "a", "b"}) {
            disk.openForWriting(dir.resolve(name)).close();
        }
        assertThat(disk.list(dir)).containsExactly("a", "b", "c");
        disk.rename(dir.resolve("a"), dir.resolve("c"));
        disk.delete(dir.resolve("b"));
        disk.delete(dir.resolve("b"));
        disk.syncDirectory(dir);
        assertThat(disk.list(dir)).containsExactly("c");
        assertThat(disk.exists(dir.resolve("b"))).isFalse();
        assertThat(disk.list(dir.resolve("nowhere"))).isEmpty();
        assertThatThrownBy(() -> disk.openForReading(dir.resolve("b"))).isInstanceOf(NoSuchFileException.class);
    }

    @Test
    void lockIsExclusiveWithinTheProcessUntilItIsReleased() throws Exception {
        var path = dir.resolve("file");
        var lock = disk.lock(path);
        assertThatThrownBy(() -> disk.lock(path)).isInstanceOf(DiskLockedException.class);
        assertThatThrownBy(() -> new SystemDisk().lock(path)).isInstanceOf(DiskLockedException.class);
        lock.close();
        lock.close();
        disk.lock(path).close();
    }

    /** Windows denies other handles access to a locked range. etcd locks the whole file. */
    @Test
    void lockCoversNoContentButConflictsWithALockOnTheWholeFile() throws Exception {
        var path = dir.resolve("file");
        var lock = disk.lock(path);
        try (lock;
                var other = FileChannel.open(path, StandardOpenOption.WRITE)) {
            assertThatThrownBy(other::tryLock).isInstanceOf(OverlappingFileLockException.class);
            assertThat(other.tryLock(0, 1L << 60, false)).isNotNull();
        }
    }

    @Test
    void lockSurvivesTheClosingOfOtherHandlesAndARename() throws Exception {
        var path = dir.resolve("file");
        var renamed = dir.resolve("renamed");
        var lock = disk.lock(path);
        disk.openForReading(path).close();
        disk.rename(path, renamed);
        var writer = disk.openForWriting(renamed);
        writer.close();
        writer.close();
        assertThat(lockedForAnotherProcess(renamed)).isTrue();
        lock.close();
        assertThat(lockedForAnotherProcess(renamed)).isFalse();
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "counts file descriptors")
    void readingALockedFileAgainAndAgainTakesOneDescriptor() throws Exception {
        var path = dir.resolve("file");
        var system = (UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        var lock = disk.lock(path);
        long before = system.getOpenFileDescriptorCount();
        for (int i = 0; i < 500; i++) {
            try (var file = disk.openForReading(path)) {
                assertThat(file.size()).isZero();
            }
        }
        assertThat(system.getOpenFileDescriptorCount() - before).isLessThan(100);
        lock.close();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void databaseHasBothLocksUntilItIsReleased() throws Exception {
        var path = dir.resolve("db");
        var lock = disk.lockDatabase(dir.resolve("received"), true);
        disk.rename(dir.resolve("received"), path);
        disk.openForReading(path).close();
        assertThatThrownBy(() -> disk.lockDatabase(path, true)).isInstanceOf(DiskLockedException.class);
        assertThat(lockedForAnotherProcess(path)).isTrue();
        assertThat(Flock.tryLock(path)).isNull();
        var child = new ProcessBuilder("cat").start();
        try {
            lock.close();
            lock.close();
            disk.lockDatabase(path, false).close();
        } finally {
            child.destroyForcibly().waitFor();
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void waitsForAToolAndThenLocksTheFileThatItHasWritten() throws Exception {
        var path = Files.createFile(dir.resolve("db"));
        var locking = new FutureTask<>(() -> disk.lockDatabase(path, true));
        try (var tool = Flock.tryLock(path)) {
            assertThat(tool).isNotNull();
            assertThatThrownBy(() -> disk.lockDatabase(path, false)).isInstanceOf(DiskLockedException.class);
            new Thread(locking).start();
            assertThatThrownBy(() -> locking.get(300, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
            new SystemDisk().rename(Files.createFile(dir.resolve("copy")), path);
        }
        var lock = locking.get();
        assertThat(Flock.tryLock(path)).isNull();
        lock.close();
    }

    /** Checks the lock in a second process, because a process does not block itself. */
    private boolean lockedForAnotherProcess(Path path) throws IOException, InterruptedException {
        var probe = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        "-Xshare:auto",
                        LockProbe.class.getName(),
                        path.toString())
                .redirectErrorStream(true)
                .start();
        assertThat(probe.waitFor(5, TimeUnit.MINUTES)).isTrue();
        return probe.exitValue() == LockProbe.LOCKED;
    }

    static final class LockProbe {
        static final int LOCKED = 42;

        private LockProbe() {}

        public static void main(String[] args) throws Exception {
            try (var lock = new SystemDisk().lock(Path.of(args[0]))) {
                assert lock != null;
            } catch (DiskLockedException e) {
                System.exit(LOCKED);
            }
        }
    }
}
