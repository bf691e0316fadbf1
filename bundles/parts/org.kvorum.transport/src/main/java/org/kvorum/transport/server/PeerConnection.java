// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.server;

import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.timeout.ReadTimeoutException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.kvorum.api.env.MemoryBudget;
import org.kvorum.http.web.HttpBody;
import org.kvorum.http.web.HttpConnection;
import org.kvorum.http.web.HttpExchange;
import org.kvorum.http.web.HttpRouter;
import org.kvorum.sockets.BadRequest;
import org.kvorum.sockets.ConnectionFailures;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The policy of the peer port for its connections. It differs from that of the client port so that clients cannot lock
 * peers out by filling the memory, and so that a rejected snapshot is not sent to its end.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failure closes the connection, and the close is handled
final class PeerConnection extends HttpConnection {
    private static final Logger LOG = LoggerFactory.getLogger(PeerConnection.class);
    private static final long LINGER_SECONDS = 5;
    private static final int SMALL_BYTES = 32 * 1024;

    private final Consumer<Throwable> broken;
    private final MemoryBudget.Pool memory;
    private int counted;

    /**
     * Creates the handler of one connection.
     *
     * @param router selects the receiver of each request's body
     * @param memory counts the bodies that have not arrived completely
     * @param broken called for faults in the code; failures of the connection only end it
     */
    PeerConnection(HttpRouter router, MemoryBudget.Pool memory, Consumer<Throwable> broken) {
        super(router);
        this.memory = memory;
        this.broken = broken;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof BadRequest bad && bad.isOtherProtocol()) {
            // No HTTP/2 client is expected here, so this gets a response too.
            context.writeAndFlush(bad.respond()).addListener(ChannelFutureListener.CLOSE);
        } else {
            super.channelRead(context, message);
        }
    }

    /** Counts only the body. Large bodies leave memory for small ones, and for clients. */
    @Override
    protected boolean use(int bytes) {
        long limit = bytes <= SMALL_BYTES ? memory.bytesMax() : memory.bytesMax() / 4 * 3;
        if (!memory.take(bytes - counted, bytes <= counted ? Long.MAX_VALUE : limit)) {
            return false;
        }
        counted = bytes;
        return true;
    }

    @Override
    protected HttpBody refuseBody(HttpExchange exchange, HttpBody receiver) {
        use(0);
        HttpResponses.text(exchange, 503, "not enough memory for the request; try again");
        return HttpBody.IGNORED;
    }

    @Override
    protected void finish(ChannelHandlerContext context, HttpObject part, boolean keepAlive) {
        if (isReceivingBody() && part instanceof HttpResponse response) {
            HttpUtil.setKeepAlive(response, false);
            context.writeAndFlush(response);
            // Do not close immediately: with unread bytes, the peer could lose the response.
            context.executor().schedule(() -> context.close(), LINGER_SECONDS, TimeUnit.SECONDS);
        } else {
            super.finish(context, part, keepAlive);
        }
    }

    /** Only the endpoints pause reading. A stream that has no space must still notice that its peer has left. */
    @Override
    protected void regulate(ChannelHandlerContext context) {}

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        use(0);
        super.channelInactive(context);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (ConnectionFailures.include(cause) || cause instanceof ReadTimeoutException) {
            LOG.atDebug()
                    .addKeyValue("remote", context.channel().remoteAddress())
                    .addKeyValue("error", cause)
                    .log("peer connection failed");
        } else {
            broken.accept(cause);
        }
        context.close();
    }
}
