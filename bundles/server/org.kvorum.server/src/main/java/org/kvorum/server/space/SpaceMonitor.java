// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.space;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.kv.PrefixSize;
import org.kvorum.api.member.SpaceStatus;
import org.kvorum.api.member.SpaceStatus.DiskUsage;
import org.kvorum.api.member.SpaceStatus.Forecast;
import org.kvorum.api.member.SpaceStatus.Limit;
import org.kvorum.server.apply.Quota;
import org.kvorum.server.runtime.MemberRuntime;
import org.kvorum.server.space.GrowthForecast.Point;
import org.kvorum.settings.Setting;
import org.kvorum.spi.storage.StorageException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures how near the data is to each limit, and warns long before one is reached. Runs on the background loop,
 * because it may wait for the disk.
 */
public final class SpaceMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SpaceMonitor.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final int PREFIXES = 5;

    /** Prefixes are estimated again after a tenth of the data has changed, but not more often than this. */
    private static final long ESTIMATE_SECONDS_MIN = 10;

    /** After this time, any change is enough. */
    private static final long ESTIMATE_SECONDS_MAX = 600;

    private final MemberRuntime runtime;
    private final Quota quota;
    private final KvStore store;
    private final SpaceMetrics metrics;
    private final DiskUsageMeter disk;
    private final long startNanos;
    private volatile SpaceStatus status = SpaceStatus.UNKNOWN;
    private volatile boolean closed;

    // The other fields belong to the loop.
    private final Map<Limit, GrowthForecast> growths = new EnumMap<>(Limit.class);
    private Estimate estimate = new Estimate(-ESTIMATE_SECONDS_MAX, 0, 0, List.of());
    private @Nullable SpaceWarning lastWarning;
    private double usageSeconds = -ESTIMATE_SECONDS_MIN;
    private long usageFreeBytes;

    /** The largest prefixes, with the time, the revision and the size of the data when they were estimated. */
    private record Estimate(double seconds, long revision, long bytes, List<PrefixSize> prefixes) {}

    public SpaceMonitor(MemberRuntime runtime, Quota quota, KvStore store) {
        this.runtime = runtime;
        this.quota = quota;
        this.store = store;
        this.disk = new DiskUsageMeter(
                runtime.environment().disk(),
                runtime.options().memberDirectory(),
                runtime.options().wal().walDirectory());
        this.startNanos = runtime.ticker().nanos();
        this.metrics =
                new SpaceMetrics(runtime.metrics(), runtime.options().get(Setting.METRICS_WITH_NAMES), () -> status);
    }

    /** Starts to measure. */
    public void start() {
        runtime.loops().background().schedule(INTERVAL, this::round);
    }

    /** Returns the last measurement. Thread-safe. */
    public SpaceStatus status() {
        return status;
    }

    /** Returns the free bytes of the disk; {@link Long#MAX_VALUE} if it does not report them. Blocks. */
    public long diskFreeBytes() {
        return disk.freeBytes().orElse(Long.MAX_VALUE);
    }

    /** Stops to measure, and removes the metrics. Thread-safe. */
    @Override
    public void close() {
        closed = true;
        metrics.close();
    }

    private void round() {
        if (closed || runtime.watchdog().isCorrupt()) {
            return;
        }
        start();
        try {
            measure((runtime.ticker().nanos() - startNanos) / 1e9);
        } catch (StorageException e) {
            // The backend has reported its failure to the member.
            LOG.atDebug().setCause(e).log("failed to measure space usage");
        }
    }

    private void measure(double seconds) {
        var forecasts = forecasts(seconds);
        var measured = new SpaceStatus(forecasts, List.of(), DiskUsage.UNKNOWN);
        var usage = diskUsage(
                seconds, measured.of(Limit.DISK).map(Forecast::freeBytes).orElse(0L));
        var warning = measured.soonest()
                .map(forecast -> new SpaceWarning(seconds, forecast))
                .filter(next -> next.isDueAfter(lastWarning));
        long inUse = quota.backend().sizeInUseBytes();
        if (warning.isPresent() || isEstimateStale(seconds, inUse)) {
            estimate = new Estimate(seconds, store.revision(), inUse, store.largestPrefixes(PREFIXES));
            metrics.show(estimate.prefixes());
        }
        status = new SpaceStatus(forecasts, estimate.prefixes(), usage);
        if (warning.isPresent()) {
            lastWarning = warning.get();
            warning.get().log(runtime.environment().clock().instant(), status);
        }
    }

    private boolean isEstimateStale(double seconds, long inUse) {
        double age = seconds - estimate.seconds();
        return (ESTIMATE_SECONDS_MIN <= age && estimate.bytes() / 10 < Math.abs(inUse - estimate.bytes()))
                || (ESTIMATE_SECONDS_MAX <= age && estimate.revision() != store.revision());
    }

    private List<Forecast> forecasts(double seconds) {
        var forecasts = new ArrayList<Forecast>();
        long quotaBytes = quota.bytesMax().getAsLong();
        if (0 <= quotaBytes) {
            // The file counts for the quota, but it grows only when its free pages are used up.
            var inUse = new Point(seconds, quota.backend().sizeInUseBytes());
            forecasts.add(forecast(
                    Limit.QUOTA, inUse, quotaBytes, quotaBytes - quota.backend().sizeBytes()));
        }
        var heap = new Point(seconds, quota.heap().bytes());
        long heapBytes = quota.heap().limit();
        forecasts.add(forecast(Limit.HEAP, heap, heapBytes, heapBytes - heap.bytes()));
        // Other processes may use the disk, too. Its free bytes are a negative size that grows towards 0.
        disk.freeBytes().ifPresent(free -> forecasts.add(forecast(Limit.DISK, new Point(seconds, -free), 0, free)));
        return forecasts;
    }

    private Forecast forecast(Limit limit, Point used, long limitBytes, long freeBytes) {
        var before = growths.get(limit);
        var growth = before == null ? GrowthForecast.from(used) : before.with(used);
        growths.put(limit, growth);
        return freeBytes <= 0
                ? new Forecast(limit, 0, 0)
                : new Forecast(limit, freeBytes, growth.secondsUntil(limitBytes));
    }

    /** Reads the size of each file, so only every ten seconds, and when a hundredth of the free space has changed. */
    private DiskUsage diskUsage(double seconds, long free) {
        if (seconds - usageSeconds < ESTIMATE_SECONDS_MIN && Math.abs(free - usageFreeBytes) <= free / 100) {
            return status.disk();
        }
        usageSeconds = seconds;
        usageFreeBytes = free;
        try {
            return disk.usage();
        } catch (IOException e) {
            // The watchdog reports a disk that fails.
            LOG.atDebug().setCause(e).log("failed to measure disk usage");
            return DiskUsage.UNKNOWN;
        }
    }
}
