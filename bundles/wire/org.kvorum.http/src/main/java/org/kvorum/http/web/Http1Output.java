// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.web;

import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;

/**
 * A response over HTTP/1.1, for which the connection is reserved.
 *
 * @param begun called before each part of the response
 * @param answered called after the response, if the connection stays open
 */
record Http1Output(ChannelHandlerContext ctx, Runnable begun, Runnable answered) implements HttpOutput {
    @Override
    public void write(HttpObject next) {
        begun.run();
        var unused = next instanceof HttpResponse
                ? ctx.write(next, ctx.voidPromise())
                : ctx.writeAndFlush(next, ctx.voidPromise());
    }

    @Override
    public void end(HttpObject last, boolean keepAlive) {
        begun.run();
        var unused =
                ctx.writeAndFlush(last).addListener(keepAlive ? done -> answered.run() : ChannelFutureListener.CLOSE);
    }

    @Override
    public boolean isReady() {
        return ctx.channel().isWritable();
    }

    @Override
    public void abort() {
        var unused = ctx.close();
    }
}
