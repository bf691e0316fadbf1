// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.member;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.util.stream.Stream;
import org.kvorum.config.FlagSyntax;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;

/** The effective settings as on a command line, without secrets, in the order of the help text. */
public final class SettingsTable {
    private SettingsTable() {}

    public static JsonObject of(MemberSettings settings) {
        var rows = new JsonArray();
        Stream.concat(Setting.configurable().stream(), Stream.of(Setting.CONFIG_FILE))
                .forEach(setting -> rows.add(row(settings, setting)));
        var table = new JsonObject();
        table.add("settings", rows);
        return table;
    }

    private static JsonObject row(MemberSettings settings, Setting<?> setting) {
        boolean changed = !settings.get(setting).equals(setting.byDefault());
        // The log has this token, as that of etcd does. A page has more readers, who could join a new cluster with it.
        boolean hidden = changed && setting.equals(Setting.DISCOVERY_TOKEN);
        var row = new JsonObject();
        row.addProperty("name", setting.flag());
        row.addProperty("value", hidden ? FlagSyntax.HIDDEN : FlagSyntax.format(settings, setting));
        row.addProperty("default", FlagSyntax.defaultOf(setting));
        row.addProperty("changed", changed);
        row.addProperty("live", setting.isLive());
        row.addProperty("help", setting.help());
        row.addProperty("group", setting.group().title());
        return row;
    }
}
