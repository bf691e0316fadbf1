// SPDX-License-Identifier: Apache-2.0
package org.kvorum.lease;

import java.util.random.RandomGenerator;
import org.kvorum.api.env.Environment;
import org.kvorum.api.lease.Lessor;
import org.kvorum.api.lease.LessorFactory;
import org.kvorum.api.lease.LessorOptions;
import org.kvorum.api.storage.Backend;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.concurrent.Ticker;
import org.osgi.service.component.annotations.Component;

/** Opens lessors that find expired leases with a heap. */
@Component
public final class HeapLessorFactory implements LessorFactory {
    private final LeaseSeries series;

    /** Creates a factory whose lessors record no metrics. */
    public HeapLessorFactory() {
        this(Metrics.none());
    }

    /** Creates a factory whose lessors record metrics. */
    public HeapLessorFactory(Metrics metrics) {
        series = LeaseSeries.of(metrics);
    }

    @Override
    public LessorFactory measuredBy(Metrics metrics, Environment environment) {
        return new HeapLessorFactory(metrics);
    }

    @Override
    public Lessor open(Backend backend, LessorOptions options, Ticker ticker, RandomGenerator random) {
        return HeapLessor.open(backend, options, ticker, series);
    }
}
