// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.http;

import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.ssl.SslHandler;
import java.time.InstantSource;
import org.kvorum.rpc.call.ClientMemory;
import org.kvorum.rpc.http2.CallEvents;
import org.kvorum.rpc.http2.WebExchange;
import org.kvorum.rpc.net.HttpSide;
import org.kvorum.sockets.FailedWrites;
import org.kvorum.sockets.RequestDecoder;

/** Serves the requests that are not for gRPC, with the same handlers over HTTP/1.1 and HTTP/2. */
final class HttpServer implements HttpSide {
    /** The same limit as in etcd. Requests through proxies may have large tokens and cookies. */
    private static final int HEAD_BYTES_MAX = 1 << 20;

    private final HttpRouter router;
    private final InstantSource clock;
    private final ClientMemory memory;

    HttpServer(HttpRouter router, InstantSource clock, ClientMemory memory) {
        this.router = exchange -> {
            if (!exchange.rawPath().equals("*")) {
                return router.open(exchange);
            }
            // OPTIONS asks about the server as a whole.
            exchange.empty(200);
            return HttpBody.IGNORED;
        };
        this.clock = clock;
        this.memory = memory;
    }

    @Override
    public CallEvents open(WebExchange request) {
        return Http2Bridge.open(request, router, clock);
    }

    @Override
    public void install(ChannelPipeline pipeline, String after) {
        // With TLS, a client ends both directions together.
        if (pipeline.get(SslHandler.class) == null) {
            pipeline.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
        }
        var connection = new HttpConnection(router, memory.part(pipeline.channel()));
        // Each handler is added directly after the same one, so the last one added is the first.
        pipeline.addAfter(after, null, connection);
        pipeline.addAfter(after, null, FailedWrites.INSTANCE);
        pipeline.addAfter(after, null, new DateStamp(clock));
        pipeline.addAfter(after, null, new HttpResponseEncoder());
        pipeline.addAfter(after, null, new RequestDecoder(HEAD_BYTES_MAX, connection::reserve));
    }
}
