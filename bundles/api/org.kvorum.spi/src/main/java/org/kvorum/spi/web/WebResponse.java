// SPDX-License-Identifier: Apache-2.0
package org.kvorum.spi.web;

import java.util.Map;
import org.kvorum.bytes.Bytes;

/**
 * An HTTP response.
 *
 * @param contentType the header {@code Content-Type}; may be empty if there is no body
 * @param headers further headers
 */
public record WebResponse(int status, String contentType, Map<String, String> headers, Bytes body) {
    /** Copies the headers. */
    public WebResponse {
        headers = Map.copyOf(headers);
    }

    /** Returns a response with plain text. */
    public static WebResponse text(int status, String text) {
        return new WebResponse(
                status, "text/plain; charset=utf-8", Map.of("X-Content-Type-Options", "nosniff"), Bytes.utf8(text));
    }
}
