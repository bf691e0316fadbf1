// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.kvorum.spi.discovery.Discovery;
import org.osgi.framework.BundleContext;

/** {@code discovery}: shows the available modes of discovery. */
final class DiscoveryCommand {
    static final String USAGE = "discovery list";

    private DiscoveryCommand() {}

    static Rows run(BundleContext context, MemberSettings settings, Arguments words) {
        if (!words.next("list").equals("list")) {
            throw new ShellException(ShellHelp.misused("discovery"));
        }
        var rows = new Rows("mode", "bundle", "configured");
        for (var reference : PlatformCommand.services(context, Discovery.class, null)) {
            var mode = String.valueOf(reference.getProperty(Discovery.MODE));
            rows.add(mode, reference.getBundle().getSymbolicName(), mode.equals(settings.get(Setting.DISCOVERY_MODE)));
        }
        return rows;
    }
}
