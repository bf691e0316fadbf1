// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.env.Environment;
import org.kvorum.backup.contract.BackupTargetContract;
import org.kvorum.env.sim.Simulation;
import org.kvorum.env.system.SystemEnvironment;
import org.kvorum.spi.backup.BackupTarget;
import org.kvorum.spi.backup.StoredObject;

final class FileTargetTest extends BackupTargetContract {
    private static final String SIMULATED = "file:///mnt/backup";

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    @Override
    protected BackupTarget target() {
        return on(new SystemEnvironment());
    }

    private static BackupTarget on(Environment environment) {
        return new FileTarget(environment.disk(), ConcurrentHashMap.newKeySet());
    }

    @Override
    protected String url(String name) {
        return directory.resolve("with space").resolve(name).toUri().toString();
    }

    @Override
    protected String unreachableUrl() throws IOException {
        return Files.createFile(directory.resolve("file"))
                .resolve("backup")
                .toUri()
                .toString();
    }

    @ParameterizedTest
    @ValueSource(strings = {"file://host/backup", "file:backup", "file:///backup?a=b", "file:///backup#a"})
    void refusesOtherUrls(String url) {
        assertThatThrownBy(() -> open(url)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void readingCreatesNothing() throws IOException {
        try (var store = open(url("a"))) {
            assertThat(store.list("f", "", 1)).isEmpty();
            assertThatThrownBy(() -> store.get("f/o")).isInstanceOf(NoSuchFileException.class);
            store.delete("f/o");
        }
        assertThat(directory).isEmptyDirectory();
    }

    @ParameterizedTest
    @ValueSource(strings = {"../o", "/o", "f/../../o", ".tmp/o", ""})
    void noNameLeadsOutOfTheDirectory(String name) {
        try (var store = open(url("a"))) {
            assertThatThrownBy(() -> store.delete(name)).hasMessageContaining("is not a valid object name");
        }
    }

    @Test
    void directoryThatDisappearsIsAwayAndNotMadeAgain() throws IOException {
        var environment = new Simulation(1).newEnvironment("m");
        var target = on(environment);
        target.open(SIMULATED, environment).put("f/o", out -> out.write(1));
        environment.disk().rename(Path.of("/mnt/backup"), Path.of("/mnt/other"));
        var store = target.open(SIMULATED, environment);
        assertThatThrownBy(() -> store.list("f", "", 1)).hasMessageContaining("no longer exists");
        assertThatThrownBy(() -> store.put("f/p", out -> {})).hasMessageContaining("no longer exists");
        environment.disk().rename(Path.of("/mnt/other"), Path.of("/mnt/backup"));
        assertThat(store.list("f", "", 9)).hasSize(1);
    }

    @Test
    void neverOverwrites() throws IOException {
        try (var store = open(url("a"))) {
            store.put("o", out -> out.write(1));
            store.put("o", out -> out.write(2));
        }
        assertThat(directory.resolve("with space/a/o")).hasBinaryContent(new byte[] {1});
        assertThat(directory.resolve("with space/a/.tmp")).isEmptyDirectory();
    }

    @Test
    void afterAPowerFailureAnObjectIsWholeOrWasNotAcknowledged() throws IOException {
        var content = "x".repeat(200_000).getBytes(StandardCharsets.UTF_8);
        var outcomes = new HashSet<Boolean>();
        for (int seed = 0; seed < 200; seed++) {
            var environment = new Simulation(seed).newEnvironment("m");
            var disk = environment.disk();
            disk.cutPowerAfter(seed % 25);
            var failure = catchThrowable(() -> on(environment)
                    .open(SIMULATED, environment)
                    .put("t/log/o", out -> {
                        out.write(content, 0, 100_000);
                        out.write(content, 100_000, 100_000);
                    }));
            outcomes.add(failure == null);
            disk.crash(new Random(seed));
            var found = disk.contentOf(Path.of("/mnt/backup/t/log/o"));
            if (failure == null || found != null) {
                assertThat(found).as("seed %d", seed).isEqualTo(content);
            }
        }
        assertThat(outcomes).hasSize(2);
    }

    @Test
    void deletesOnlyOldDrafts() throws IOException {
        var environment = new Simulation(1).newEnvironment("m");
        var root = Path.of("/mnt/backup");
        environment
                .disk()
                .openForWriting(new TemporaryFiles(root, environment.disk(), environment).next())
                .close();
        environment.setWallClockOffset(Duration.ofHours(23));
        var running = new TemporaryFiles(root, environment.disk(), environment).next();
        environment.disk().openForWriting(running).close();
        environment.setWallClockOffset(Duration.ofHours(25));

        on(environment).open(SIMULATED, environment).put("o", out -> out.write(1));

        assertThat(environment.disk().files()).containsExactlyInAnyOrder(running, root.resolve("o"));
    }

    @Test
    @Tag("full")
    void pagesOfALargeDirectorySkipWhatWasDeletedAndEndWithWhatWasAdded() throws IOException {
        var environment = new Simulation(1).newEnvironment("m");
        var store = on(environment).open(SIMULATED, environment);
        for (int i = 10_000; i < 12_500; i++) {
            store.put("f/" + i, out -> {});
        }
        assertThat(store.list("f", "", 1000)).hasSize(1000);
        store.delete("f/11000");
        store.put("f/20000", out -> {});
        assertThat(store.list("f", "10999", 1000))
                .extracting(StoredObject::name)
                .hasSize(1000)
                .startsWith("11001")
                .endsWith("12000");
        assertThat(store.list("f", "12000", 1000))
                .extracting(StoredObject::name)
                .hasSize(500)
                .endsWith("20000");
    }
}
