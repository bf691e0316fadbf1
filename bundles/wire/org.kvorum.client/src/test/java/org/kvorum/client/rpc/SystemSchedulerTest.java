// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Phaser;
import org.junit.jupiter.api.Test;

final class SystemSchedulerTest {
    @Test
    void blockedTasksDelayNoOtherAndAllThreadsEndAfterClose() throws InterruptedException {
        for (int round = 0; round < 200; round++) {
            var scheduler = new SystemScheduler(null);
            var threads = new ConcurrentLinkedQueue<Thread>();
            for (int batch = 0; batch < 2; batch++) {
                var running = new Phaser(7);
                for (int task = 0; task < 6; task++) {
                    scheduler.execute(() -> {
                        threads.add(Thread.currentThread());
                        running.arriveAndAwaitAdvance();
                    });
                }
                running.awaitAdvanceInterruptibly(running.arrive());
            }
            scheduler.close();
            for (var thread : threads) {
                thread.join(60_000);
                assertThat(thread.isAlive()).isFalse();
            }
        }
    }
}
