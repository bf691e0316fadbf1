// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi.brought.page;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.web.WebPages;
import org.kvorum.spi.web.WebRequest;
import org.kvorum.spi.web.WebResponse;
import org.osgi.service.component.annotations.Component;

/** An additional page of the console. */
@Component(property = {WebPages.PATH + "=/console/more/hello", WebPages.TITLE + "=Hello"})
public final class HelloPage implements WebPages {
    /** Creates the page. */
    public HelloPage() {}

    @Override
    public CompletionStage<WebResponse> respond(WebRequest request) {
        var module = "export default class extends HTMLElement { connectedCallback() { this.textContent = 'hello'; } }";
        return CompletableFuture.completedFuture(new WebResponse(200, "text/javascript", Map.of(), Bytes.utf8(module)));
    }
}
