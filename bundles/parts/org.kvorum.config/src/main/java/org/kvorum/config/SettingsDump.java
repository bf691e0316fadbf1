// SPDX-License-Identifier: Apache-2.0
package org.kvorum.config;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.kvorum.text.GoDuration;

/** All settings as typed fields of one log line. It shows operators and tools the actual settings of a member. */
final class SettingsDump {
    private SettingsDump() {}

    static Map<String, Object> of(MemberSettings settings) {
        var fields = new LinkedHashMap<String, Object>();
        for (var setting : Setting.all()) {
            if (setting.group() != Setting.Group.REMOVED && !setting.equals(Setting.VERSION)) {
                fields.put(setting.flag(), value(settings, setting));
            }
        }
        // The log of etcd has these in another form than their flags.
        for (var millis : List.of(Setting.HEARTBEAT_INTERVAL, Setting.ELECTION_TIMEOUT)) {
            fields.put(millis.flag(), GoDuration.format(Duration.ofMillis(settings.get(millis))));
        }
        fields.put(Setting.QUOTA_BACKEND_BYTES.flag(), settings.quotaBytes());
        return fields;
    }

    private static Object value(MemberSettings settings, Setting<?> setting) {
        return switch (setting.type()) {
            case BOOL, INT, UINT, UINT32, LIST, URLS, ORIGINS -> settings.get(setting);
            case TEXT, LEVEL, LEVELS, V2_STAGE, DURATION, GATES -> FlagSyntax.format(settings, setting);
        };
    }
}
