// SPDX-License-Identifier: Apache-2.0
package org.kvorum.env.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.kvorum.api.env.DiskFile;
import org.kvorum.api.env.DiskLockedException;

final class MemoryDiskTest {
    /** Every choice of this generator is {@code true}. */
    private static final RandomGenerator ALL_LOST = () -> -1L;

    private static final Path DIRECTORY = Path.of("/data");
    private static final Path FILE = DIRECTORY.resolve("file");

    private final MemoryDisk disk = new MemoryDisk();

    @BeforeEach
    void createDirectory() throws IOException {
        disk.createDirectories(DIRECTORY);
        disk.syncDirectory(Path.of("/"));
    }

    @Test
    void windowsRenamesNoDirectoryWithAnOpenFile() throws IOException {
        disk.useWindowsRules();
        var file = disk.openForWriting(FILE);
        assertThatThrownBy(() -> disk.rename(DIRECTORY, Path.of("/moved"))).isInstanceOf(AccessDeniedException.class);
        file.close();
        disk.rename(DIRECTORY, Path.of("/moved"));
    }

    @Test
    void readsWhatWasWritten() throws IOException {
        var file = disk.openForWriting(FILE);
        file.write(filled(1000, 7), 300);
        assertThat(file.size()).isEqualTo(1300);
        assertThat(content(file)).startsWith(new byte[300]).endsWith(7, 7);
        file.truncate(600);
        file.write(filled(1, 0), 1999);
        file.truncate(5000);
        assertThat(file.size()).isEqualTo(2000);
        var expected = new byte[2000];
        Arrays.fill(expected, 300, 600, (byte) 7);
        assertThat(content(disk.openForReading(FILE))).isEqualTo(expected);
        assertThatThrownBy(() -> disk.openForReading(DIRECTORY.resolve("other")))
                .isInstanceOf(NoSuchFileException.class);
    }

    @Test
    void syncedDataSurviveEveryCrashAndOthersOnlySometimes() throws IOException {
        Set<Integer> survivors = new HashSet<>();
        for (long seed = 0; seed < 100; seed++) {
            var file = disk.openForWriting(FILE);
            file.truncate(0);
            file.write(filled(2048, 1), 0);
            file.sync();
            disk.syncDirectory(DIRECTORY);
            file.write(filled(2048, 2), 1024);
            disk.crash(new SplittableRandom(seed));
            var after = content(disk.openForReading(FILE));
            assertThat(after.length).isIn(2048, 3072);
            assertThat(Arrays.copyOf(after, 1024)).containsOnly(1);
            for (int sector = 0; sector < after.length; sector += 512) {
                assertThat(Arrays.copyOfRange(after, sector, sector + 512)).containsOnly(after[sector]);
            }
            int twos = 0;
            for (byte each : after) {
                twos += each == 2 ? 1 : 0;
            }
            survivors.add(twos / 512);
        }
        assertThat(survivors).contains(0, 1, 2, 3, 4);
    }

    @Test
    void namesSurviveWhenTheirDirectoryWasSynced() throws IOException {
        Set<String> seen = new HashSet<>();
        for (long seed = 0; seed < 50; seed++) {
            disk.openForWriting(DIRECTORY.resolve("old")).close();
            disk.syncDirectory(DIRECTORY);
            disk.rename(DIRECTORY.resolve("old"), DIRECTORY.resolve("new"));
            disk.crash(new SplittableRandom(seed));
            assertThat(disk.list(DIRECTORY)).hasSize(1);
            seen.addAll(disk.list(DIRECTORY));
            for (var name : disk.list(DIRECTORY)) {
                disk.delete(DIRECTORY.resolve(name));
            }
        }
        assertThat(seen).containsExactlyInAnyOrder("old", "new");
    }

    @Test
    void powerFailsAtTheGivenStepAndStaysOff() throws IOException {
        var file = disk.openForWriting(FILE);
        disk.cutPowerAfter(1);
        file.write(filled(10, 1), 0);
        assertThatThrownBy(file::sync).isInstanceOf(PowerFailure.class);
        assertThatThrownBy(() -> disk.list(DIRECTORY)).isInstanceOf(PowerFailure.class);
        assertThat(disk.isPowerOff()).isTrue();
        disk.crash(new SplittableRandom(1));
        assertThatThrownBy(() -> file.write(filled(10, 1), 0)).isInstanceOf(PowerFailure.class);
        disk.list(DIRECTORY);
    }

    @Test
    void fullDiskAcceptsWritesThatFit() throws IOException {
        disk.setCapacity(2048);
        var file = disk.openForWriting(FILE);
        file.write(filled(1024, 1), 0);
        assertThatThrownBy(() -> file.write(filled(2048, 2), 1024))
                .isInstanceOf(IOException.class)
                .hasMessage("No space left on device");
        assertThat(file.size()).isEqualTo(2048);

        file.write(filled(2048, 3), 0);
        assertThat(disk.usedBytes()).isEqualTo(2048);
        disk.setCapacity(1 << 20);
        file.write(filled(2048, 4), 2048);
    }

    @Test
    void lockIsHeldUntilItIsReleasedOrTheMachineCrashes() throws Exception {
        var lock = disk.lock(FILE);
        assertThatThrownBy(() -> disk.lock(FILE)).isInstanceOf(DiskLockedException.class);
        lock.close();
        var second = disk.lock(FILE);
        disk.syncDirectory(DIRECTORY);
        disk.crash(new SplittableRandom(1));
        disk.lock(FILE);
        second.close();
        assertThatThrownBy(() -> disk.lock(FILE)).isInstanceOf(DiskLockedException.class);
    }

    @Test
    void hookSeesEachStepAndMayMakeItFail() throws IOException {
        var file = disk.openForWriting(FILE);
        disk.setHook((step, path) -> {
            if (step == DiskStep.SYNC) {
                throw new IOException("bad disk: " + path);
            }
        });
        file.write(filled(1, 1), 0);
        assertThatThrownBy(file::sync).hasMessage("bad disk: " + FILE);
        disk.clearHook();
        file.sync();
    }

    @Test
    void dataOfAFailedSyncIsSeenButNeverWritten() throws IOException {
        disk.setContent(FILE, new byte[1024]);
        var file = disk.openForWriting(FILE);
        file.write(filled(512, 1), 0);
        disk.failSync(FILE, ALL_LOST);
        file.write(filled(512, 2), 512);
        file.sync();
        assertThat(content(file)).startsWith(1).endsWith(2);
        disk.forgetProcess();
        disk.openForWriting(FILE).sync();
        assertThat(disk.contentOf(FILE)).startsWith(1).endsWith(2);
        disk.evictPageCache();
        assertThat(disk.contentOf(FILE)).startsWith(0).endsWith(2);
    }

    @Test
    void dataOfAFailedSyncIsDurableWhenItIsWrittenAgain() throws IOException {
        disk.setContent(FILE, new byte[1024]);
        var file = disk.openForWriting(FILE);
        file.write(filled(1024, 1), 0);
        disk.failSync(FILE, ALL_LOST);
        file.write(filled(512, 1), 0);
        file.sync();
        disk.crash(new java.util.SplittableRandom(1));
        assertThat(disk.contentOf(FILE)).startsWith(1).endsWith(0);
    }

    @Test
    void killEndsAWriteAtAnySectorBoundary() throws IOException {
        var lengths = new TreeSet<Integer>();
        for (int seed = 0; seed < 20; seed++) {
            disk.setContent(FILE, new byte[0]);
            var file = disk.openForWriting(FILE);
            disk.killDuringWrite(
                    FILE::equals,
                    new java.util.SplittableRandom(seed),
                    () -> lengths.add(Objects.requireNonNull(disk.contentOf(FILE)).length));
            file.write(filled(100, 1), 0);
            assertThatThrownBy(() -> file.write(filled(1500, 1), 100)).isInstanceOf(PowerFailure.class);
            assertThat(disk.isHalted()).isTrue();
            disk.forgetProcess();
        }
        assertThat(lengths).containsExactly(512, 1024, 1536);
    }

    @Test
    void hookCutsThePowerBeforeItsStep() throws IOException {
        var file = disk.openForWriting(FILE);
        disk.setHook((step, path) -> disk.cutPower());
        assertThatThrownBy(() -> file.write(filled(1, 1), 0)).isInstanceOf(PowerFailure.class);
        assertThat(disk.contentOf(FILE)).isEmpty();
    }

    @Test
    void changesBehindTheProcessAreDurable() {
        var deep = DIRECTORY.resolve("a/b");
        for (int seed = 0; seed < 20; seed++) {
            disk.setContent(FILE, new byte[] {1});
            disk.setContent(deep, new byte[2000]);
            disk.setContent(deep, new byte[] {4, 5});
            disk.setContent(FILE, null);
            disk.crash(new java.util.SplittableRandom(seed));
            assertThat(disk.files()).containsExactly(deep.toAbsolutePath());
            assertThat(disk.contentOf(deep)).containsExactly(4, 5);
        }
    }

    private static ByteBuffer filled(int bytes, int value) {
        var array = new byte[bytes];
        Arrays.fill(array, (byte) value);
        return ByteBuffer.wrap(array);
    }

    private static byte[] content(DiskFile file) throws IOException {
        var buffer = ByteBuffer.allocate((int) file.size());
        assertThat(file.read(buffer, 0)).isEqualTo(buffer.capacity());
        return buffer.array();
    }
}
