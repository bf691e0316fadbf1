// SPDX-License-Identifier: Apache-2.0
package org.kvorum.launcher.framework;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.support.trust.TrustedPaths;

class CacheSlotTest {
    private static final String HOME = "/opt/kvorum";

    @Test
    void aReleasedSlotIsReusedWithItsContent(@TempDir Path cache) throws IOException {
        Path storage;
        try (var slot = CacheSlot.acquire(cache)) {
            assertThat(slot.complete(HOME)).isFalse();
            slot.markComplete(HOME);
            storage = slot.storage();
        }
        try (var again = CacheSlot.acquire(cache)) {
            assertThat(again.storage()).isEqualTo(storage);
            assertThat(again.complete(HOME)).isTrue();
            assertThat(again.complete("/opt/moved")).isFalse();
            again.invalidate();
        }
        try (var fresh = CacheSlot.acquire(cache)) {
            assertThat(fresh.complete(HOME)).isFalse();
        }
    }

    @Test
    void anUnusableCacheIsReplacedByATemporaryDirectory(@TempDir Path directory) throws IOException {
        var file = Files.writeString(directory.resolve("file"), "in the way");
        Path storage;
        try (var slot = CacheSlot.acquireOrCreate(file, file, new TrustedPaths(directory))) {
            storage = Files.createDirectory(slot.storage());
            assertThat(storage.startsWith(directory)).isFalse();
        }
        assertThat(storage.resolve("../..").normalize())
                .as("unusable for others")
                .doesNotExist();
    }
}
