// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi.brought.guide;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.kvorum.api.web.WebPages;
import org.kvorum.api.web.WebRequest;
import org.kvorum.api.web.WebResponse;
import org.osgi.service.component.annotations.Component;

/** A page on the client ports. */
@Component(property = WebPages.PATH + "=/hello")
public final class Greeting implements WebPages {
    @Override
    public CompletionStage<WebResponse> respond(WebRequest request) {
        return CompletableFuture.completedFuture(WebResponse.text(200, "hello from " + request.path()));
    }
}
