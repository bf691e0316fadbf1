// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.kvorum.api.env.MemoryBudget;

final class ConnectionMemoryTest {
    private static final int MIB = 1 << 20;

    private final MemoryBudget.Pool pool = new MemoryBudget.Pool(8 * MIB);
    private final ConnectionMemory memory = new ConnectionMemory(pool, new ServerErrors(""), () -> 0);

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
        assertThat(greedy.use(16_000)).isFalse();
        assertThat(greedy.useForFrame(0, 16_000)).isTrue();
        assertThat(greedy.useForFrame(16_000, 100_000)).isFalse();
    }

    @Test
    void responsesWithoutCredentialsHaveTheirOwnCeilingAndDelayNobody() {
        while (pool.used() < 4 * MIB - 10_000) {
            memory.account(new EmbeddedChannel());
        }
        var scraper = new EmbeddedChannel(new ChannelInboundHandlerAdapter());
        var output = memory.account(scraper).output();

        output.add(4 * MIB);
        output.socket(true, false);
        assertThat(isOpen(scraper)).isTrue();
        assertThat(memory.account().output().isPlentiful()).isTrue();

        output.add(1);
        output.socket(true, false);
        assertThat(isOpen(scraper)).isFalse();
    }

    @Test
    void aBurstOfLargeRequestsRefusesNoWatcher() {
        var writer = memory.account();
        for (int bytes = MIB; bytes > 0; ) {
            bytes /= writer.use(bytes) ? 1 : 2;
        }
        var watchers = 0;
        while (memory.account().claim().hold(320)) {
            watchers++;
        }

        assertThat(watchers).isGreaterThan(1_000);
        assertThat(memory.account().use(10_000)).as("a small request").isTrue();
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
        for (int i = 0; i < 200; i++) {
            var unused = connection.writeAndFlush(Unpooled.wrappedBuffer(new byte[10]));
        }
        assertThat(connection.isWritable()).isTrue();
        assertThat(memory.responseBytes()).isGreaterThan(200L * ConnectionMemory.MESSAGE_BYTES);

        first.flush();
        assertThat(memory.responseBytes()).isZero();

        var _ = connection.writeAndFlush(Unpooled.wrappedBuffer(new byte[33_000]));
        assertThat(memory.responseBytes()).as("as Netty rounds it").isBetween(65_536L, 66_000L);
        connection.finishAndReleaseAll();
    }

    @Test
    void responsesCountBeforeTheirEventLoopHasThem() {
        var connection = withUnread(0);
        memory.account(connection).output().handOver(6 * MIB);
        assertThat(memory.account().output().hasRoom(60_000, false)).isFalse();

        connection.runPendingTasks();
        assertThat(memory.account().output().hasRoom(60_000, false)).isTrue();
    }

    @Test
    void unreadResponsesRefuseNoConnectionRequestOrWatcher() {
        var slow = Stream.generate(() -> withUnread(MIB)).limit(10).toList();

        var next = memory.account(withUnread(0));

        assertThat(next.use(5 * MIB)).isTrue();
        assertThat(next.claim().hold(MIB)).isTrue();
        assertThat(slow).allMatch(ConnectionMemoryTest::isOpen);
    }

    private EmbeddedChannel withUnread(int bytes) {
        var connection = new EmbeddedChannel(new ChannelInboundHandlerAdapter());
        memory.account(connection).trust();
        memory.account(connection).output().add(bytes);
        memory.account(connection).output().socket(bytes > 0, false);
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
