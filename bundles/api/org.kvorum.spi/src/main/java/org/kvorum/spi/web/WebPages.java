// SPDX-License-Identifier: Apache-2.0
package org.kvorum.spi.web;

import java.util.concurrent.CompletionStage;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Serves HTTP requests. Register it as a service with the property {@link #PATH}, and the members serve it on their
 * client ports; with the property {@code kvorum.member}, only that member does. Called on event loops; must not block.
 * Thread-safe.
 */
@ConsumerType
@FunctionalInterface
public interface WebPages {
    /**
     * Service property: the path of the pages, as in {@code /console}. Requests for this path and for everything below
     * it are answered.
     */
    String PATH = "kvorum.web.path";

    /**
     * Service property: the title of an additional page of the console, whose {@link #PATH} must be below
     * {@code /console/more/}. The console loads {@code page.js} from there, a module of JavaScript whose default export
     * is the class of a custom element. It can import {@code lit}, {@code /console/ui.js} and {@code /console/api.js}.
     */
    String TITLE = "kvorum.console.title";

    /** Responds to a request. If the stage fails, the client gets status 500, and the reason is logged. */
    CompletionStage<WebResponse> respond(WebRequest request);

    /**
     * Decides whether the member's JSON gateway responds to a request below {@code PATH/v3/}; otherwise
     * {@link #respond} does. Unlike at {@code /v3/}, a certificate identifies its user there, as over gRPC. A browser
     * sends its certificate for other sites too, so require something that they cannot send, such as a header of your
     * own.
     *
     * @param head the request without its body
     */
    default boolean passesToGateway(WebRequest head) {
        return false;
    }
}
