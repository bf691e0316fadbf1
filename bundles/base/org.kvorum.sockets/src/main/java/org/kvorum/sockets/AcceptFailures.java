// SPDX-License-Identifier: Apache-2.0
package org.kvorum.sockets;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import org.slf4j.LoggerFactory;

/**
 * Logs why a listener cannot accept connections. Add it after the listener is bound: it then follows Netty's handler,
 * which pauses for a second after each failure.
 */
public final class AcceptFailures extends ChannelInboundHandlerAdapter {
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        LoggerFactory.getLogger(AcceptFailures.class)
                .atWarn()
                .addKeyValue("address", ctx.channel().localAddress())
                .addKeyValue("error", cause)
                .log("failed to accept a connection; retrying in 1 s");
    }
}
