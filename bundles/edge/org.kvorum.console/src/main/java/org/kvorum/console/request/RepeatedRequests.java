// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.request;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;
import org.kvorum.spi.web.WebRequest;
import org.kvorum.spi.web.WebResponse;

/**
 * A browser silently sends a request again if its connection ends before the response. The page would take the second
 * outcome for that of its action, so each request has an ID, and a repeated one is reported as unknown. Thread-safe.
 */
public final class RepeatedRequests {
    private static final String HEADER = "Kvorum-Request";
    private static final int IDS_MAX = 1024;
    private static final int ID_CHARS_MAX = 64;
    private static final int GATEWAY_TIMEOUT = 504;

    private final SequencedSet<String> seen = new LinkedHashSet<>();

    /** Remembers the request. Returns the response if it has come before, otherwise {@code null}. */
    public synchronized @Nullable WebResponse refusal(WebRequest request) {
        var id = request.header(HEADER).orElse("");
        if (id.isEmpty() || ID_CHARS_MAX < id.length()) {
            return null;
        }
        if (!seen.add(id)) {
            return WebResponse.text(
                    GATEWAY_TIMEOUT, "The response was lost. If it was a change, check whether it took effect.\n");
        }
        if (IDS_MAX < seen.size()) {
            seen.removeFirst();
        }
        return null;
    }
}
