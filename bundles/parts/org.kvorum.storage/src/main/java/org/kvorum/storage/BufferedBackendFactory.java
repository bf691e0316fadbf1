// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage;

import java.util.function.Consumer;
import org.kvorum.api.env.Environment;
import org.kvorum.api.env.FailPoints;
import org.kvorum.api.storage.Backend;
import org.kvorum.api.storage.BackendFactory;
import org.kvorum.api.storage.BackendOptions;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.spi.storage.CorruptStoreException;
import org.kvorum.spi.storage.Store;
import org.osgi.service.component.annotations.Component;

/** Opens backends that buffer writes. */
@Component
public final class BufferedBackendFactory implements BackendFactory {
    private final BackendSeries series;
    private final FailPoints failPoints;

    /** Creates a factory whose backends record no metrics. */
    public BufferedBackendFactory() {
        series = BackendSeries.none();
        failPoints = FailPoints.NONE;
    }

    /** Creates a factory whose backends record metrics. */
    public BufferedBackendFactory(Metrics metrics, Environment environment) {
        series = new BackendSeries(metrics, environment.ticker());
        failPoints = environment.failPoints();
    }

    @Override
    public BackendFactory measuredBy(Metrics metrics, Environment environment) {
        return new BufferedBackendFactory(metrics, environment);
    }

    @Override
    public Backend open(
            Store store,
            boolean durable,
            BackendOptions options,
            EventLoop commitLoop,
            Consumer<CorruptStoreException> corruption) {
        return new BufferedBackend(store, durable, options, commitLoop, series, corruption, failPoints);
    }
}
