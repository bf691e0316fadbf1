// SPDX-License-Identifier: Apache-2.0
package org.kvorum.env.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.api.env.Origin;

class DescriptorsTest {
    private long free;
    private final Descriptors descriptors = new Descriptors(() -> 0, () -> free);

    @Test
    void clientsCannotUseTheReservedDescriptors() {
        free = 150;
        assertThat(descriptors.admit(Origin.CLIENT)).isTrue();
        free = 149;
        assertThat(descriptors.admit(Origin.CLIENT)).isFalse();
        assertThat(descriptors.admit(Origin.OPERATION)).isTrue();
        free = 99;
        assertThat(descriptors.admit(Origin.OPERATION)).isFalse();
        free = 150;
        assertThat(descriptors.admit(Origin.CLIENT)).isTrue();
    }

    @Test
    void stopsManyConnectionsAlthoughNotEachOneQueriesTheKernel() {
        free = 20_000;
        while (descriptors.admit(Origin.CLIENT)) {
            free--;
        }
        assertThat(free).isEqualTo(149);
    }

    @Test
    void readsTheNumberOfOpenFilesFromTheKernel(@TempDir Path directory) throws IOException {
        long before = Descriptors.free();
        if (before == Long.MAX_VALUE) {
            return;
        }
        var files = new FileChannel[50];
        for (int i = 0; i < files.length; i++) {
            files[i] = FileChannel.open(directory, java.nio.file.StandardOpenOption.READ);
        }
        // Other threads of the tests may open and close files, too.
        assertThat(Descriptors.free()).isBetween(before - 60, before - 40);
        for (var file : files) {
            file.close();
        }
    }
}
