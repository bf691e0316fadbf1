// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.web;

import io.netty.handler.codec.DateFormatter;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.ReferenceCountUtil;
import java.time.InstantSource;
import java.util.Date;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.kvorum.bytes.Bytes;
import org.kvorum.http.call.CallEvents;
import org.kvorum.http.call.InboundMessage;
import org.kvorum.http.call.WebExchange;

/**
 * Serves one request over HTTP/2. Converts the request and its response, so that the handlers for HTTP/1.1 need no
 * changes.
 */
final class Http2Bridge implements CallEvents, HttpOutput {
    /** A response may repeat the path in a header, and no window limits headers. */
    private static final int PATH_CHARS_MAX = 8 * 1024;

    /** HTTP/2 has other means for the same purpose, and forbids these headers. */
    private static final Set<String> OF_HTTP_1 =
            Set.of("connection", "keep-alive", "proxy-connection", "transfer-encoding", "upgrade");

    private final WebExchange client;
    private final InstantSource clock;
    private HttpBody body = HttpBody.IGNORED;

    private Http2Bridge(WebExchange client, InstantSource clock) {
        this.client = client;
        this.clock = clock;
    }

    static CallEvents open(WebExchange client, HttpRouter router, InstantSource clock) {
        var bridge = new Http2Bridge(client, clock);
        var path = client.headers().getOrDefault(":path", "");
        if (path.length() > PATH_CHARS_MAX) {
            bridge.refuse(414);
            return bridge;
        }
        HttpExchange exchange;
        try {
            var method = HttpMethod.valueOf(client.headers().getOrDefault(":method", ""));
            var request = new DefaultHttpRequest(HttpVersion.HTTP_1_1, method, path, headers(client.headers()));
            exchange = new HttpExchange(client.connection(), request, bridge);
        } catch (IllegalArgumentException e) {
            bridge.refuse(400);
            return bridge;
        }
        bridge.body = router.open(exchange);
        return bridge;
    }

    private void refuse(int status) {
        client.respond(status, Map.of());
        client.end();
    }

    private static HttpHeaders headers(Map<String, String> given) {
        var headers = new DefaultHttpHeaders();
        given.forEach((name, value) -> {
            // The names differ, and set() would search all earlier ones.
            if (!name.startsWith(":")) {
                headers.add(name, value);
            }
        });
        var authority = given.get(":authority");
        if (authority != null) {
            headers.set(HttpHeaderNames.HOST, authority);
        }
        return headers;
    }

    // ---- the request ----

    @Override
    public void onMessage(InboundMessage part) {
        var refusal = part.refusal();
        if (refusal == null) {
            body.part(part.message());
        } else {
            body.refuse(refusal);
        }
    }

    @Override
    public int heldBytes() {
        return body.bytes();
    }

    @Override
    public void onHalfClose() {
        body.end();
    }

    @Override
    public void onCancel() {
        body.disconnected();
    }

    @Override
    public void onComplete() {}

    @Override
    public void onReady() {
        body.ready();
    }

    // ---- the response ----

    @Override
    public void write(HttpObject next) {
        if (next instanceof HttpResponse response) {
            var headers = new HashMap<String, String>();
            response.headers().forEach(header -> {
                var name = header.getKey().toLowerCase(Locale.ROOT);
                if (!OF_HTTP_1.contains(name)) {
                    headers.put(name, header.getValue());
                }
            });
            headers.put("date", DateFormatter.format(Date.from(clock.instant())));
            client.respond(response.status().code(), headers);
        }
        if (next instanceof HttpContent part && part.content().isReadable()) {
            var bytes = new byte[part.content().readableBytes()];
            part.content().readBytes(bytes);
            client.part(Bytes.wrap(bytes));
        }
        ReferenceCountUtil.release(next);
    }

    @Override
    public void end(HttpObject last, boolean keepAlive) {
        write(last);
        client.end();
    }

    @Override
    public boolean isReady() {
        return client.isReady();
    }

    @Override
    public void abort() {
        client.abort();
    }
}
