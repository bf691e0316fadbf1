// SPDX-License-Identifier: Apache-2.0
package org.kvorum.lease;

import org.kvorum.api.telemetry.Metrics;
import org.kvorum.api.telemetry.Metrics.Counter.CounterSeries;
import org.kvorum.api.telemetry.Metrics.Histogram.HistogramSeries;

/** The metrics of a lessor, with etcd's names. */
record LeaseSeries(CounterSeries renewals, HistogramSeries ttls) {
    static LeaseSeries of(Metrics metrics) {
        return new LeaseSeries(
                metrics.counter("etcd_debugging_lease_renewed_total", "Lease renewals at the leader.")
                        .with(),
                metrics.histogram("etcd_debugging_lease_ttl_total", "TTLs of granted leases, in seconds.", 1, 2, 24)
                        .with());
    }
}
