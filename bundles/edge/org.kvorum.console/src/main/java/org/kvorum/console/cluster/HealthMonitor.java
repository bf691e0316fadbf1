// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.kvorum.admin.diagnosis.ClusterObservations;
import org.kvorum.admin.doctor.Doctor;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.env.Environment;
import org.kvorum.api.member.ClusterHealth;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.RequestException;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.text.Json;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the health check of {@code doctor} while pages request it. All pages share one. Thread-safe. */
public final class HealthMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HealthMonitor.class);

    /** A request for an older report starts the next check. */
    private static final long FRESH_NANOS = Duration.ofSeconds(2).toNanos();

    /** A request for an older report waits for the next check. */
    private static final long USABLE_NANOS = Duration.ofSeconds(6).toNanos();

    private final KvorumMember member;
    private final Environment environment;
    private final StatusSource own;

    // the following state is guarded by this object
    /** A check blocks its thread. Created for the first one. */
    private @Nullable EventLoop examiner;

    private @Nullable CompletableFuture<HealthReport> running;
    private @Nullable HealthReport last;
    private long lastNanos;
    private boolean closed;

    public HealthMonitor(KvorumMember member, Environment environment, StatusSource own) {
        this.member = member;
        this.environment = environment;
        this.own = own;
    }

    /**
     * Returns the health of the cluster, as it was at most a few seconds ago.
     *
     * @param names whether the client may see the names of prefixes
     */
    public CompletionStage<Json> current(boolean names) {
        return report().thenApply(report ->
                report.json(names).put("now", environment.clock().millis()));
    }

    private synchronized CompletableFuture<HealthReport> report() {
        if (closed) {
            return RequestException.failed(ErrorCode.STOPPED);
        }
        if (last != null
                && !last.faults().containsAll(faults(member.diagnostics().health()))) {
            last = null;
        }
        long age = environment.ticker().nanos() - lastNanos;
        if (last != null && age < FRESH_NANOS) {
            return CompletableFuture.completedFuture(last);
        }
        if (examiner == null) {
            examiner = environment.newEventLoop("console-doctor", failure -> LOG.error("the doctor failed", failure));
        }
        if (running == null || running.isDone()) {
            running = CompletableFuture.supplyAsync(this::examine, examiner);
        }
        return last != null && age < USABLE_NANOS ? CompletableFuture.completedFuture(last) : running;
    }

    /**
     * Returns a tag for each fault in a view. A report is outdated as soon as there is a fault that it did not know.
     */
    static List<String> faults(ClusterHealth view) {
        var faults = new ArrayList<String>();
        for (var one : view.members()) {
            if (!view.works(one.id()) || view.cannotCommit(one.id())) {
                faults.add(ClusterView.id(one.id()));
            }
            view.members().stream()
                    .filter(other -> one.id() < other.id()
                            && view.link(one.id(), other.id()).quality().isFaulty())
                    .forEach(other -> faults.add(ClusterView.id(one.id()) + "-" + ClusterView.id(other.id())));
        }
        return faults;
    }

    private HealthReport examine() {
        var faults = faults(member.diagnostics().health());
        var statusSources = new StatusSources(member, member.cluster().members(), own);

        var start = environment.clock().instant();
        long startNanos = environment.ticker().nanos();
        ClusterObservations facts;
        try (var doctor = new Doctor(
                statusSources,
                statusSources.endpoints(),
                StatusSource.TIMEOUT,
                () -> start.plusNanos(environment.ticker().nanos() - startNanos))) {
            facts = doctor.examine(false);
        }
        var report = new HealthReport(facts, member.memberId(), faults);
        synchronized (this) {
            last = report;
            lastNanos = environment.ticker().nanos();
        }
        return report;
    }

    /** Waits for a running check. */
    @Override
    public void close() {
        EventLoop started;
        synchronized (this) {
            closed = true;
            started = examiner;
        }
        if (started != null) {
            started.close();
        }
    }
}
