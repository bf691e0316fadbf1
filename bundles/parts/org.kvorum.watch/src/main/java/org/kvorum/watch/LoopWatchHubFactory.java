// SPDX-License-Identifier: Apache-2.0
package org.kvorum.watch;

import org.kvorum.api.env.Environment;
import org.kvorum.api.env.MemoryBudget.Share;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.api.telemetry.Metrics.Counter.CounterSeries;
import org.kvorum.api.watch.WatchHub;
import org.kvorum.api.watch.WatchHubFactory;
import org.kvorum.api.watch.WatchOptions;
import org.kvorum.concurrent.EventLoop;
import org.osgi.service.component.annotations.Component;

/** Opens hubs that run on one loop. */
@Component
public final class LoopWatchHubFactory implements WatchHubFactory {
    private final CounterSeries events;

    /** Creates a factory whose hubs record no metrics. */
    public LoopWatchHubFactory() {
        this(Metrics.none());
    }

    /** Creates a factory whose hubs count the events they send. */
    public LoopWatchHubFactory(Metrics metrics) {
        events = metrics.counter("etcd_debugging_mvcc_events_total", "Events sent to watchers.")
                .with();
    }

    @Override
    public WatchHubFactory measuredBy(Metrics metrics, Environment environment) {
        return new LoopWatchHubFactory(metrics);
    }

    @Override
    public WatchHub open(KvStore store, WatchOptions options, Environment environment, EventLoop loop) {
        var limits = HubLimits.of(environment.memory().part(Share.WATCH_EVENTS));
        return LoopWatchHub.open(store, options, environment.random(), loop, limits, events);
    }
}
