// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.extension;

import java.util.ArrayList;
import java.util.List;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;

/**
 * An extension without which a member must not start.
 *
 * @param name the {@link MemberExtensionFactory#name}
 * @param user what needs it, for messages
 */
public record RequiredExtension(String name, String user) {
    /** Returns the extensions that the settings require, and that none of the factories provides. */
    public static List<RequiredExtension> missing(MemberSettings settings, List<MemberExtensionFactory> factories) {
        var missing = new ArrayList<RequiredExtension>();
        if (settings.get(Setting.AUTO_REPAIR)) {
            missing.add(new RequiredExtension("repair", "--" + Setting.AUTO_REPAIR.flag()));
        }
        if (!settings.get(Setting.BACKUP_TO).isEmpty()) {
            missing.add(new RequiredExtension("backup", "--" + Setting.BACKUP_TO.flag()));
        }
        for (var factory : factories) {
            missing.removeIf(required -> required.name.equals(factory.name()));
        }
        return List.copyOf(missing);
    }

    /** Returns the name of the bundle that provides it, which is also its Maven artifact. */
    public String bundle() {
        return "org.kvorum." + name;
    }
}
