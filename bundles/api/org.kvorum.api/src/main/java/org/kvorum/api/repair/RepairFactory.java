// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.repair;

import org.kvorum.api.cluster.MembershipFactory;
import org.kvorum.api.env.Environment;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.settings.MemberSettings;
import org.osgi.annotation.versioning.ProviderType;

/** Opens the repair of members. Thread-safe. */
@ProviderType
public interface RepairFactory {
    /** Opens the repair of one member. Changes no file. */
    Repair open(MemberSettings settings, Environment environment, MembershipFactory memberships, Metrics metrics);
}
