// SPDX-License-Identifier: Apache-2.0
package org.kvorum.launcher.framework;

import java.io.IOException;
import org.kvorum.support.FilterValue;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.cm.ConfigurationException;
import org.osgi.service.cm.ManagedServiceFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers the configuration of a member on the caller's thread. Configuration Admin does that too, but at some later
 * time, when the member may have applied entries with the quota of its flags.
 */
final class StoredSettings {
    static final String FACTORY_PID = "org.kvorum.member";

    private static final Logger LOG = LoggerFactory.getLogger(StoredSettings.class);

    private StoredSettings() {}

    static void apply(String member, BundleContext context) {
        var name = FilterValue.of(member);
        var filter = "(&(service.factoryPid=%1$s)(|(name=%2$s)(&(!(name=*))(service.pid=%1$s~%2$s))))"
                .formatted(FACTORY_PID, name);
        try {
            var admin = context.getServiceReference(ConfigurationAdmin.class);
            var found = admin == null ? null : context.getService(admin).listConfigurations(filter);
            if (found == null) {
                return;
            }
            for (var factory :
                    context.getServiceReferences(ManagedServiceFactory.class, "(service.pid=" + FACTORY_PID + ")")) {
                for (var each : found) {
                    context.getService(factory).updated(each.getPid(), each.getProperties());
                }
                context.ungetService(factory);
            }
        } catch (InvalidSyntaxException | IOException | ConfigurationException | IllegalStateException e) {
            LOG.atWarn().addKeyValue("error", e).log("cannot read the stored settings; starting with the flags");
        }
    }
}
