// SPDX-License-Identifier: Apache-2.0
package org.kvorum.sockets;

import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;

/**
 * Closes a connection after a write that failed because of a bug, and logs the bug. Netty reports such a failure only
 * to the future of the write. This handler belongs between the encoders and the handler that writes.
 */
@Sharable
public final class FailedWrites extends ChannelOutboundHandlerAdapter {
    /** The handler for all connections. */
    public static final FailedWrites INSTANCE = new FailedWrites();

    private static final ChannelFutureListener CHECK = FailedWrites::check;

    private FailedWrites() {}

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        // The failure of a void promise goes to exceptionCaught.
        var _ = ctx.write(message, promise.isVoid() ? promise : promise.addListener(CHECK));
    }

    private static void check(ChannelFuture write) {
        if (!write.isSuccess() && UnexpectedErrors.include(write.cause())) {
            UnexpectedErrors.log("closing a connection after a write error", write.cause());
            var _ = write.channel().close();
        }
    }
}
