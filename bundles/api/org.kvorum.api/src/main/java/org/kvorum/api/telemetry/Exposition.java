// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.telemetry;

import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.osgi.annotation.versioning.ProviderType;

/** Formats all series as a page for a scraper. Thread-safe. Takes milliseconds, so do not call it on an event loop. */
@ProviderType
public interface Exposition {
    /**
     * Returns the current page.
     *
     * @param accept the {@code Accept} header of the scraper, which selects the format; {@code null} for any
     */
    Page page(@Nullable String accept);

    /**
     * A page.
     *
     * @param contentType the {@code Content-Type} header
     * @param body the text
     */
    record Page(String contentType, Bytes body) {}
}
