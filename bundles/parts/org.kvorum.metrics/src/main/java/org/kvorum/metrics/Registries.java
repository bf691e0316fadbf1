// SPDX-License-Identifier: Apache-2.0
package org.kvorum.metrics;

import java.util.Map;
import org.kvorum.api.env.Environment;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.MemberDefinition;
import org.kvorum.api.telemetry.Exposition;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.spi.metrics.MetricsSource;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.util.tracker.ServiceTracker;

/** Creates a metrics registry, with its own page, for each member in the framework. */
@Component(
        service = {},
        immediate = true)
public final class Registries extends ServiceTracker<MemberDefinition, ServiceRegistration<?>> {
    private static final String[] SERVICES = {
        Metrics.class.getName(), Exposition.class.getName(), MetricsSource.class.getName()
    };

    private final Environment environment;

    /** Creates the component. */
    @Activate
    public Registries(BundleContext context, @Reference(name = "environment") Environment environment) {
        super(context, MemberDefinition.class, null);
        this.environment = environment;
    }

    @Activate
    void activate() {
        open();
    }

    @Override
    public ServiceRegistration<?> addingService(ServiceReference<MemberDefinition> reference) {
        return context.registerService(
                SERVICES,
                new SeriesRegistry(environment),
                FrameworkUtil.asDictionary(Map.of(KvorumMember.NAME, reference.getProperty(KvorumMember.NAME))));
    }

    @Override
    public void removedService(ServiceReference<MemberDefinition> reference, ServiceRegistration<?> registry) {
        registry.unregister();
    }

    @Deactivate
    void deactivate() {
        close();
    }
}
