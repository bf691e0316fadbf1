// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.server;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.util.concurrent.TimeUnit;

/**
 * Closes a connection on which nothing arrives. Ignores the time in which the connection is not read, because earlier
 * data waits for the disk.
 */
final class ReceivingTimeout extends ReadTimeoutHandler {
    ReceivingTimeout(long seconds) {
        super(seconds, TimeUnit.SECONDS);
    }

    @Override
    protected void readTimedOut(ChannelHandlerContext context) throws Exception {
        if (context.channel().config().isAutoRead()) {
            super.readTimedOut(context);
        }
    }
}
