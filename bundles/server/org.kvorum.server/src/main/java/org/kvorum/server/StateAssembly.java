// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import org.kvorum.api.auth.AuthStore;
import org.kvorum.api.lease.LessorOptions;
import org.kvorum.api.member.StartException;
import org.kvorum.api.policy.RequestPolicy;
import org.kvorum.api.storage.Backend;
import org.kvorum.api.watch.WatchHub;
import org.kvorum.api.watch.WatchOptions;
import org.kvorum.command.AlarmRequest;
import org.kvorum.server.apply.Alarms;
import org.kvorum.server.apply.CommandExecutor;
import org.kvorum.server.apply.MeteredExecutor;
import org.kvorum.server.apply.Quota;
import org.kvorum.server.apply.RequestTimes;
import org.kvorum.server.auth.PermissionChecker;
import org.kvorum.server.lease.LeaseClock;
import org.kvorum.server.runtime.MemberRuntime;
import org.kvorum.server.settings.HeapUse;
import org.kvorum.server.settings.ServerSettings;
import org.kvorum.server.space.SpaceMonitor;
import org.kvorum.server.start.MemberData;
import org.kvorum.server.start.MemberParts;
import org.kvorum.server.start.TrackingEnvironment;
import org.kvorum.server.state.Persistence;
import org.kvorum.server.state.StateMachine;
import org.kvorum.settings.FeatureGate;
import org.kvorum.settings.Setting;
import org.slf4j.LoggerFactory;

/** Creates the replicated state of a member, and the objects that guard and watch it. */
final class StateAssembly {
    private static final int MESSAGE_OVERHEAD_BYTES = 512 * 1024;

    private final MemberRuntime runtime;

    final LeaseClock leaseClock;
    final StateMachine machine;
    final PermissionChecker permissions;
    final RequestPolicy policy;
    final WatchHub hub;
    final Quota quota;
    final SpaceMonitor space;
    final RequestTimes times;

    StateAssembly(MemberRuntime runtime, MemberParts parts, MemberData data, TrackingEnvironment resources) {
        var options = runtime.options();
        var environment = runtime.environment();
        var memory = environment.memory();
        var metrics = runtime.metrics();
        var backend = data.backend();
        this.runtime = runtime;
        leaseClock = new LeaseClock(runtime.ticker());
        var leaseOptions =
                new LessorOptions(options.minLeaseTtlSeconds(), options.enabled(FeatureGate.LEASE_CHECKPOINT));
        var lessor = parts.lessors().open(backend, leaseOptions, leaseClock, environment.random());
        var store = parts.stores()
                .open(
                        backend,
                        lessor,
                        options.store(memory, data.hints()),
                        runtime.loops().background());
        var alarms = new Alarms(backend, metrics);
        var auth = openAuth(parts, backend, options);
        machine = new StateMachine(backend, store, lessor, data.membership(), alarms, auth);
        permissions = new PermissionChecker(auth, lessor);
        policy = resources.track(parts.policies().open(store, lessor, auth, options.config(), environment, metrics));
        var watchOptions = new WatchOptions(
                options.progressNotifyInterval(),
                options.requestBytesMax(memory) + MESSAGE_OVERHEAD_BYTES,
                permissions);
        hub = resources.track(parts.watches()
                .open(store, watchOptions, environment, runtime.loops().watch()));
        quota = new Quota(
                backend,
                options::quotaBytes,
                new HeapUse(memory),
                () -> store.revision() == store.compactRevision(),
                () -> store.keys() == 0);
        space = resources.track(new SpaceMonitor(runtime, quota, store));
        times = new RequestTimes(
                LoggerFactory.getLogger(RequestTimes.class),
                runtime.ticker(),
                () -> options.get(Setting.WARNING_APPLY_DURATION),
                metrics);
    }

    private static AuthStore openAuth(MemberParts parts, Backend backend, ServerSettings options) {
        try {
            return parts.auths().open(backend, options.auth(), parts.environment());
        } catch (IllegalArgumentException e) {
            throw new StartException(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Returns the heap use of the data. It includes the records of an in-memory engine, and the engine's memory for a
     * deletion of all keys.
     */
    long dataBytesInHeap() {
        var backend = machine.backend();
        return machine.store().indexBytes()
                + machine.lessor().heapBytes()
                + machine.metadataBytes()
                + machine.store().batchBytes(backend.memoryBytesPerWrite())
                + (backend.durable() ? 0 : backend.diskBytes());
    }

    /** Refuses to take over the data of an etcd that does not fit, unless its cluster already rejects writes. */
    void requireSpaceForMigration() {
        if (!quota.heap().hasSpace() && !machine.alarms().isActive(AlarmRequest.NOSPACE)) {
            throw new StartException(
                    "cannot take over the data of etcd: " + quota.heap().shortage());
        }
    }

    /** Returns the executor of committed commands, which also times them. */
    CommandExecutor commandChain(Persistence persistence, Runnable quotaExceeded) {
        var guarded = machine.commandChain(permissions, quota, quotaExceeded, hub::accessChanged);
        return new MeteredExecutor(
                (envelope, index, wanted) -> {
                    persistence.beforeApplying(envelope.command());
                    return guarded.execute(envelope, index, wanted);
                },
                runtime.ticker(),
                times,
                runtime.metrics());
    }
}
