// SPDX-License-Identifier: Apache-2.0
package org.kvorum.utl;

import java.util.LinkedHashMap;
import java.util.Map;
import org.kvorum.api.backup.Position;

/** Objects for the JSON output. */
final class Json {
    private Json() {}

    /** Returns an object from names and values in turn, which keeps their order. */
    static Map<String, Object> object(Object... pairs) {
        var object = new LinkedHashMap<String, Object>();
        for (int i = 0; i < pairs.length; i += 2) {
            object.put((String) pairs[i], pairs[i + 1]);
        }
        return object;
    }

    static Map<String, Object> of(Position position) {
        return object(
                "index",
                position.index(),
                "revision",
                position.revision(),
                "time",
                position.time().toString());
    }
}
