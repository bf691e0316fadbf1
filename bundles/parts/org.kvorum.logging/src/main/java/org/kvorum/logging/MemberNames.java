// SPDX-License-Identifier: Apache-2.0
package org.kvorum.logging;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.event.KeyValuePair;

/** Adds the names of members to the lines that have their IDs. Thread-safe. */
final class MemberNames {
    private static final String ID = "-id";

    /** The other keys that can have the ID of a member. */
    private static final Set<String> ID_KEYS = Set.of("to", "from", "member");

    /** Removed members stay, because lines about them follow. */
    private final Map<String, String> byId = new ConcurrentHashMap<>();

    void put(String id, String name) {
        byId.put(id, name);
    }

    /** Returns the fields, followed by one such as {@code peer-name} for each one such as {@code peer-id}. */
    List<KeyValuePair> addTo(List<KeyValuePair> fields) {
        var all = new ArrayList<>(fields);
        for (var field : fields) {
            var name = field.value instanceof String id ? byId.get(id) : null;
            if (name != null && (field.key.endsWith(ID) || ID_KEYS.contains(field.key))) {
                var key =
                        (field.key.endsWith(ID) ? field.key.substring(0, field.key.length() - ID.length()) : field.key)
                                + "-name";
                if (!has(all, key)) {
                    all.add(new KeyValuePair(key, name));
                }
            }
        }
        return all;
    }

    private static boolean has(List<KeyValuePair> fields, String key) {
        for (var field : fields) {
            if (field.key.equals(key)) {
                return true;
            }
        }
        return false;
    }
}
