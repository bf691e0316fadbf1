// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi.brought.guide;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.kvorum.spi.web.WebPages;
import org.kvorum.spi.web.WebRequest;
import org.kvorum.spi.web.WebResponse;
import org.osgi.service.component.annotations.Component;

/** A page on the client ports. */
@Component(property = WebPages.PATH + "=/hello")
public final class Greeting implements WebPages {
    @Override
    public CompletionStage<WebResponse> respond(WebRequest request) {
        return CompletableFuture.completedFuture(WebResponse.text(200, "hello from " + request.path()));
    }
}
