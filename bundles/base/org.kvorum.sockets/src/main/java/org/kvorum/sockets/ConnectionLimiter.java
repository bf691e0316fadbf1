// SPDX-License-Identifier: Apache-2.0
package org.kvorum.sockets;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.function.BooleanSupplier;

/**
 * First handler of a listening channel. It closes new connections, before anything is made for them, while the process
 * cannot take more.
 */
public final class ConnectionLimiter extends ChannelInboundHandlerAdapter {
    private final BooleanSupplier open;

    /**
     * Creates the handler of one channel.
     *
     * @param open whether another connection may come in; called on the event loop for each, and must not block
     */
    public ConnectionLimiter(BooleanSupplier open) {
        this.open = open;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object connection) {
        if (open.getAsBoolean()) {
            ctx.fireChannelRead(connection);
        } else {
            ((Channel) connection).unsafe().closeForcibly();
        }
    }
}
