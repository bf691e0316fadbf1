// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.service;

import org.kvorum.api.telemetry.Metrics;
import org.kvorum.api.telemetry.Metrics.Histogram.HistogramSeries;
import org.kvorum.concurrent.Ticker;

/**
 * Measures how long it takes to pass messages of watches to their connection, under the names of etcd's send loop.
 * Thread-safe.
 */
public final class WatchTimes {
    private final Ticker ticker;
    private final HistogramSeries events;
    private final HistogramSeries event;
    private final HistogramSeries control;
    private final HistogramSeries progress;

    public WatchTimes(Metrics metrics, Ticker ticker) {
        this.ticker = ticker;
        this.events =
                series(metrics, "watch_stream_duration_seconds", "Time to send a batch of events on a watch stream.");
        this.event = series(
                metrics,
                "watch_stream_duration_per_event_seconds",
                "Time to send a batch of events, divided by their number.");
        this.control = series(
                metrics, "control_stream_duration_seconds", "Time to send responses to create and cancel requests.");
        this.progress = series(metrics, "progress_duration_seconds", "Time to send progress notifications.");
    }

    private static HistogramSeries series(Metrics metrics, String name, String help) {
        return metrics.histogram("etcd_debugging_server_watch_send_loop_" + name, help, 0.001, 2, 14)
                .with();
    }

    long now() {
        return ticker.nanos();
    }

    /**
     * Records that messages were sent together.
     *
     * @param eventCount the number of events in them
     * @param responses whether one of them responds to a request to create or cancel a watch
     */
    void sent(long begunNanos, int eventCount, boolean responses) {
        double seconds = (ticker.nanos() - begunNanos) / 1e9;
        if (0 < eventCount) {
            events.observe(seconds);
            event.observe(seconds / eventCount);
        } else {
            (responses ? control : progress).observe(seconds);
        }
    }
}
