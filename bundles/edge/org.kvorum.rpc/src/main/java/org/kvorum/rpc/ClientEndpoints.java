// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Environment;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.rpc.RpcService;
import org.kvorum.api.rpc.RpcServiceFactory;
import org.kvorum.spi.web.WebPages;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.util.tracker.ServiceTracker;
import org.osgi.util.tracker.ServiceTrackerCustomizer;

/** Serves the clients of all members in the framework, with their own services and those of other bundles. */
@Component(
        service = {},
        immediate = true)
public final class ClientEndpoints implements ServiceTrackerCustomizer<KvorumMember, ServedMember> {
    private final BundleContext context;
    private final Environment environment;
    private final ClientLoops loops;
    private final ServiceTracker<KvorumMember, ServedMember> members;

    /** The services of other bundles by their registration, and the members that offer them. Guarded by this object. */
    private final Map<ServiceReference<?>, ServiceSource> sources = new LinkedHashMap<>();

    /** The pages of other bundles. Guarded by this object. */
    private final Map<ServiceReference<WebPages>, WebPages> pages = new LinkedHashMap<>();

    private final List<ServedMember> served = new ArrayList<>();

    @Reference(
            target = "(kvorum.exit=true)",
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC)
    private volatile @Nullable IntConsumer exit;

    /** Creates the component, which does not serve clients yet. */
    @Activate
    public ClientEndpoints(
            BundleContext context,
            @Reference(name = "environment") Environment environment,
            @Reference(name = "loops") ClientLoops loops) {
        this.context = context;
        this.environment = environment;
        this.loops = loops;
        this.members = new ServiceTracker<>(context, KvorumMember.class, this);
    }

    /** Opens the listeners of all members. Services that are registered already are available from the start. */
    @Activate
    void begin() {
        try {
            members.open();
        } catch (RuntimeException e) {
            // The framework does not call end() if this method fails.
            members.close();
            throw e;
        }
    }

    @Deactivate
    void end() {
        members.close();
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC, unbind = "unmount")
    void mount(ServiceReference<RpcService> reference, RpcService service) {
        var only = reference.getProperty(KvorumMember.NAME);
        addSource(reference, new ServiceSource(service, only, (member, _) -> List.of(service)));
    }

    void unmount(ServiceReference<RpcService> reference) {
        removeSource(reference);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC, unbind = "dropFactory")
    void addFactory(ServiceReference<RpcServiceFactory> reference, RpcServiceFactory factory) {
        addSource(reference, new ServiceSource(factory, null, factory));
    }

    void dropFactory(ServiceReference<RpcServiceFactory> reference) {
        removeSource(reference);
    }

    @Reference(
            target = "(" + WebPages.PATH + "=*)",
            cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC,
            unbind = "dropPages")
    synchronized void addPages(ServiceReference<WebPages> reference, WebPages added) {
        pages.put(reference, added);
        served.forEach(member -> mount(member, reference, added));
    }

    synchronized void dropPages(ServiceReference<WebPages> reference, WebPages dropped) {
        pages.remove(reference);
        served.forEach(member -> member.pages().unmount(dropped));
    }

    private static void mount(ServedMember member, ServiceReference<WebPages> reference, WebPages added) {
        var only = reference.getProperty(KvorumMember.NAME);
        if (only == null || only.equals(member.name())) {
            member.pages().mount(String.valueOf(reference.getProperty(WebPages.PATH)), added);
        }
    }

    private synchronized void addSource(ServiceReference<?> reference, ServiceSource source) {
        sources.put(reference, source);
        served.forEach(member -> member.mount(source));
    }

    private synchronized void removeSource(ServiceReference<?> reference) {
        var gone = sources.remove(reference);
        if (gone != null) {
            served.forEach(member -> member.unmount(gone));
        }
    }

    @Override
    public @Nullable ServedMember addingService(ServiceReference<KvorumMember> reference) {
        var member = context.getService(reference);
        if (member == null) {
            // The service has disappeared again.
            return null;
        }
        var name = String.valueOf(reference.getProperty(KvorumMember.NAME));
        var opened = new ServedMember(context, name, member, environment);
        synchronized (this) {
            sources.values().forEach(opened::mount);
            pages.forEach((offered, added) -> mount(opened, offered, added));
            served.add(opened);
        }
        try {
            opened.serve(loops.await(), this::exit);
        } catch (RuntimeException e) {
            removedService(reference, opened);
            throw e;
        }
        return opened;
    }

    private void exit(int status) {
        var process = exit;
        if (process != null) {
            process.accept(status);
        }
    }

    @Override
    public void modifiedService(ServiceReference<KvorumMember> reference, ServedMember member) {}

    @Override
    public void removedService(ServiceReference<KvorumMember> reference, ServedMember member) {
        synchronized (this) {
            served.remove(member);
        }
        member.close();
        context.ungetService(reference);
    }
}
