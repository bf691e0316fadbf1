// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.request;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.assembly.InstalledPlugins;
import org.kvorum.api.client.rpc.RpcChannel;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.MemberDefinition;
import org.kvorum.api.rpc.CallerChannels;
import org.kvorum.api.rpc.SlowRequests;
import org.kvorum.api.rpc.SlowRequests.SlowRequest;
import org.kvorum.api.telemetry.Exposition;
import org.kvorum.settings.MemberSettings;
import org.kvorum.spi.metrics.MetricsSnapshot;
import org.kvorum.spi.metrics.MetricsSource;
import org.kvorum.spi.web.WebPages;
import org.kvorum.support.FilterValue;
import org.kvorum.text.Json;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;

/** The console's view of other bundles, which may come and go: each call looks up its service. */
public final class ConsoleServices {
    private final BundleContext context;
    private final String filter;

    /** Creates the view for the member of that name. */
    public ConsoleServices(BundleContext context, String member) {
        this.context = context;
        this.filter = "(" + KvorumMember.NAME + "=" + FilterValue.of(member) + ")";
    }

    /** Returns the current settings of the member. */
    public MemberSettings settings() {
        return use(MemberDefinition.class, MemberDefinition::current).orElse(MemberSettings.DEFAULTS);
    }

    /** Returns the current metrics of the member. Takes milliseconds. */
    public MetricsSnapshot metrics() {
        return use(MetricsSource.class, MetricsSource::snapshot).orElse(new MetricsSnapshot("", List.of()));
    }

    /** Returns the page of the metrics, in the text format of Prometheus. Takes milliseconds. */
    public String metricsPage() {
        return use(Exposition.class, pages -> pages.page(null).body().toStringUtf8())
                .orElse("");
    }

    /** Returns the member's own channel to its services; empty while it serves no clients. */
    public Optional<RpcChannel> channel() {
        return use(RpcChannel.class, channel -> channel);
    }

    /** Returns the last slow requests. */
    public List<SlowRequest> slowRequests() {
        return use(SlowRequests.class, SlowRequests::latest).orElse(List.of());
    }

    /** Returns the channels to the member; empty while it serves no clients. */
    public Optional<CallerChannels> channels() {
        return use(CallerChannels.class, channels -> channels);
    }

    /** Returns the framework. */
    public BundleContext framework() {
        return context;
    }

    /** Returns the plugins of the process. May wait for the framework. */
    public List<InstalledPlugins.Plugin> plugins() {
        return use(InstalledPlugins.class, null, InstalledPlugins::list).orElse(List.of());
    }

    /** Returns the titles and paths of the pages of other bundles. */
    List<Json> pages() {
        return find(WebPages.class, "(" + WebPages.TITLE + "=*)").stream()
                .sorted(Comparator.comparing(page -> String.valueOf(page.getProperty(WebPages.TITLE))))
                .map(page -> new Json()
                        .put("title", String.valueOf(page.getProperty(WebPages.TITLE)))
                        .put("path", String.valueOf(page.getProperty(WebPages.PATH))))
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
