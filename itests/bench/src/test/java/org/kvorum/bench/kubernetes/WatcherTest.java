// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.kvorum.bench.load.Wire;

class WatcherTest {

    private static final byte[] KEY = {'k'};
    private static final byte[] VALUE = {'v'};

    private final Run run =
            new Run(new EmbeddedChannel().eventLoop(), new Timing(Duration.ofHours(1), Duration.ofHours(1)));
    private final Watcher watcher = new Watcher(run, Resource.PODS);

    private void receive(long headerRevision, long... eventRevisions) {
        ByteBuf response = Unpooled.buffer();
        Wire.bytes(response, 1, new byte[] {3 << 3, (byte) headerRevision});
        for (long revision : eventRevisions) {
            ByteBuf pair = Unpooled.buffer();
            Wire.bytes(pair, 1, KEY);
            Wire.number(pair, 3, revision);
            Wire.bytes(pair, 5, VALUE);
            Wire.head(response, 11, Wire.fieldBytes(pair.readableBytes()));
            Wire.bytes(response, 2, ByteBufUtil.getBytes(pair));
        }
        watcher.onMessage(response, 0, response.readableBytes());
    }

    @Test
    void onlyEventsAndProgressAdvanceTheWatch() {
        CompletableFuture<Void> reached = watcher.reach(9);
        receive(9, 4, 5);
        assertThat(reached).isNotDone();
        receive(9);
        assertThat(reached).isCompleted();
        assertThat(run.failure).isNotDone();
    }

    @Test
    void aRepeatedEventFailsTheRun() {
        receive(5, 5, 5);
        assertThatThrownBy(run.failure::join).hasMessageContaining("revision 5 came after 5");
    }

    @Test
    void anEventBehindTheProgressFailsTheRun() {
        receive(9);
        receive(9, 8);
        assertThatThrownBy(run.failure::join).hasMessageContaining("revision 8 came after 9");
    }

    @Test
    void anEventWithoutItsPreviousPairFailsTheRun() {
        run.ledger.answered(5, Ledger.digest(ByteBuffer.wrap(KEY), ByteBuffer.wrap(VALUE), 0), 0, 0);
        run.ledger.answered(6, Ledger.digest(ByteBuffer.wrap(KEY), ByteBuffer.wrap(VALUE), 5), 0, 0);
        receive(6, 5, 6);
        assertThatThrownBy(run.failure::join).hasMessageContaining("revision 6 differs");
    }
}
