// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LargeMessageSenderTest {
    @Test
    void anOwnerWithManyMessagesDelaysAnotherByOnePiece() {
        var threads = new ArrayList<Runnable>();
        var order = new StringBuilder();
        try (var sender = new LargeMessageSender(0, threads::add)) {
            for (var owner : List.of("a", "a", "a", "a", "b")) {
                sender.execute(owner, () -> order.append(owner));
            }
            threads.forEach(Runnable::run);
        }
        assertThat(order).hasToString("abaaa");
    }

    @Test
    void closingInterruptsNoJobAndDropsNone() {
        var running = new CompletableFuture<Boolean>();
        var closed = new CompletableFuture<Boolean>();
        var interrupted = new CompletableFuture<Boolean>();
        var late = new CompletableFuture<Boolean>();
        var sender = new LargeMessageSender(0);
        sender.execute("owner", () -> {
            running.complete(true);
            closed.join();
            interrupted.complete(Thread.interrupted());
        });
        running.join();
        sender.close();
        closed.complete(true);
        sender.execute("owner", () -> late.complete(true));

        assertThat(interrupted.join()).isFalse();
        assertThat(late.join()).isTrue();
    }
}
