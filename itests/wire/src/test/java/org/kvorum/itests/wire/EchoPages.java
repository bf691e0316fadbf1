// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.wire;

import java.time.Instant;
import java.time.InstantSource;
import org.kvorum.bytes.Bytes;
import org.kvorum.http.call.ConnectionMemory;
import org.kvorum.http.web.HttpBody;
import org.kvorum.http.web.HttpExchange;
import org.kvorum.http.web.WebDispatcher;

/** The real server for HTTP, with pages that repeat their requests. */
final class EchoPages {
    private EchoPages() {}

    /** Returns the server. The path {@code /s} and WebSockets answer each part at once; {@code /w} never answers. */
    static WebDispatcher with(ConnectionMemory memory) {
        return new WebDispatcher(EchoPages::open, InstantSource.fixed(Instant.EPOCH), memory);
    }

    private static HttpBody open(HttpExchange exchange) {
        if (exchange.wantsWebSocket()) {
            exchange.upgradeToWebSocket(EchoPages::stream, 1 << 20);
            return HttpBody.IGNORED;
        }
        return switch (exchange.path()) {
            case "/s" -> stream(exchange);
            case "/w" -> HttpBody.IGNORED;
            case "/" ->
                HttpBody.whole(
                        1024,
                        body -> exchange.respond(200, "text/plain", body),
                        refusal -> exchange.text(413, refusal));
            default -> {
                var unused = exchange.query();
                if (!exchange.redirectToCleanPath()) {
                    exchange.empty(404);
                }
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
