// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.diagnosis;

import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.stream.Stream;
import org.kvorum.api.env.CpuDelays.Cause;

/**
 * The main reason why a member could not run in the last seconds.
 *
 * @param share of the time, from 0 to 1
 */
record CpuShortage(Cause cause, double share) {
    /** From this share on, it is reported even if nothing else is slow. */
    private static final double SEVERE = 0.25;

    /**
     * Throttling also makes threads wait, and both make collections longer. So the first large cause is the real one.
     */
    static CpuShortage of(Observation seen) {
        var shares = seen.measurements().map(Measurements::cpuDelays).orElse(Map.of());
        double largest = shares.values().stream().max(Double::compare).orElse(0.0);
        var cause = Stream.of(Cause.values())
                .filter(each -> shares.getOrDefault(each, 0.0) >= largest / 2)
                .findFirst()
                .orElseThrow();
        return new CpuShortage(cause, largest);
    }

    boolean isSevere() {
        return share >= SEVERE;
    }

    /** Returns whether the time that was lost in a second is at least half of a latency, or of that second. */
    boolean explains(Duration latency) {
        return share >= Math.min(1, latency.toNanos() / 1e9) / 2;
    }

    /**
     * Returns the finding.
     *
     * @param symptoms the latencies that it explains
     */
    Finding finding(String member, Collection<String> symptoms) {
        var time = Math.round(100 * share) + "% of the time in the last seconds.";
        var problem = switch (cause) {
            case THROTTLING -> "CPU throttling: its CPU limit stopped it for up to ";
            case STARVATION -> "CPU starvation: it waited for a free CPU for up to ";
            case GC -> "JVM pauses: garbage collection stopped it for up to ";
            case SUSPENSION -> "Process pauses: it was suspended for up to ";
        };
        var advice = switch (cause) {
            case THROTTLING ->
                "Raise or remove its CPU limit: resources.limits.cpu, --cpus of the container, or CPUQuota of the unit.";
            case STARVATION -> "Move other workloads off its host, add CPUs, or raise its CPU request or CPUWeight.";
            case GC -> "Give it more memory, or reduce large requests; see docs/operate/sizing.md.";
            case SUSPENSION ->
                "Check its host for swapping, CPU steal time, and snapshots or migrations of the virtual machine.";
        };
        var effect = symptoms.isEmpty() ? "" : " This can explain its " + String.join(" and ", symptoms) + ".";
        return new Finding(Finding.Severity.WARNING, Finding.Topic.CPU, member, problem + time + effect, advice);
    }
}
