// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import org.kvorum.api.env.Environment;
import org.kvorum.api.env.FailPoints;
import org.kvorum.api.kv.KvOptions;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.kv.KvStoreFactory;
import org.kvorum.api.storage.Backend;
import org.kvorum.api.storage.Hints;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.bytes.Bytes;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.spi.storage.Bucket;
import org.osgi.service.component.annotations.Component;

/** Opens {@link MvccStore}s. */
@Component
public final class MvccStoreFactory implements KvStoreFactory {
    private static final long PAIRS_BYTES_MAX = 64 << 10;

    private final StoreSeries series;
    private final FailPoints failPoints;

    /** Creates a factory whose stores record no metrics. */
    public MvccStoreFactory() {
        series = StoreSeries.none();
        failPoints = FailPoints.NONE;
    }

    /** Creates a factory whose stores record metrics. */
    public MvccStoreFactory(Metrics metrics, Environment environment) {
        series = new StoreSeries(metrics, environment.ticker(), environment.clock());
        failPoints = environment.failPoints();
    }

    @Override
    public KvStoreFactory measuredBy(Metrics metrics, Environment environment) {
        return new MvccStoreFactory(metrics, environment);
    }

    @Override
    public KvStore open(Backend backend, KvStore.LeaseBook leases, KvOptions options, EventLoop backgroundLoop) {
        return new MvccStore(backend, leases, options, backgroundLoop, series, PAIRS_BYTES_MAX, failPoints);
    }

    @Override
    public void saveHint(Backend backend, Hints hints, long indexBytesMax) {
        IndexHints.saveNow(hints, backend, indexBytesMax);
    }

    @Override
    public long revision(Backend backend) {
        try (var view = backend.view()) {
            return Restorer.revision(view);
        }
    }

    @Override
    public void bumpRevision(Backend backend, long amount) {
        long revision = revision(backend);
        if (amount <= 0 || Long.MAX_VALUE - revision <= amount) {
            throw new IllegalArgumentException("cannot raise the revision " + revision + " by " + amount);
        }
        var bumped = RevisionKey.start(revision + amount);
        backend.put(Bucket.KEY, bumped, Bytes.EMPTY);
        backend.put(Bucket.META, Restorer.SCHEDULED_COMPACTION, bumped);
    }
}
