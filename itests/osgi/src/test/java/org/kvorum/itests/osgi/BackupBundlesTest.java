// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.osgi.brought.guide.PlainTarget;
import org.kvorum.itests.support.Await;
import org.osgi.framework.Bundle;

/** The bundles of a backup come and go. */
@Tag("full")
class BackupBundlesTest {
    @TempDir
    private Path directory;

    @Test
    void aMemberWaitsForItsBackupAndOutlivesItsTarget() throws Exception {
        var seat = Seat.free(directory, "m").with("backup-to", "plain://" + directory.resolve("backup"));
        try (var framework = KvorumFramework.start(seat)) {
            var bundles = new ArrayList<Bundle>();
            for (var jar : Distribution.backup()) {
                bundles.add(framework.install(jar));
            }
            for (var bundle : bundles) {
                bundle.start();
            }
            assertThat(seat.dataDir().resolve("member")).doesNotExist();

            var plugin = framework.install(TestBundles.makeOf(directory, "test.target", PlainTarget.class));
            plugin.start();
            framework.awaitReady();
            try (var client = EtcdClient.of(framework)) {
                await(() -> !objects(".db.zst").isEmpty());
                awaitChunk(client.put("k", "1"));

                plugin.stop();
                long revision = client.put("k", "2");
                var http = new JsonClient(seat.clientUrl());
                await(() -> http.get("/metrics").matches("(?s).*\nkvorum_backup_problems [1-9].*"));
                plugin.update();
                framework.refresh(plugin);
                plugin.start();
                awaitChunk(revision);
            }

            var backup = framework.bundle("org.kvorum.backup");
            backup.stop();
            assertThat(framework.isReady()).isFalse();
            backup.start();
            framework.awaitReady();
            try (var client = EtcdClient.of(framework)) {
                awaitChunk(client.put("k", "3"));
            }
            assertThat(directory.resolve("backup/timelines").toFile().list())
                    .filteredOn(name -> name.endsWith(".txt"))
                    .hasSize(1);
            assertThat(framework.exit()).isNotDone();
        }
    }

    /** The name of a chunk has its last revision. */
    private void awaitChunk(long revision) throws Exception {
        await(() -> objects(".log.zst").stream().anyMatch(name -> revision == Long.parseLong(name.split("_", -1)[2])));
    }

    private List<String> objects(String ending) throws IOException {
        try (var files = Files.walk(directory.resolve("backup"))) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(ending))
                    .toList();
        } catch (NoSuchFileException | UncheckedIOException changing) {
            return List.of();
        }
    }

    private static void await(Callable<Boolean> condition) throws Exception {
        Await.every(50).until(condition);
    }
}
