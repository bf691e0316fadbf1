// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.server;

import io.netty.handler.codec.http.HttpHeaderNames;
import org.kvorum.bytes.Bytes;
import org.kvorum.http.web.HttpBody;
import org.kvorum.http.web.HttpExchange;
import org.kvorum.text.Json;

/** Responds with the strings of Go's HTTP server, because peers compare them. */
final class HttpResponses {
    private HttpResponses() {}

    /** Responds with plain text and a trailing newline. */
    static void text(HttpExchange exchange, int status, String text) {
        exchange.text(status, text + "\n");
    }

    static void notFound(HttpExchange exchange) {
        text(exchange, 404, "404 page not found");
    }

    /** Returns whether the request has this method. Otherwise, responds with 405. */
    static boolean allow(HttpExchange exchange, String method) {
        if (exchange.method().equals(method)) {
            return true;
        }
        exchange.header(HttpHeaderNames.ALLOW, method);
        text(exchange, 405, "Method Not Allowed");
        return false;
    }

    static void json(HttpExchange exchange, int status, String json) {
        exchange.respond(status, "application/json", Bytes.utf8(json));
    }

    /** Responds with an error as a JSON object, without a newline. */
    static void error(HttpExchange exchange, int status, String message) {
        json(exchange, status, "{\"message\":" + Json.encodeHtmlSafe(message) + "}");
    }

    static void internalError(HttpExchange exchange) {
        error(exchange, 500, "Internal Server Error");
    }

    /** Returns a receiver that discards the body, and responds at its end. */
    static HttpBody afterBody(Runnable respond) {
        return HttpBody.whole(0, empty -> respond.run(), discarded -> respond.run());
    }
}
