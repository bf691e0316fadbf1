// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.framework;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Environment;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.api.watch.WatchHub;
import org.kvorum.api.watch.WatchHubFactory;
import org.kvorum.api.watch.WatchOptions;
import org.kvorum.concurrent.EventLoop;

/**
 * Opens watch hubs whose bundle can be replaced while the member runs. The streams of the old hub then end, and new
 * streams use the new hub. Thread-safe.
 */
final class HubRelay implements WatchHubFactory {
    private final Set<RelayedHub> hubs = ConcurrentHashMap.newKeySet();
    private @Nullable WatchHubFactory factory;

    /** Switches all hubs to another factory, or to none if it is {@code null}. */
    synchronized void setTarget(@Nullable WatchHubFactory next) {
        factory = next;
        hubs.forEach(hub -> hub.setTarget(next));
        hubs.forEach(RelayedHub::awaitQuiet);
    }

    /** Stops using the factory, if it is the current one. */
    @SuppressWarnings("ReferenceEquality")
    synchronized void drop(WatchHubFactory gone) {
        if (factory == gone) {
            setTarget(null);
        }
    }

    @Override
    public WatchHubFactory measuredBy(Metrics metrics, Environment environment) {
        return (store, options, env, loop) -> open(store, options, env, loop, metrics);
    }

    @Override
    public WatchHub open(KvStore store, WatchOptions options, Environment environment, EventLoop loop) {
        return open(store, options, environment, loop, Metrics.none());
    }

    private synchronized WatchHub open(
            KvStore store, WatchOptions options, Environment environment, EventLoop loop, Metrics metrics) {
        var hub = new RelayedHub(
                of -> of.measuredBy(metrics, environment).open(store, options, environment, loop), loop, hubs::remove);
        metrics.gauge(
                "kvorum_watch_bundle_missing",
                "1 if no active bundle provides watches.",
                List.of(),
                () -> hub.isMissing() ? 1 : 0);
        hubs.add(hub);
        hub.setTarget(factory);
        return hub;
    }
}
