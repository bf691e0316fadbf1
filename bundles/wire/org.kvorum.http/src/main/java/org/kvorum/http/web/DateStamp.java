// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.web;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.DateFormatter;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponse;
import java.time.InstantSource;
import java.util.Date;

/**
 * Adds the {@code Date} header to every response, as HTTP requires. Caches read it, and clients that check for clock
 * drift.
 */
final class DateStamp extends ChannelOutboundHandlerAdapter {
    private final InstantSource clock;

    DateStamp(InstantSource clock) {
        this.clock = clock;
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        if (message instanceof HttpResponse response) {
            response.headers().set(HttpHeaderNames.DATE, DateFormatter.format(Date.from(clock.instant())));
        }
        var _ = ctx.write(message, promise);
    }
}
