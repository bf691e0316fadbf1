// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.kvorum.api.auth.ClientCall;
import org.kvorum.api.env.MemoryBudget;
import org.kvorum.http.call.ConnectionMemory;
import org.kvorum.http.call.ServerErrors;

/** One call, while another client holds the whole pool for output. */
final class ReservationsTest {
    private static final int FULL = 1 << 20;

    private final ConnectionMemory memory =
            new ConnectionMemory(new MemoryBudget.Pool(2 * FULL), new ServerErrors(""), () -> 0);
    private final EmbeddedChannel connection = new EmbeddedChannel();
    private final ClientCall call = new ClientCall("test/Call", false, "", () -> "");
    private final Reservations reservations = new Reservations(memory.account(connection), call, 1);
    private final Runnable otherClientReads = memory.account().output().take(FULL);
    private final List<String> events = new ArrayList<>();

    @BeforeEach
    void trust() {
        connection.freezeTime();
        memory.account(connection).trust();
    }

    @Test
    void onlyALargeReadHoldsItsLimitWhileItWaits() {
        call.receipt(new ClientCall.Receipt() {
            @Override
            public String owner() {
                return "";
            }

            @Override
            public void responded(long bytes) {}

            @Override
            public void release() {
                events.add("release");
            }
        });

        reservations.reserve(100, 0).join().run();
        assertThat(reservations.reserve(60_000, 100_000)).isNotDone();
        assertThat(events).isEmpty();

        assertThat(reservations.reserve(60_000, 0)).isNotDone();
        assertThat(events).containsExactly("release");
    }

    @Test
    void aCanceledCallStopsWaitingAndKeepsNothing() {
        var reserved = reservations.reserve(60_000, 100_000);
        assertThat(memory.responseBytes()).isEqualTo(FULL + 100_000);

        call.cancel();
        reservations.cancel();

        assertThat(reserved).isCompletedExceptionally();
        assertThat(reservations.reserve(60_000, 100_000)).isCompletedExceptionally();
        otherClientReads.run();
        assertThat(memory.responseBytes()).isZero();
    }

    @Test
    void anEstimateThatIsTooHighRefusesNoResult() {
        otherClientReads.run();
        var _ = memory.account().results().take(FULL / 2);

        assertThat(reservations.reserve(60_000, 100L * FULL)).isCompleted();

        assertThat(memory.account(connection).results().isOverrun()).isFalse();
    }

    @Test
    void oneConnectionLeavesMemoryForTheResultsOfOthers() {
        otherClientReads.run();
        var unread = memory.account(connection).output().take(FULL / 4);
        var burst = Stream.generate(() -> reservations.reserve(60_000, FULL / 5))
                .limit(20)
                .toList();

        assertThat(memory.account().results().reserve(FULL / 5, false)).isCompleted();

        unread.run();
        connection.runPendingTasks();
        assertThat(memory.account(connection).results().reserve(0, false))
                .as("a short response")
                .isCompleted();
        for (var reserved : burst) {
            connection.runPendingTasks();
            assertThat(reserved).isCompleted();
            reserved.join().run();
        }
    }

    @Test
    void aStreamKeepsItsTurnUntilItSendsTheMessage() {
        awaitTurn();
        var _ = memory.account().output().take(FULL);

        reservations.sent(30);
        assertThat(reservations.reserve(60_000, 0)).as("its read").isCompleted();
        assertThat(reservations.hasRoom(60_000, this::ready)).isTrue();

        reservations.sent(60_000);
        assertThat(memory.responseBytes()).isEqualTo(FULL);
        assertThat(reservations.hasRoom(60_000, this::ready)).isFalse();
    }

    @Test
    void aTurnThatIsNotUsedEnds() {
        awaitTurn();

        connection.advanceTimeBy(1, TimeUnit.SECONDS);
        connection.runPendingTasks();

        assertThat(memory.responseBytes()).isZero();
    }

    private void ready() {
        events.add("ready");
    }

    private void awaitTurn() {
        assertThat(reservations.hasRoom(Long.MAX_VALUE, this::ready)).isFalse();
        assertThat(reservations.hasRoom(60_000, this::ready)).isFalse();
        assertThat(reservations.hasRoom(60_000, this::ready)).isFalse();
        otherClientReads.run();
        connection.runPendingTasks();
        assertThat(events).containsExactly("ready");
        assertThat(memory.responseBytes()).isEqualTo(60_000);
    }
}
