// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.watch;

import org.kvorum.api.env.Environment;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.concurrent.EventLoop;
import org.osgi.annotation.versioning.ProviderType;

/** Opens hubs. */
@ProviderType
public interface WatchHubFactory {
    /** Returns a factory whose hubs record their metrics in this registry. The default records none. */
    default WatchHubFactory measuredBy(Metrics metrics, Environment environment) {
        return this;
    }

    /**
     * Opens a hub that listens to the store.
     *
     * @param loop the hub's loop; the caller owns it and closes it after the hub
     */
    WatchHub open(KvStore store, WatchOptions options, Environment environment, EventLoop loop);
}
