// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console;

import java.util.Collection;
import java.util.Comparator;
import java.util.Dictionary;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.assembly.InstalledPlugins;
import org.kvorum.api.client.rpc.RpcChannel;
import org.kvorum.api.env.Environment;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.MemberDefinition;
import org.kvorum.api.rpc.CallerChannels;
import org.kvorum.api.rpc.SlowRequests;
import org.kvorum.api.rpc.SlowRequests.SlowRequest;
import org.kvorum.api.telemetry.Exposition;
import org.kvorum.console.request.ConsoleServices;
import org.kvorum.settings.MemberSettings;
import org.kvorum.spi.metrics.MetricsSnapshot;
import org.kvorum.spi.metrics.MetricsSource;
import org.kvorum.spi.web.WebPages;
import org.kvorum.support.FilterValue;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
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
    public Consoles(BundleContext context, @Reference Environment environment) {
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
        var console = new Console(member, environment, new Services(name));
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

    /** Looks up the services of a member whenever they are needed. */
    private final class Services implements ConsoleServices {
        private final String filter;

        Services(String member) {
            this.filter = "(" + KvorumMember.NAME + "=" + FilterValue.of(member) + ")";
        }

        @Override
        public MemberSettings settings() {
            return use(MemberDefinition.class, MemberDefinition::current).orElse(MemberSettings.DEFAULTS);
        }

        @Override
        public MetricsSnapshot metrics() {
            return use(MetricsSource.class, MetricsSource::snapshot).orElse(new MetricsSnapshot("", List.of()));
        }

        @Override
        public String metricsPage() {
            return use(Exposition.class, pages -> pages.page(null).body().toStringUtf8())
                    .orElse("");
        }

        @Override
        public Optional<RpcChannel> channel() {
            return use(RpcChannel.class, channel -> channel);
        }

        @Override
        public List<SlowRequest> slowRequests() {
            return use(SlowRequests.class, SlowRequests::latest).orElse(List.of());
        }

        @Override
        public Optional<CallerChannels> channels() {
            return use(CallerChannels.class, channels -> channels);
        }

        @Override
        public BundleContext framework() {
            return context;
        }

        @Override
        public List<InstalledPlugins.Plugin> plugins() {
            return use(InstalledPlugins.class, null, InstalledPlugins::list).orElse(List.of());
        }

        @Override
        public List<Page> pages() {
            return find(WebPages.class, "(" + WebPages.TITLE + "=*)").stream()
                    .map(page -> new Page(
                            String.valueOf(page.getProperty(WebPages.TITLE)),
                            String.valueOf(page.getProperty(WebPages.PATH))))
                    .sorted(Comparator.comparing(Page::title))
                    .toList();
        }

        private <T> Collection<ServiceReference<T>> find(Class<T> type, @Nullable String wanted) {
            try {
                return context.getServiceReferences(type, wanted);
            } catch (InvalidSyntaxException e) {
                throw new IllegalStateException(e);
            }
        }

        private <T, R> Optional<R> use(Class<T> type, Function<T, R> use) {
            return use(type, filter, use);
        }

        private <T, R> Optional<R> use(Class<T> type, @Nullable String wanted, Function<T, R> use) {
            for (var reference : find(type, wanted)) {
                var service = context.getService(reference);
                if (service != null) {
                    try {
                        return Optional.of(use.apply(service));
                    } finally {
                        context.ungetService(reference);
                    }
                }
            }
            return Optional.empty();
        }
    }
}
