// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.web;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.kvorum.bytes.Bytes;
import org.kvorum.concurrent.Futures;
import org.kvorum.spi.web.WebPages;
import org.kvorum.spi.web.WebRequest;
import org.kvorum.spi.web.WebResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes requests to the pages of a bundle. */
final class PageBody {
    private static final Logger LOG = LoggerFactory.getLogger(PageBody.class);
    private static final int BODY_BYTES_MAX = 8 << 20;

    private PageBody() {}

    /** Returns a receiver that responds to the request when its body is complete. */
    static HttpBody of(WebPages pages, HttpExchange exchange) {
        return new WholeBody(
                BODY_BYTES_MAX,
                body -> serve(pages, new Request(exchange, body)),
                refusal -> exchange.text(413, refusal + "\n"));
    }

    private static void serve(WebPages pages, Request request) {
        try {
            var _ = pages.respond(request)
                    .thenAccept(response -> respond(request.exchange(), response))
                    .whenComplete((done, failure) -> {
                        if (failure != null) {
                            fail(request.exchange(), Futures.unwrap(failure));
                        }
                    });
        } catch (RuntimeException failure) {
            fail(request.exchange(), failure);
        }
    }

    private static void respond(HttpExchange exchange, WebResponse response) {
        response.headers().forEach(exchange::header);
        exchange.respond(response.status(), response.contentType(), response.body());
    }

    private static void fail(HttpExchange exchange, Throwable failure) {
        LOG.atError().addKeyValue("path", exchange.path()).setCause(failure).log("an HTTP handler of a bundle failed");
        exchange.text(500, "Internal Server Error\n");
    }

    /** A request as pages see it. */
    record Request(HttpExchange exchange, Bytes body) implements WebRequest {
        @Override
        public String method() {
            return exchange.method();
        }

        @Override
        public String path() {
            return exchange.path();
        }

        @Override
        public Map<String, List<String>> query() {
            return exchange.query();
        }

        @Override
        public Optional<String> header(String name) {
            return Optional.ofNullable(exchange.requestHeader(name));
        }

        @Override
        public String remoteAddress() {
            return exchange.remoteAddress();
        }

        @Override
        public Optional<String> certificateName() {
            return exchange.certificateName();
        }

        @Override
        public boolean isLocal() {
            return exchange.isLocal();
        }
    }
}
