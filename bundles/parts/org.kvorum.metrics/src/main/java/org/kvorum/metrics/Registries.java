// SPDX-License-Identifier: Apache-2.0
package org.kvorum.metrics;

import java.util.Map;
import org.kvorum.api.env.Environment;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.MemberDefinition;
import org.kvorum.api.telemetry.Exposition;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.api.telemetry.MetricsSource;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.util.tracker.ServiceTracker;
import org.osgi.util.tracker.ServiceTrackerCustomizer;

/** Creates a metrics registry, with its own page, for each member in the framework. */
@Component(
        service = {},
        immediate = true)
public final class Registries implements ServiceTrackerCustomizer<MemberDefinition, ServiceRegistration<?>> {
    private static final String[] SERVICES = {
        Metrics.class.getName(), Exposition.class.getName(), MetricsSource.class.getName()
    };

    private final BundleContext context;
    private final Environment environment;
    private final ServiceTracker<MemberDefinition, ServiceRegistration<?>> members;

    /** Creates and registers the registries of all members. */
    @Activate
    public Registries(BundleContext context, @Reference Environment environment) {
        this.context = context;
        this.environment = environment;
        this.members = new ServiceTracker<>(context, MemberDefinition.class, this);
        members.open();
    }

    @Override
    public ServiceRegistration<?> addingService(ServiceReference<MemberDefinition> reference) {
        return context.registerService(
                SERVICES,
                new SeriesRegistry(environment),
                FrameworkUtil.asDictionary(Map.of(KvorumMember.NAME, reference.getProperty(KvorumMember.NAME))));
    }

    @Override
    public void modifiedService(ServiceReference<MemberDefinition> reference, ServiceRegistration<?> registry) {}

    @Override
    public void removedService(ServiceReference<MemberDefinition> reference, ServiceRegistration<?> registry) {
        registry.unregister();
    }

    @Deactivate
    void close() {
        members.close();
    }
}
