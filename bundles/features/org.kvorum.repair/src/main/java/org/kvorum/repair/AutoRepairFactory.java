// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import org.kvorum.api.cluster.MembershipFactory;
import org.kvorum.api.env.Environment;
import org.kvorum.api.repair.Repair;
import org.kvorum.api.repair.RepairFactory;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.settings.MemberSettings;
import org.osgi.service.component.annotations.Component;

/** Opens the repair of members. */
@Component
public final class AutoRepairFactory implements RepairFactory {
    /** Called by the framework and by the service loader. */
    public AutoRepairFactory() {}

    @Override
    public Repair open(
            MemberSettings settings, Environment environment, MembershipFactory memberships, Metrics metrics) {
        var journal = new Journal(settings, environment, metrics);
        var state = new RepairStateFile(environment.disk(), settings);
        return new AutoRepair(new RepairContext(settings, environment, metrics, journal, state), memberships);
    }
}
