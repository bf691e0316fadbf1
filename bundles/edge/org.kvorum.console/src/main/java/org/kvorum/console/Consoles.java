// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console;

import java.util.Dictionary;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Environment;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.console.request.ConsoleServices;
import org.kvorum.spi.web.WebPages;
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

/** Adds a console to each member in the framework. */
@Component(
        service = {},
        immediate = true)
public final class Consoles implements ServiceTrackerCustomizer<KvorumMember, Consoles.Open> {
    private final BundleContext context;
    private final Environment environment;
    private final ServiceTracker<KvorumMember, Open> members;

    /** A console and its registration. */
    record Open(Console console, ServiceRegistration<WebPages> registration) {}

    /** Called by the framework. */
    @Activate
    public Consoles(BundleContext context, @Reference(name = "environment") Environment environment) {
        this.context = context;
        this.environment = environment;
        this.members = new ServiceTracker<>(context, KvorumMember.class, this);
    }

    @Activate
    void begin() {
        members.open();
    }

    @Deactivate
    void end() {
        members.close();
    }

    @Override
    public @Nullable Open addingService(ServiceReference<KvorumMember> reference) {
        var member = context.getService(reference);
        if (member == null) {
            // The service has disappeared again.
            return null;
        }
        var name = String.valueOf(reference.getProperty(KvorumMember.NAME));
        var console = new Console(member, environment, new ConsoleServices(context, name));
        Dictionary<String, ?> properties =
                FrameworkUtil.asDictionary(Map.of(KvorumMember.NAME, name, WebPages.PATH, Console.PATH));
        return new Open(console, context.registerService(WebPages.class, console, properties));
    }

    @Override
    public void modifiedService(ServiceReference<KvorumMember> reference, Open open) {}

    @Override
    public void removedService(ServiceReference<KvorumMember> reference, Open open) {
        open.registration().unregister();
        open.console().close();
        context.ungetService(reference);
    }
}
