// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc;

import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.client.rpc.RpcChannel;
import org.kvorum.api.env.Environment;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.MemberDefinition;
import org.kvorum.api.rpc.CallerChannels;
import org.kvorum.api.rpc.ClientConnections;
import org.kvorum.api.rpc.ClientEndpointReady;
import org.kvorum.api.rpc.RpcService;
import org.kvorum.api.rpc.SlowRequests;
import org.kvorum.api.telemetry.Exposition;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.http.EventLoops;
import org.kvorum.http.grpc.Mounts;
import org.kvorum.rpc.endpoints.PageMounts;
import org.kvorum.support.MemberServiceTracker;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MarkerFactory;

/** The client edge of one member in the framework, with its settings, metrics and additional services from there. */
final class ServedMember implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ServedMember.class);
    private static final int FAILED = 1;

    private final BundleContext context;
    private final String name;
    private final KvorumMember member;
    private final Environment environment;
    private final Metrics metrics;
    private final Mounts mounts;
    private final PageMounts pages = new PageMounts();
    /** Compares sources by identity, because one service may be registered twice. */
    private final Map<ServiceSource, List<RpcService>> mounted = Collections.synchronizedMap(new IdentityHashMap<>());

    private final MemberServiceTracker<MemberDefinition> settings;
    private final MemberServiceTracker<Exposition> exposition;

    private @Nullable ClientEdge edge;
    private volatile @Nullable ServiceRegistration<ClientEndpointReady> ready;

    /** The services of the edge; the newest comes first. */
    private final Deque<ServiceRegistration<?>> registrations = new ArrayDeque<>();

    /** Creates the edge without listeners. */
    ServedMember(BundleContext context, String name, KvorumMember member, Environment environment) {
        this.context = context;
        this.name = name;
        this.member = member;
        this.environment = environment;
        this.metrics = member.diagnostics().metrics();
        this.mounts = new Mounts(metrics, ClientEdge.TRAFFIC_PREFIX);
        this.exposition = new MemberServiceTracker<>(context, Exposition.class, name, now -> {});
        this.settings = new MemberServiceTracker<>(context, MemberDefinition.class, name, this::changed);
    }

    /** Mounts the services that are for this member. Ignores a bundle that fails to create its services. */
    void mount(ServiceSource source) {
        if (source.member() != null && !name.equals(source.member())) {
            return;
        }
        try {
            var services = source.factory().create(member, environment);
            mounted.put(source, services);
            services.forEach(mounts::mount);
        } catch (RuntimeException failure) {
            // This is code of another bundle. Its exceptions must not affect the other services.
            LOG.atError()
                    .addKeyValue("member", name)
                    .addKeyValue("source", source.registered())
                    .setCause(failure)
                    .log("services of another bundle cannot be served");
        }
    }

    void unmount(ServiceSource source) {
        var services = mounted.remove(source);
        if (services != null) {
            services.forEach(mounts::unmount);
        }
    }

    /** Returns the pages of other bundles. */
    PageMounts pages() {
        return pages;
    }

    String name() {
        return name;
    }

    /** Opens the listeners. If that fails for the main member, exits the process. */
    void serve(EventLoops loops, IntConsumer exit) {
        exposition.open();
        settings.open();
        var definition = settings.getService();
        if (definition == null) {
            // The service has disappeared again, and the member will, too.
            return;
        }
        try {
            var opened = new ClientEdge(
                    member,
                    definition.current(),
                    environment,
                    metrics,
                    accept -> Optional.ofNullable(exposition.getService())
                            .orElseThrow(
                                    () -> new IllegalStateException("no bundle that provides /metrics is installed"))
                            .page(accept),
                    mounts,
                    pages,
                    loops,
                    this::missingServices);
            synchronized (this) {
                edge = opened;
                // The settings may have changed while the edge was being opened, and there is no other notification.
                opened.reconfigure(definition.current());
            }
            var properties = FrameworkUtil.asDictionary(Map.of(KvorumMember.NAME, name));
            var _ = opened.ready()
                    .thenRun(() -> ready = context.registerService(
                            ClientEndpointReady.class, new ClientEndpointReady() {}, properties));
            registrations.push(context.registerService(SlowRequests.class, opened.slowRequests(), properties));
            registrations.push(context.registerService(ClientConnections.class, opened.connections(), properties));
            registrations.push(context.registerService(RpcChannel.class, opened.localChannel(), properties));
            registrations.push(context.registerService(CallerChannels.class, opened.localChannel(), properties));
        } catch (UncheckedIOException | IllegalArgumentException e) {
            LOG.atError()
                    .addMarker(MarkerFactory.getMarker("fatal"))
                    .addKeyValue("error", e.getMessage())
                    .log("failed to listen for clients");
            if (isMain(settings.getServiceReference())) {
                exit.accept(FAILED);
            }
        }
    }

    /** Without any other bundle of the client API, the member stops or closes its ports. */
    private List<String> missingServices() {
        var missing = new ArrayList<String>();
        if (member.keys().watches().isMissing()) {
            missing.add("watches");
        }
        if (mounts.find(ApiMethod.LOCK.path()) == null || mounts.find(ApiMethod.CAMPAIGN.path()) == null) {
            missing.add("locks and elections");
        }
        return missing;
    }

    private static boolean isMain(@Nullable ServiceReference<MemberDefinition> reference) {
        return reference != null && Boolean.TRUE.equals(reference.getProperty(MemberDefinition.MAIN));
    }

    private synchronized void changed(@Nullable MemberDefinition now) {
        if (edge != null && now != null) {
            edge.reconfigure(now.current());
        }
    }

    @Override
    public void close() {
        registrations.forEach(ServiceRegistration::unregister);
        settings.close();
        if (edge != null) {
            edge.close();
        }
        // After the edge, whose thread may be registering it.
        var mark = ready;
        if (mark != null) {
            mark.unregister();
        }
        exposition.close();
    }
}
