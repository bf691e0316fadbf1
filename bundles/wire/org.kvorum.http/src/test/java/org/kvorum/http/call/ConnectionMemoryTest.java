// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.kvorum.api.env.MemoryBudget;

final class ConnectionMemoryTest {
    private static final int MIB = 1 << 20;

    private final MemoryBudget.Pool pool = new MemoryBudget.Pool(8 * MIB);
    private long nanos;
    private final ConnectionMemory memory = new ConnectionMemory(pool, new ServerErrors(""), () -> nanos);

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
        assertThat(greedy.useForResponses(500_000, false)).isTrue();
        assertThat(greedy.use(16_000)).isFalse();
        assertThat(greedy.useForFrame(0, 16_000)).isTrue();
        assertThat(greedy.useForFrame(16_000, 100_000)).isFalse();
    }

    @Test
    void streamsWaitForClientsThatReadButNotForStalledOnes() {
        var healthy = memory.account();
        assertThat(healthy.use(5 * MIB)).isTrue();
        assertThat(healthy.admits(Long.MAX_VALUE))
                .as("no response would free memory")
                .isTrue();

        var slow = withUnread(MIB);
        assertThat(memory.account(slow).admits(Long.MAX_VALUE)).isFalse();
        assertThat(healthy.admits(Long.MAX_VALUE))
                .as("a slow client does not keep the free memory")
                .isTrue();
        var stalled = Stream.generate(() -> withUnread(MIB / 6)).limit(8).toList();
        nanos += TimeUnit.SECONDS.toNanos(4);
        memory.account(slow).useForResponses(-1_000, true);
        assertThat(healthy.admits(Long.MAX_VALUE)).isFalse();
        assertThat(stalled).allMatch(ConnectionMemoryTest::isOpen);

        nanos += TimeUnit.SECONDS.toNanos(2);
        healthy.admits(Long.MAX_VALUE);
        assertThat(stalled).noneMatch(ConnectionMemoryTest::isOpen);
        assertThat(isOpen(slow)).isTrue();
        assertThat(healthy.admits(Long.MAX_VALUE)).isTrue();
    }

    @Test
    void oneSlowClientDoesNotStopTheStreamsOfOthers() {
        var slow = withUnread(7 * MIB);
        assertThat(memory.account(slow).admits(Long.MAX_VALUE)).isFalse();
        assertThat(memory.account().admits(Long.MAX_VALUE)).isTrue();
        assertThat(isOpen(slow)).isTrue();
    }

    @Test
    void smallMessagesPassWithinAnEighthOfTheMemory() {
        for (int bytes = 4_000; bytes < MIB; bytes += bytes / 2) {
            var stalled = new ArrayList<EmbeddedChannel>();
            while (memory.account().admits(bytes)) {
                stalled.add(withUnread(bytes));
            }
            assertThat(memory.account().admits(Math.max(2_000, bytes / 10)))
                    .as("beside %d bytes each", bytes)
                    .isTrue();
            assertThat((long) stalled.size() * bytes).isLessThan(8L * MIB * 2 / 3 + MIB);
            assertThat(stalled).noneMatch(each -> memory.account(each).admits(1));
            stalled.forEach(EmbeddedChannel::finishAndReleaseAll);
        }
    }

    @Test
    void idleConnectionsLeaveMemoryForAResponseWithoutCredentials() {
        while (pool.used() < 4 * MIB - 10_000) {
            memory.account(new EmbeddedChannel());
        }
        var scraper = memory.account(new EmbeddedChannel());
        assertThat(scraper.useForResponses(300_000, false)).isTrue();
        assertThat(scraper.useForResponses(300_000, false)).isFalse();
    }

    /** Less than the high water mark, so the channel reports nothing. */
    @Test
    void aShortBacklogOfTheChannelCountsUntilTheSocketTakesIt() {
        var connection = withUnread(0);
        var socket = new ChannelOutboundHandlerAdapter() {
            @Override
            public void flush(ChannelHandlerContext ctx) {}
        };
        connection.pipeline().addFirst(socket);
        var first = connection.pipeline().context(socket);
        long idle = pool.used();
        for (int i = 0; i < 200; i++) {
            var unused = connection.writeAndFlush(Unpooled.wrappedBuffer(new byte[10]));
        }
        assertThat(connection.isWritable()).isTrue();
        assertThat(pool.used() - idle).isGreaterThan(200L * ConnectionMemory.MESSAGE_BYTES);

        first.flush();
        connection.advanceTimeBy(1, TimeUnit.SECONDS);
        connection.runPendingTasks();
        assertThat(pool.used()).isLessThan(2 * idle);
        connection.finishAndReleaseAll();
    }

    @Test
    void theQueueOfTheEventLoopsHasACeiling() {
        var connection = withUnread(0);
        var account = memory.account(connection);
        int queued = 0;
        for (; account.canQueue(MIB) && queued < 100; queued++) {
            account.queue(MIB);
        }
        assertThat(queued).isEqualTo(10);
        assertThat(account.canQueue(100)).isTrue();
        connection.runPendingTasks();
        assertThat(account.canQueue(MIB)).isTrue();
    }

    @Test
    void responsesCountBeforeTheirEventLoopHasThem() {
        var connection = withUnread(0);
        memory.account(connection).queue(6 * MIB);
        assertThat(memory.account().admits(Long.MAX_VALUE)).isFalse();
        connection.runPendingTasks();
        assertThat(memory.account().admits(Long.MAX_VALUE)).isTrue();
    }

    @Test
    void manySmallStalledClientsDoNotBlockStreams() {
        var stalled = new ArrayList<EmbeddedChannel>();
        while (memory.account().admits(Long.MAX_VALUE)) {
            stalled.add(withUnread(3_000));
        }
        nanos += TimeUnit.SECONDS.toNanos(6);
        memory.account().admits(Long.MAX_VALUE);
        assertThat(stalled).noneMatch(ConnectionMemoryTest::isOpen);
        assertThat(memory.account().admits(Long.MAX_VALUE)).isTrue();
    }

    @Test
    void aResponseEvictsTheClientThatHasReadLeastRecently() {
        var slow = withUnread(3 * MIB);
        var stalled = withUnread(3 * MIB);
        var fast = withUnread(MIB);
        memory.account(slow).useForResponses(-1_000, true);

        assertThat(memory.account(stalled).useForResponses(2 * MIB, false)).isFalse();
        assertThat(memory.account(fast).useForResponses(7 * MIB, false)).isFalse();
        assertThat(isOpen(stalled)).isTrue();
        assertThat(memory.account(fast).useForResponses(2 * MIB, false)).isTrue();

        assertThat(isOpen(stalled)).isFalse();
        assertThat(isOpen(slow)).isTrue();
        assertThat(pool.used()).isLessThan(7L * MIB);
    }

    @Test
    void aRequestEvictsOnlyStalledClientsAndOnlyIfItNeedsTheirMemory() {
        var slow = withUnread(3 * MIB);
        var stalled = withUnread(3 * MIB);
        assertThat(memory.account().use(2 * MIB)).isFalse();

        nanos += TimeUnit.SECONDS.toNanos(6);
        memory.account(slow).useForResponses(-1_000, true);
        assertThat(memory.account().use(100_000)).isTrue();
        assertThat(isOpen(stalled)).isTrue();
        assertThat(memory.account().use(2 * MIB)).isTrue();

        assertThat(isOpen(stalled)).isFalse();
        assertThat(isOpen(slow)).isTrue();
    }

    @Test
    void aBurstOfUnreadResponsesKeepsNoSmallClientOut() {
        for (int bytes = MIB; bytes > 40_000; bytes /= 2) {
            for (int i = 0; i < 12; i++) {
                var reader = memory.account(new EmbeddedChannel());
                reader.trust();
                reader.useForResponses(bytes, false);

                var small = new EmbeddedChannel();
                assertThat(memory.account(small).use(1_000)).isTrue();
                assertThat(isOpen(small)).isTrue();
                small.finishAndReleaseAll();
            }
        }
        assertThat(pool.used()).isBetween(8L * MIB, 21L * MIB / 2);
    }

    private EmbeddedChannel withUnread(int bytes) {
        var connection = new EmbeddedChannel(new ChannelInboundHandlerAdapter());
        memory.account(connection).trust();
        assertThat(memory.account(connection).useForResponses(bytes, false)).isTrue();
        return connection;
    }

    private static boolean isOpen(EmbeddedChannel connection) {
        connection.runPendingTasks();
        return connection.isOpen();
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
