// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.api.env.FailPoint;
import org.kvorum.api.env.FailPoints;
import org.kvorum.env.system.SystemEnvironment;

class ReceivedSnapshotFileTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    @Test
    void transferFailsUntilTheDirectoryIsSynced() {
        var target = directory.resolve("0000000000000007.snap.db");
        var renamed = new ArrayList<Boolean>();
        FailPoints failing = point -> {
            if (point == FailPoint.SNAP_DB_RENAME_BEFORE_DIR_SYNC) {
                renamed.add(Files.exists(target));
            }
            return point == FailPoint.SNAP_DB_DIR_SYNC_ERROR ? "cannot sync" : null;
        };

        assertThat(receive(failing)).isEqualTo("cannot sync");
        assertThat(receive(failing))
                .as("the file exists, but its name is not durable")
                .isEqualTo("cannot sync");
        assertThat(receive(FailPoints.NONE)).isNull();

        assertThat(renamed).containsExactly(true);
        assertThat(target).hasSize(10);
    }

    @Test
    void aDatabaseThatWouldFillTheDiskIsRefusedEarly() {
        var size = OptionalLong.of(Long.MAX_VALUE / 2);
        var file = new ReceivedSnapshotFile(
                new SystemEnvironment().disk(), directory, 7, size, new SplittableRandom(1), FailPoints.NONE);

        assertThat(file.write(ByteBuffer.allocate(16 << 20))).isFalse();

        assertThat(file.commit(whole -> {})).contains("no space left for the database");
        assertThat(directory).isEmptyDirectory();
    }

    private @Nullable String receive(FailPoints failPoints) {
        var file = new ReceivedSnapshotFile(
                new SystemEnvironment().disk(),
                directory,
                7,
                OptionalLong.empty(),
                new SplittableRandom(1),
                failPoints);
        file.write(ByteBuffer.allocate(10));
        return file.commit(whole -> {});
    }
}
