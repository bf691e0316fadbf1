// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.kvorum.api.env.MemoryBudget;
import org.kvorum.bytes.Bytes;
import org.kvorum.http.call.ConnectionMemory;
import org.kvorum.http.call.ServerErrors;

final class HttpConnectionTest {
    private final ConnectionMemory memory =
            new ConnectionMemory(new MemoryBudget.Pool(1 << 20), new ServerErrors(""), () -> 0);
    private final EmbeddedChannel channel =
            new EmbeddedChannel(new HttpConnection(exchange -> HttpBody.IGNORED, memory.account()));

    @Test
    void stopsReadingWhileTheClientDoesNotReadTheAnswers() {
        var waiting = channel.unsafe().outboundBuffer();

        waiting.setUserDefinedWritability(1, false);
        channel.runPendingTasks();
        assertThat(channel.config().isAutoRead()).isFalse();

        waiting.setUserDefinedWritability(1, true);
        channel.runPendingTasks();
        assertThat(channel.config().isAutoRead()).isTrue();
    }

    @Test
    void closesAConnectionWhoseUnreadResponseExceedsTheBudget() {
        for (boolean reads : List.of(true, false)) {
            var client = new EmbeddedChannel();
            var account = memory.account(client);
            // In place of the socket.
            client.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
                @Override
                public void flush(ChannelHandlerContext ctx) {
                    if (reads) {
                        ctx.flush();
                    }
                }
            });
            var exchanges = new ArrayList<HttpExchange>();
            client.pipeline()
                    .addLast(new HttpConnection(
                            exchange -> {
                                exchanges.add(exchange);
                                return HttpBody.IGNORED;
                            },
                            account));
            client.writeInbound(
                    new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/"),
                    LastHttpContent.EMPTY_LAST_CONTENT);
            exchanges.get(0).begin(200, "text/plain");
            for (int i = 0; i < 40 && client.isOpen(); i++) {
                exchanges.get(0).part(Bytes.wrap(new byte[64 << 10]));
                client.runPendingTasks();
            }
            assertThat(client.isOpen()).isEqualTo(reads);
        }
    }

    @Test
    void refusesABodyThatWouldFillTheHeap() {
        var refusals = new ArrayList<String>();
        for (int i = 0; i < 20; i++) {
            var uploading = new EmbeddedChannel(new HttpConnection(
                    exchange -> new WholeBody(1 << 20, body -> refusals.add("none"), refusals::add), memory.account()));
            uploading.writeInbound(new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.POST, "/"));
            uploading.writeInbound(new DefaultHttpContent(Unpooled.wrappedBuffer(new byte[100_000])));
            if (i == 19) {
                uploading.writeInbound(LastHttpContent.EMPTY_LAST_CONTENT);
            }
        }

        assertThat(refusals).containsExactly(new ServerErrors("").noMemory().text());
    }
}
