// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import org.kvorum.api.assembly.PartSource;
import org.kvorum.api.env.Environment;
import org.kvorum.api.extension.MemberExtension;
import org.kvorum.api.extension.MemberExtensionFactory;
import org.kvorum.api.offline.OfflineTools;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.osgi.service.component.annotations.Component;

/** Opens the self-repair of each member that has {@code --auto-repair}. */
@Component
public final class AutoRepairFactory implements MemberExtensionFactory {
    /** Called by the framework and by the service loader. */
    public AutoRepairFactory() {}

    @Override
    public String name() {
        return "repair";
    }

    @Override
    public boolean isEnabled(MemberSettings settings) {
        return settings.get(Setting.AUTO_REPAIR);
    }

    @Override
    public boolean recovers() {
        return true;
    }

    @Override
    public MemberExtension open(MemberSettings settings, PartSource parts, OfflineTools tools, Metrics metrics) {
        var environment = parts.part(Environment.class);
        var journal = new Journal(environment.clock(), metrics);
        var state = new RepairStateFile(environment.disk(), settings);
        return new AutoRepair(new RepairContext(settings, environment, metrics, journal, state), parts, tools);
    }
}
