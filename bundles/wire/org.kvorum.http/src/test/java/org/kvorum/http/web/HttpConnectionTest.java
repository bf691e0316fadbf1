// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;
import org.kvorum.api.env.MemoryBudget;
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
