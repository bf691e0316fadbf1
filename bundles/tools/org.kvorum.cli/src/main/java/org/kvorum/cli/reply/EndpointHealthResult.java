// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.reply;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The health of a server.
 *
 * @param endpoint its address, as given by the user
 * @param health whether it is healthy
 * @param took the latency of the check
 * @param error the reason if it is not healthy; otherwise empty
 */
public record EndpointHealthResult(String endpoint, boolean health, String took, String error) {
    Map<String, Object> json() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("endpoint", endpoint);
        json.put("health", health);
        json.put("took", took);
        if (!error.isEmpty()) {
            json.put("error", error);
        }
        return json;
    }
}
