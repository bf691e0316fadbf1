// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.itests.support.Await.await;

import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.kvorum.bench.FakeEtcd;
import org.kvorum.bench.h2.Method;

class TrickleTest {

    @Test
    void putsGoOnWhileSomeFailAndTheirAnswersAreTimed() throws Exception {
        AtomicBoolean refusing = new AtomicBoolean();
        try (FakeEtcd server = new FakeEtcd()
                .unary(Method.PUT.path(), request -> {
                    if (refusing.get()) {
                        throw Status.UNAVAILABLE.withDescription("no leader").asRuntimeException();
                    }
                    return new byte[] {10, 0};
                })
                .start()) {
            try (Trickle trickle = Trickle.start(
                    server.address(),
                    Duration.ofMillis(2),
                    Duration.ofMillis(200),
                    new Keys("t/", 10),
                    new Values(8, 1))) {
                await(() -> count(trickle, true) > 10);
                long failed = count(trickle, false);
                refusing.set(true);
                await(() -> count(trickle, false) > failed + 10);
                refusing.set(false);
                long before = count(trickle, true);
                await(() -> count(trickle, true) > before + 5);
            }
        }
    }

    @Test
    void aPutThatIsNotAnsweredIsCancelled() throws Exception {
        try (FakeEtcd server =
                new FakeEtcd().streaming(Method.PUT.path(), FakeEtcd::silence).start()) {
            try (Trickle trickle = Trickle.start(
                    server.address(),
                    Duration.ofMillis(2),
                    Duration.ofMillis(20),
                    new Keys("t/", 10),
                    new Values(8, 1))) {
                // Until it has a connection, puts fail at once.
                await(() -> trickle.awaitSentBefore(Ticks.nanos()).stream()
                                .filter(put -> put.ended() > put.sent())
                                .count()
                        > 5);

                assertThat(trickle.awaitSentBefore(Ticks.nanos()))
                        .hasSizeGreaterThan(5)
                        .noneMatch(Trickle.Outcome::ok);
            }
        }
    }

    @Test
    void theLongestGapMayBeginBeforeAndEndAtNow() {
        List<Long> successes = List.of(1L, 4L, 10L, 11L, 20L);
        assertThat(Trickle.longestGapNanos(successes, 5, 21)).isEqualTo(9);
        assertThat(Trickle.longestGapNanos(successes, 5, 40)).isEqualTo(20);
        assertThat(Trickle.longestGapNanos(List.of(1L, 4L, 30L), 5, 31)).isEqualTo(26);
        assertThat(Trickle.longestGapNanos(List.of(), 5, 31)).isEqualTo(26);
    }

    private static long count(Trickle trickle, boolean ok) {
        return trickle.awaitSentBefore(Ticks.nanos()).stream()
                .filter(put -> put.ok() == ok)
                .count();
    }
}
