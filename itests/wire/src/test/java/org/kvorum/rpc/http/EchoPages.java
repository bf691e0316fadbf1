// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.http;

import java.time.Instant;
import java.time.InstantSource;
import org.kvorum.bytes.Bytes;
import org.kvorum.rpc.call.ClientMemory;
import org.kvorum.rpc.net.HttpSide;

/**
 * The real server for HTTP, with pages that repeat their requests. This class is in the package of the server because
 * that is not public.
 */
public final class EchoPages {
    private EchoPages() {}

    /** Returns the server. The path {@code /s} and WebSockets answer each part at once; {@code /w} never answers. */
    public static HttpSide with(ClientMemory memory) {
        return new HttpServer(EchoPages::open, InstantSource.fixed(Instant.EPOCH), memory);
    }

    private static HttpBody open(HttpExchange exchange) {
        if (WebSocketBridge.isWanted(exchange.headers())) {
            exchange.becomeWebSocket(EchoPages::stream, 1 << 20);
            return HttpBody.IGNORED;
        }
        return switch (exchange.path()) {
            case "/s" -> stream(exchange);
            case "/w" -> HttpBody.IGNORED;
            case "/" ->
                new WholeBody(
                        1024, body -> exchange.answer(200, "text/plain", body), refusal -> exchange.text(413, refusal));
            default -> {
                var unused = exchange.query();
                exchange.redirect(HttpEndpoints.clean(exchange.rawPath()));
                yield HttpBody.IGNORED;
            }
        };
    }

    private static HttpBody stream(HttpExchange exchange) {
        exchange.begin(200, "text/plain");
        return new HttpBody() {
            @Override
            public void part(Bytes bytes) {
                exchange.part(bytes);
            }

            @Override
            public void end() {
                exchange.end();
            }
        };
    }
}
