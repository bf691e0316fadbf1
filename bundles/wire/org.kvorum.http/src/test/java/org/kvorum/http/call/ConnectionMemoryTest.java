// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.api.env.MemoryBudget;

final class ConnectionMemoryTest {
    private static final int MIB = 1 << 20;

    private final MemoryBudget.Pool pool = new MemoryBudget.Pool(8 * MIB);
    private final ConnectionMemory memory = new ConnectionMemory(pool, new ServerErrors(""));

    @Test
    void unauthenticatedClientsLeaveMemoryForKnownClients() {
        var connections = new ArrayList<EmbeddedChannel>();
        for (int i = 0; i < 2_000; i++) {
            var connection = new EmbeddedChannel();
            var part = memory.account(connection);
            for (int bytes = MIB; bytes > 0; bytes /= 2) {
                part.use(bytes);
                part.claim().hold(bytes);
            }
            connections.add(connection);
            connections.forEach(EmbeddedChannel::runPendingTasks);
            connections.removeIf(each -> !each.isOpen());
        }
        assertThat(pool.used()).isLessThanOrEqualTo(5L * MIB);
        assertThat(connections).hasSizeBetween(10, 1_000);

        var connection = new EmbeddedChannel();
        var part = memory.account(connection);
        assertThat(part.use(2_000)).as("a login").isTrue();
        assertThat(part.use(2 * MIB)).isFalse();
        part.trust();
        assertThat(part.use(2 * MIB)).isTrue();
        assertThat(connection.isOpen()).isTrue();
    }

    @Test
    void smallRequestsAreServedWhenLargeOnesAreRefused() {
        var greedy = memory.account();
        while (greedy.use(1_000)) {
            assertThat(pool.used()).isLessThanOrEqualTo(7L * MIB);
        }

        assertThat(memory.account().use(10_000)).isTrue();
        assertThat(greedy.useForResponses(500_000)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"1000000, 100", "3000000, 11", "6000000, 3"})
    void aClientThatDoesNotReadIsDisconnectedIfOthersNeedTheMemory(int unreadBytes, int expectedSeconds) {
        var stalled = new EmbeddedChannel();
        var slow = new EmbeddedChannel();
        var idle = new EmbeddedChannel();
        var connections = List.of(stalled, slow, idle);
        connections.forEach(EmbeddedChannel::freezeTime);
        connections.forEach(connection -> memory.account(connection).trust());
        assertThat(memory.account(stalled).useForResponses(unreadBytes)).isTrue();
        assertThat(memory.account(slow).useForResponses(2 * MIB)).isTrue();

        int seconds = 0;
        for (; stalled.isOpen() && seconds < 100; seconds++) {
            memory.account(slow).useForResponses(-1_000);
            for (var connection : List.of(slow, idle, stalled)) {
                connection.advanceTimeBy(1, TimeUnit.SECONDS);
                connection.runPendingTasks();
            }
        }

        assertThat(seconds).isEqualTo(expectedSeconds);
        assertThat(List.of(slow, idle)).allMatch(EmbeddedChannel::isOpen);
        assertThat(pool.used()).isLessThan(4L * MIB);
    }

    @Test
    void anUnauthenticatedClientThatLeavesItsCallsGetsNoMoreUntilTheyHaveEnded() {
        var part = memory.account(new EmbeddedChannel());
        var claims = new ArrayList<ConnectionMemory.Claim>();
        while (claims.size() < 10_000 && part.use(1_000)) {
            part.use(-1_000);
            claims.add(part.claim());
            claims.get(claims.size() - 1).abandon(1_000);
        }
        assertThat(pool.used()).isBetween(2L * MIB, 2L * MIB + 1_000);

        claims.forEach(ConnectionMemory.Claim::close);
        assertThat(part.use(1_000)).isTrue();
    }

    @Test
    void aClaimOutlastsItsConnection() {
        var connection = new EmbeddedChannel();
        var part = memory.account(connection);
        var claim = part.claim();
        part.use(100_000);
        claim.abandon(100_000);
        connection.finishAndReleaseAll();
        part.use(-100_000);
        assertThat(pool.used()).isEqualTo(100_000);

        claim.close();
        claim.hold(-5);
        assertThat(pool.used()).isZero();
    }
}
