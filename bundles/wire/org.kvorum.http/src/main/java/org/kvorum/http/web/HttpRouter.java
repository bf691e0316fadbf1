// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.web;

import org.kvorum.spi.web.WebPages;
import org.osgi.annotation.versioning.ConsumerType;

/** Selects the handler for a request. Called on event loops; must not block. */
@FunctionalInterface
@ConsumerType
public interface HttpRouter {
    /** Starts to serve a request after its headers have arrived. Returns the receiver of the body. */
    HttpBody open(HttpExchange exchange);

    /** Returns a router that passes each request to the pages, when its body of at most 8 MiB is complete. */
    static HttpRouter of(WebPages pages) {
        return exchange -> PageBody.of(pages, exchange);
    }
}
