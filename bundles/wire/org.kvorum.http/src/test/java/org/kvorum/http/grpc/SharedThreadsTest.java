// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SharedThreadsTest {
    @Test
    void closingInterruptsNoTask() {
        var running = new CompletableFuture<Boolean>();
        var closed = new CompletableFuture<Boolean>();
        var interrupted = new CompletableFuture<Boolean>();
        try (var threads = new SharedThreads("test", 2, 1, 1, null)) {
            threads.execute("owner", 0, () -> {
                running.complete(true);
                closed.join();
                interrupted.complete(Thread.interrupted());
            });
            running.join();
        }
        closed.complete(true);
        assertThat(interrupted.join()).isFalse();
    }
}
