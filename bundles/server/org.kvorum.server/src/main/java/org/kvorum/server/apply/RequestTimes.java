// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.apply;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.kv.PairBytes;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.kv.TxnOpResult;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.api.telemetry.Metrics.Counter.CounterSeries;
import org.kvorum.api.telemetry.Metrics.Histogram.HistogramSeries;
import org.kvorum.command.Command;
import org.kvorum.command.RangeRequest;
import org.kvorum.command.RequestText;
import org.kvorum.concurrent.Ticker;
import org.kvorum.support.LogThrottle;
import org.slf4j.Logger;

/** Times requests from their arrival to their response, and reports slow ones. Thread-safe. */
public final class RequestTimes {
    private static final String READ = "read-only ";

    private final Logger log;
    private final LogThrottle throttle;
    private final Ticker ticker;
    private final Supplier<Duration> warning;
    private final Metrics.Histogram durations;
    private final Map<Class<? extends Command>, String> names = new ConcurrentHashMap<>();
    private final Map<String, HistogramSeries> succeeded = new ConcurrentHashMap<>();
    private final Map<String, HistogramSeries> failed = new ConcurrentHashMap<>();
    private final Metrics.Histogram ranges;
    private final CounterSeries slow;

    public RequestTimes(Logger log, Ticker ticker, Supplier<Duration> warning, Metrics metrics) {
        this.log = log;
        this.throttle = new LogThrottle(ticker);
        this.ticker = ticker;
        this.warning = warning;
        this.durations = metrics.histogram(
                "etcd_server_request_duration_seconds",
                "Duration of a request, by type.",
                0.001,
                2,
                14,
                "success",
                "type");
        this.ranges = metrics.histogram(
                "etcd_server_range_duration_seconds", "Time to read a range from the store.", 0.0001, 2, 20, "success");
        this.slow = metrics.counter("etcd_server_slow_apply_total", "Requests that exceeded --warning-apply-duration.")
                .with();
    }

    public long now() {
        return ticker.nanos();
    }

    /** Records the time of a write that is answered now. {@link MeteredExecutor} checks how long it takes to apply. */
    public void written(Command request, long begunNanos, boolean success) {
        observe(names.computeIfAbsent(request.getClass(), RequestText::name), success, ticker.nanos() - begunNanos);
    }

    /** Times a read, including the time that it waits for the applied index. */
    public <T> CompletableFuture<T> read(Command request, long begunNanos, CompletableFuture<T> reply) {
        var _ = reply.whenComplete((result, failure) -> {
            long nanos = ticker.nanos() - begunNanos;
            boolean range = request instanceof RangeRequest;
            boolean success = failure == null && (!range || result instanceof RangeResult.Rows);
            observe(range ? "Range" : "ReadonlyTxn", success, nanos);
            check(range ? READ + "range " : READ + "txn ", request, result, nanos);
        });
        return reply;
    }

    /** Reads a key range and times only that, not the waiting before. */
    public RangeResult range(Supplier<RangeResult> read) {
        long begunNanos = ticker.nanos();
        boolean success = false;
        try {
            var result = read.get();
            success = result instanceof RangeResult.Rows;
            return result;
        } finally {
            ranges.with(Boolean.toString(success)).observe((ticker.nanos() - begunNanos) / 1e9);
        }
    }

    /** Counts a request that took longer than the limit, and logs a warning unless there are very many. */
    void check(String prefix, Command request, @Nullable Object result, long nanos) {
        long limit = warning.get().toNanos();
        if (nanos <= limit) {
            return;
        }
        slow.increment();
        if (!throttle.allows()) {
            return;
        }
        log.atWarn()
                .addKeyValue("took", Duration.ofNanos(nanos))
                .addKeyValue("expected-duration", Duration.ofNanos(limit))
                .addKeyValue("prefix", prefix)
                .addKeyValue("request", text(prefix, request))
                .addKeyValue("response", respond(result))
                .log("apply request took too long");
    }

    private void observe(String type, boolean success, long nanos) {
        // no computeIfAbsent: a capturing lambda is slow until the optimizing compiler has run
        var known = success ? succeeded : failed;
        var series = known.get(type);
        if (series == null) {
            series = durations.with(Boolean.toString(success), type);
            known.put(type, series);
        }
        series.observe(nanos / 1e9);
    }

    private static String text(String prefix, Command request) {
        var text = RequestText.of(request);
        return prefix.startsWith(READ) ? text : RequestText.name(request.getClass()) + ":<" + text + ">";
    }

    private static String respond(@Nullable Object result) {
        if (result == null) {
            return "";
        }
        var count = result instanceof RangeResult.Rows rows
                ? "range_response_count:" + rows.kvs().size() + " "
                : "";
        return count + "size:" + bytes(result);
    }

    /** Returns the size of the keys and values in a response. */
    private static long bytes(Object result) {
        if (result instanceof ApplyResult.Kv kv) {
            return bytes(kv.result());
        }
        return result instanceof TxnOpResult pairs ? PairBytes.of(pairs) : 0;
    }
}
