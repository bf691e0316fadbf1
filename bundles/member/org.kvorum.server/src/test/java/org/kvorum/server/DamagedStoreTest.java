// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.kvorum.server.LocalCluster.get;
import static org.kvorum.server.LocalCluster.put;

import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.api.storage.DamagedStoreException;

/** Damage that appears in the database of a running member. */
class DamagedStoreTest {
    @TempDir
    private Path directory;

    @Test
    void damageThatOnlyABackupMeetsReachesTheMember() throws Exception {
        try (var cluster =
                new LocalCluster(directory).with("storage-engine", "bbolt").found("a")) {
            for (int i = 0; i < 50; i++) {
                put(cluster.member("a"), "key" + i, "value-" + i + "-" + "x".repeat(1000));
            }
            cluster.stop("a");
            var member = cluster.restart("a");
            var database = directory.resolve("a/member/snap/db");
            var content = Files.readString(database, StandardCharsets.ISO_8859_1);
            try (var file = FileChannel.open(database, StandardOpenOption.WRITE)) {
                for (int at = content.indexOf("value-25-"); at >= 0; at = content.indexOf("value-25-", at + 1)) {
                    file.write(ByteBuffer.allocate(4096), at - at % 4096);
                }
            }

            assertThatThrownBy(() -> get(member.snapshot())).hasCauseInstanceOf(DamagedStoreException.class);
            assertThat(cluster.node("a").ended().get()).isInstanceOf(DamagedStoreException.class);
        }
    }
}
