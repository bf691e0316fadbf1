// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.IOException;
import java.nio.channels.NotYetConnectedException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.kvorum.api.env.MemoryBudget;

final class PeerConnectionTest {
    private final List<Throwable> faults = new ArrayList<>();
    private final EmbeddedChannel channel = new EmbeddedChannel(new PeerConnection(
            exchange -> {
                throw new AssertionError("no request arrives");
            },
            new MemoryBudget.Pool(0),
            faults::add));

    @Test
    void refusesBodiesThatWouldFillTheHeap() {
        var memory = new MemoryBudget.Pool(1 << 20);
        var uploads = new ArrayList<EmbeddedChannel>();
        for (int i = 0; i < 20; i++) {
            var upload = new EmbeddedChannel(new PeerConnection(
                    exchange -> new GatheredBody(1 << 20, body -> {}, () -> {}), memory, faults::add));
            upload.writeInbound(new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.POST, "/raft"));
            upload.writeInbound(new DefaultHttpContent(Unpooled.wrappedBuffer(new byte[100_000])));
            uploads.add(upload);
        }

        assertThat(memory.used()).isEqualTo(700_000);
        assertThat(uploads.get(19).<HttpResponse>readOutbound().status().code()).isEqualTo(503);
        uploads.get(0).writeInbound(LastHttpContent.EMPTY_LAST_CONTENT);
        uploads.forEach(EmbeddedChannel::finishAndReleaseAll);
        assertThat(memory.used()).isZero();
    }

    /** A fault ends the member. */
    @Test
    void aLostConnectionIsNoFault() {
        for (var lost : List.of(new IOException("reset by peer"), new NotYetConnectedException())) {
            channel.pipeline().fireExceptionCaught(lost);
        }

        assertThat(faults).isEmpty();
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void aFaultIsReported() {
        var fault = new IllegalStateException("impossible");
        channel.pipeline().fireExceptionCaught(fault);

        assertThat(faults).containsExactly(fault);
    }
}
