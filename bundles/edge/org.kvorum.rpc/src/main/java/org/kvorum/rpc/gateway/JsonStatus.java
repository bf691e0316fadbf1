// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.gateway;

import org.kvorum.api.kv.StatusCode;
import org.kvorum.text.JsonString;

/** Creates the JSON text of errors. */
final class JsonStatus {
    private JsonStatus() {}

    /** Returns {@code google.rpc.Status} without details. */
    static String of(StatusCode code, String message) {
        return "{\"code\":" + code.number() + ",\"message\":" + JsonString.quote(message) + "}";
    }
}
