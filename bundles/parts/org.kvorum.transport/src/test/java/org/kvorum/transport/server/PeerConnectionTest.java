// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.IOException;
import java.nio.channels.NotYetConnectedException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.kvorum.api.env.MemoryBudget;
import org.kvorum.http.web.HttpBody;
import org.kvorum.http.web.HttpExchange;
import org.kvorum.http.web.HttpRouter;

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
                    exchange -> HttpBody.whole(1 << 20, body -> {}, reason -> {}), memory, faults::add));
            upload.writeInbound(post(1 << 20));
            upload.writeInbound(new DefaultHttpContent(Unpooled.wrappedBuffer(new byte[100_000])));
            uploads.add(upload);
        }

        assertThat(memory.used()).isEqualTo(700_000);
        assertThat(uploads.get(19).<HttpResponse>readOutbound().status().code()).isEqualTo(503);
        uploads.get(0).writeInbound(LastHttpContent.EMPTY_LAST_CONTENT);
        uploads.forEach(EmbeddedChannel::finishAndReleaseAll);
        assertThat(memory.used()).isZero();
    }

    private static HttpRequest post(int length) {
        var request = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.POST, "/raft");
        HttpUtil.setContentLength(request, length);
        return request;
    }

    /** Returns a connection whose memory is used up. */
    private EmbeddedChannel serving(Consumer<HttpExchange> handler) {
        HttpRouter router = exchange -> {
            handler.accept(exchange);
            return HttpBody.IGNORED;
        };
        return new EmbeddedChannel(
                new HttpResponseEncoder(), new PeerConnection(router, new MemoryBudget.Pool(0), faults::add));
    }

    private static String sent(EmbeddedChannel connection) {
        var text = new StringBuilder();
        for (ByteBuf part; (part = connection.readOutbound()) != null; part.release()) {
            text.append(part.toString(StandardCharsets.US_ASCII));
        }
        return text.toString();
    }

    @Test
    void servesRequestsWithoutABodyWhenTheMemoryIsUsedUp() {
        var connection = serving(exchange -> exchange.empty(204));
        for (int i = 0; i < 2; i++) {
            connection.writeInbound(post(0), LastHttpContent.EMPTY_LAST_CONTENT);
            assertThat(sent(connection)).isEqualTo("HTTP/1.1 204 No Content\r\n\r\n");
        }
        assertThat(connection.isOpen()).isTrue();
    }

    @Test
    void closesAtAPipelinedRequest() {
        var connection = serving(exchange -> {});
        connection.writeInbound(post(0), LastHttpContent.EMPTY_LAST_CONTENT, post(0));

        assertThat(connection.isOpen()).isFalse();
    }

    @Test
    void lingersAfterAnEarlyResponse() {
        var connection = serving(exchange -> exchange.empty(412));
        connection.freezeTime();
        connection.writeInbound(post(1));
        assertThat(sent(connection)).contains("412", "connection: close");
        assertThat(connection.isOpen()).isTrue();

        connection.advanceTimeBy(5, TimeUnit.SECONDS);
        connection.runScheduledPendingTasks();
        assertThat(connection.isOpen()).isFalse();
    }

    @Test
    void aStreamWritesItsOwnChunksAndIsReadWhileItHasNoSpace() {
        var connection = serving(HttpExchange::takeOver);
        connection.writeInbound(post(0), LastHttpContent.EMPTY_LAST_CONTENT);
        connection.writeOutbound(Unpooled.copiedBuffer("chunk", StandardCharsets.US_ASCII));
        assertThat(sent(connection)).isEqualTo("HTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\n\r\nchunk");

        connection.unsafe().outboundBuffer().setUserDefinedWritability(1, false);
        connection.runPendingTasks();
        assertThat(connection.config().isAutoRead()).isTrue();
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
