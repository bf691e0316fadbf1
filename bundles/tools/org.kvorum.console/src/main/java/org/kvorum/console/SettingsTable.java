// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console;

import com.google.gson.JsonObject;
import java.util.regex.Pattern;
import org.kvorum.api.member.MemberSettings;

/** The effective settings, without secrets. */
final class SettingsTable {
    private static final Pattern SECRET = Pattern.compile("password|token");

    private SettingsTable() {}

    static JsonObject of(MemberSettings settings) {
        var table = new JsonObject();
        settings.values().forEach((name, value) -> {
            boolean hidden = SECRET.matcher(name).find() && !value.isEmpty();
            table.addProperty(name, hidden ? "(hidden)" : value);
        });
        return table;
    }
}
