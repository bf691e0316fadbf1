// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.reply;

import org.kvorum.text.Json;

/**
 * The health of a server.
 *
 * @param endpoint its address, as given by the user
 * @param health whether it is healthy
 * @param took the latency of the check
 * @param error the reason if it is not healthy; otherwise empty
 */
public record EndpointHealthResult(String endpoint, boolean health, String took, String error) {
    Json json() {
        return new Json()
                .put("endpoint", endpoint)
                .put("health", health)
                .put("took", took)
                .putNonEmpty("error", error);
    }
}
