// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.framework;

import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.assembly.PartSource;
import org.kvorum.api.auth.AuthStoreFactory;
import org.kvorum.api.cluster.MembershipFactory;
import org.kvorum.api.env.Environment;
import org.kvorum.api.kv.KvStoreFactory;
import org.kvorum.api.lease.LessorFactory;
import org.kvorum.api.member.MemberDefinition;
import org.kvorum.api.policy.PolicyFactory;
import org.kvorum.api.snapshot.SnapshotFormat;
import org.kvorum.api.storage.BackendFactory;
import org.kvorum.api.transport.TransportFactory;
import org.kvorum.api.wal.WalFactory;
import org.kvorum.api.watch.WatchHubFactory;
import org.kvorum.server.start.PartList;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.util.tracker.ServiceTracker;
import org.osgi.util.tracker.ServiceTrackerCustomizer;

/**
 * Runs a member for each {@link MemberDefinition} service. Watches and metrics can be replaced while members run. If
 * any other part disappears, the members stop.
 */
@Component(
        service = {},
        immediate = true)
public final class Members implements ServiceTrackerCustomizer<MemberDefinition, MemberRun> {
    private final BundleContext context;
    private final HubRelay watches = new HubRelay();
    private final PartSource parts;
    private final ServiceTracker<MemberDefinition, MemberRun> settings;

    /** Exits the process. A framework that also runs other applications does not have this service. */
    @Reference(
            target = "(kvorum.exit=true)",
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC)
    private volatile @Nullable IntConsumer exit;

    private @Nullable ServiceRegistration<Runnable> beforeExit;

    /** Creates the component. The framework binds the optional references next, and then calls {@link #begin}. */
    @Activate
    public Members(
            BundleContext context,
            @Reference(name = "environment") Environment environment,
            @Reference(name = "backends") BackendFactory backends,
            @Reference(name = "wals") WalFactory wals,
            @Reference(name = "stores") KvStoreFactory stores,
            @Reference(name = "lessors") LessorFactory lessors,
            @Reference(name = "memberships") MembershipFactory memberships,
            @Reference(name = "auths") AuthStoreFactory auths,
            @Reference(name = "policies") PolicyFactory policies,
            @Reference(name = "transports") TransportFactory transports,
            @Reference(name = "databases") SnapshotFormat databases) {
        this.context = context;
        this.parts = new PartList(List.of(
                environment,
                backends,
                wals,
                stores,
                lessors,
                watches,
                memberships,
                auths,
                policies,
                transports,
                databases));
        this.settings = new ServiceTracker<>(context, MemberDefinition.class, this);
    }

    @Activate
    void begin() {
        // The launcher runs this before it stops any bundle.
        Runnable stepDown = () -> settings.getTracked().values().forEach(MemberRun::stepDown);
        beforeExit = context.registerService(
                Runnable.class, stepDown, FrameworkUtil.asDictionary(Map.of("kvorum.before.exit", "true")));
        settings.open();
    }

    /** Stops all members. */
    @Deactivate
    void end() {
        if (beforeExit != null) {
            beforeExit.unregister();
        }
        settings.close();
    }

    /** Bound before {@link #begin}, so that members start with watches if they are available. */
    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC, unbind = "dropWatches")
    void bindWatches(WatchHubFactory watches) {
        this.watches.setTarget(watches);
    }

    void dropWatches(WatchHubFactory watches) {
        if (MemberRun.isStopping(context)) {
            // Otherwise, streams would end while the client ports are open, and clients would retry there.
            settings.close();
        }
        this.watches.drop(watches);
    }

    private void failed(boolean main, int status) {
        var process = exit;
        if (main && process != null) {
            process.accept(status);
        }
    }

    @Override
    public @Nullable MemberRun addingService(ServiceReference<MemberDefinition> reference) {
        boolean main = Boolean.TRUE.equals(reference.getProperty(MemberDefinition.MAIN));
        var current = context.getService(reference);
        // The framework returns null if it could not create the component.
        return current == null
                ? null
                : MemberRun.begin(context, parts, current.current(), status -> failed(main, status));
    }

    @Override
    public void modifiedService(ServiceReference<MemberDefinition> reference, MemberRun run) {
        var current = context.getService(reference);
        if (current != null) {
            run.reconfigure(current.current());
        }
        context.ungetService(reference);
    }

    @Override
    public void removedService(ServiceReference<MemberDefinition> reference, MemberRun run) {
        run.close();
        context.ungetService(reference);
    }
}
