// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.apply;

import java.util.HashMap;
import java.util.Map;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.command.Command;
import org.kvorum.command.Envelope;
import org.kvorum.command.LeaseGrantRequest;
import org.kvorum.command.LeaseRevokeRequest;
import org.kvorum.command.RequestText;
import org.kvorum.concurrent.Ticker;
import org.kvorum.raft.Outcome;

/** Counts and times the commands of the next executor, and reports slow ones. Apply loop only. */
public final class MeteredExecutor implements CommandExecutor {
    private static final double NANOS_PER_SECOND = 1e9;

    private final CommandExecutor next;
    private final Ticker ticker;
    private final RequestTimes times;
    private final Metrics.Histogram durations;
    private final Map<Class<? extends Command>, Metrics.Histogram.HistogramSeries> succeeded = new HashMap<>();
    private final Map<Class<? extends Command>, Metrics.Histogram.HistogramSeries> failed = new HashMap<>();
    private final Metrics.Counter.CounterSeries grants;
    private final Metrics.Counter.CounterSeries revokes;

    public MeteredExecutor(CommandExecutor next, Ticker ticker, RequestTimes times, Metrics metrics) {
        this.next = next;
        this.ticker = ticker;
        this.times = times;
        this.durations = metrics.histogram(
                "etcd_server_apply_duration_seconds",
                "Time to apply a log entry.",
                0.0001,
                2,
                20,
                "version",
                "op",
                "success");
        this.grants = metrics.counter("etcd_debugging_lease_granted_total", "Leases granted.")
                .with();
        this.revokes = metrics.counter("etcd_debugging_lease_revoked_total", "Leases revoked.")
                .with();
    }

    @Override
    public Outcome execute(Envelope request, long index, boolean wanted) {
        var command = request.command();
        long start = ticker.nanos();
        var outcome = next.execute(request, index, wanted);
        long nanos = ticker.nanos() - start;
        series(command, outcome instanceof Outcome.Done).observe(nanos / NANOS_PER_SECOND);
        if (outcome instanceof Outcome.Done) {
            count(command);
        }
        times.check("", command, outcome instanceof Outcome.Done done ? done.result() : null, nanos);
        return outcome;
    }

    private void count(Command command) {
        if (command instanceof LeaseGrantRequest) {
            grants.increment();
        } else if (command instanceof LeaseRevokeRequest) {
            revokes.increment();
        }
    }

    private Metrics.Histogram.HistogramSeries series(Command command, boolean success) {
        // no computeIfAbsent: a capturing lambda is slow until the optimizing compiler has run
        var known = success ? succeeded : failed;
        var series = known.get(command.getClass());
        if (series == null) {
            series = durations.with("v3", RequestText.name(command.getClass()), Boolean.toString(success));
            known.put(command.getClass(), series);
        }
        return series;
    }
}
