// SPDX-License-Identifier: Apache-2.0
package org.kvorum.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StartupWaitTest {
    @TempDir
    private Path process;

    /** Succeeds at the tenth poll. */
    private static final class SlowConnection extends CompletableFuture<String> {
        private int polls;

        @Override
        public String get(long timeout, TimeUnit unit) throws TimeoutException {
            if (++polls < 10) {
                throw new TimeoutException();
            }
            return "connected";
        }
    }

    @ParameterizedTest
    @CsvSource({"R, 30, 10", "D, 30, 10", "S, 30, 2", "R, 900, 2"})
    void waitsOnlyWhileTheStartingProcessIsBusy(String state, int ticks, int polls) throws IOException {
        stat(process, "S", ticks);
        stat(process.resolve("task/1"), "R", 0);
        stat(process.resolve("task/2"), state, 0);
        Files.createDirectory(process.resolve("task/3"));
        var wait = new StartupWait(process);
        var first = new SlowConnection();
        var second = new SlowConnection();

        wait.accept(first);
        wait.accept(second);

        assertThat(first.polls).isEqualTo(polls);
        assertThat(second.polls).isZero();
    }

    @Test
    void aProcessWithoutStatusFilesCountsAsIdle() {
        var connection = new SlowConnection();

        new StartupWait(process).accept(connection);

        assertThat(connection.polls).isEqualTo(2);
    }

    private static void stat(Path directory, String state, int ticks) throws IOException {
        Files.writeString(
                Files.createDirectories(directory).resolve("stat"),
                "7 (a) name) " + state + " 1 7 7 0 -1 0 0 0 0 0 " + ticks + " 5 0 0\n");
    }
}
