// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.server;

import io.netty.channel.Channel;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import org.kvorum.transport.peer.StreamOutlet;

/** A request on the peer port and its response. Loop only. */
interface PeerExchange {
    /** Returns the request without its body. */
    HttpRequest request();

    /** Returns the requested path, without a query. */
    String path();

    /** Returns the connection. */
    Channel channel();

    /** Sends the response and releases it. The rest of the request body is ignored. */
    void answer(FullHttpResponse response);

    /** Responds with an endless stream. */
    void stream(StreamOutlet outlet, HttpResponse head);

    /** Returns whether this is the request's method. */
    default boolean is(String method) {
        return request().method().name().equals(method);
    }
}
