// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.member;

import java.util.ArrayList;
import java.util.stream.Stream;
import org.kvorum.config.FlagSyntax;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.kvorum.text.Json;

/** The effective settings as on a command line, without secrets, in the order of the help text. */
public final class SettingsTable {
    private SettingsTable() {}

    public static Json of(MemberSettings settings) {
        var rows = new ArrayList<Object>();
        Stream.concat(Setting.configurable().stream(), Stream.of(Setting.CONFIG_FILE))
                .forEach(setting -> rows.add(row(settings, setting)));
        return new Json().put("settings", rows);
    }

    private static Json row(MemberSettings settings, Setting<?> setting) {
        boolean changed = !settings.get(setting).equals(setting.byDefault());
        return new Json()
                .put("name", setting.flag())
                .put("value", FlagSyntax.format(settings, setting))
                .put("default", FlagSyntax.defaultOf(setting))
                .put("changed", changed)
                .put("live", setting.isLive())
                .put("help", setting.help())
                .put("group", setting.group().title());
    }
}
