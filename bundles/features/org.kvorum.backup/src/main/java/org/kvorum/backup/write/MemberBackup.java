// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.write;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.DoubleSupplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.assembly.PartSource;
import org.kvorum.api.backup.BackupException;
import org.kvorum.api.backup.RecoveryTarget;
import org.kvorum.api.backup.Timeline;
import org.kvorum.api.backup.TimelineLister;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.cluster.MembershipFactory;
import org.kvorum.api.env.Environment;
import org.kvorum.api.env.MemoryBudget;
import org.kvorum.api.env.MemoryBudget.Share;
import org.kvorum.api.extension.MemberExtension;
import org.kvorum.api.extension.SupervisedMember;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.member.BackupRange;
import org.kvorum.api.member.BackupStatus;
import org.kvorum.api.member.RequestException;
import org.kvorum.api.member.RevisionTimes;
import org.kvorum.api.offline.OfflineTools;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.backup.format.Catalog;
import org.kvorum.backup.format.EncryptionKeys;
import org.kvorum.backup.read.MemberReader;
import org.kvorum.backup.read.Repository;
import org.kvorum.command.RangeRequest;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.concurrent.Futures;
import org.kvorum.raft.Entry;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;

/** The backup of one running member. See {@link MemberExtension}. */
public final class MemberBackup implements MemberExtension {
    private static final long BACKLOG_BYTES_MIN = 1 << 20;
    private static final long BACKLOG_BYTES_MAX = 512 << 20;
    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(2);

    /** A call to a hard mount of NFS cannot be cancelled. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private static final long LATE_NANOS = Duration.ofSeconds(30).toNanos();

    /** Longer than a usual election. */
    private static final long CUT_OFF_NANOS = Duration.ofSeconds(5).toNanos();

    private final MemberSettings settings;
    private final long initialId;
    private final BackupOptions options;
    private final Environment environment;
    private final Metrics metrics;
    private final SteadyClock clock;
    private final EncryptionKeys keys;
    private final Backlog backlog;
    private final ProblemReporter problems;

    // One connection for each loop, so that a failure in one does not abort the others.
    private final Catalog logs;
    private final Catalog snapshots;
    private final Repository repository;

    private final List<String> gauges = new ArrayList<>();
    private final AtomicReference<@Nullable Running> running = new AtomicReference<>();

    private record Running(
            Shipper shipper, SnapshotWriter snapshotWriter, MemberReader reader, EventLoop logLoop, EventLoop guard) {}

    /**
     * Checks the flags, but makes no call to the target.
     *
     * @throws BackupException if the URL or a key is wrong
     */
    public MemberBackup(
            MemberSettings settings, long snapshotLogBytes, PartSource parts, OfflineTools tools, Metrics metrics)
            throws BackupException {
        var url = settings.get(Setting.BACKUP_TO);
        this.settings = settings;
        this.metrics = metrics;
        initialId = initialId(settings, parts.part(MembershipFactory.class));
        options = BackupOptions.of(settings, snapshotLogBytes);
        environment = parts.part(Environment.class);
        keys = new EncryptionKeys(
                settings.get(Setting.BACKUP_RECIPIENTS),
                settings.get(Setting.BACKUP_IDENTITY_FILE),
                environment.disk());
        keys.check();
        logs = new Catalog(url, parts);
        snapshots = new Catalog(url, parts);
        repository = new Repository(new Repository.Means(new Catalog(url, parts), keys, environment, tools, true));
        var memory = environment.memory();
        clock = new SteadyClock(environment.clock(), environment.ticker());
        backlog = new Backlog(clock, environment.ticker(), () -> backlogBytesMax(memory));
        problems = new ProblemReporter(url, environment.ticker(), metrics);
    }

    private static long initialId(MemberSettings settings, MembershipFactory memberships) {
        var self = "self=" + String.join(",self=", settings.get(Setting.INITIAL_ADVERTISE_PEER_URLS));
        var discovery = settings.get(Setting.DISCOVERY_TOKEN);
        var token = discovery.isEmpty() ? settings.get(Setting.INITIAL_CLUSTER_TOKEN) : discovery;
        return memberships.initial(self, token).members().get(0).id();
    }

    /** The backlog borrows what the data does not use, so that it never makes the member reject a write. */
    private static long backlogBytesMax(MemoryBudget memory) {
        long free = (memory.bytes(Share.DATA) - memory.dataBytes()) / 2;
        return Math.max(BACKLOG_BYTES_MIN, Math.min(Math.min(free, memory.part(Share.DATA) / 4), BACKLOG_BYTES_MAX));
    }

    @Override
    public void start(SupervisedMember source) {
        var written = metrics.counter(
                "kvorum_backup_written_bytes_total", "Total number of bytes written to the backup.", "kind");
        var context = new BackupContext(
                settings, initialId, options, environment, clock, keys, backlog, problems, written, source);
        var logLoop = newLoop("kvorum-backup-log");
        var guard = newLoop("kvorum-backup-guard");
        var snapshotWriter = new SnapshotWriter(context, snapshots, newLoop("kvorum-backup-snapshot"), guard);
        var reader =
                new MemberReader(repository, settings.ownDirectory().resolve("scratch"), newLoop("kvorum-backup-read"));
        var shipper = new Shipper(context, logs, logLoop, snapshotWriter, reader);
        running.set(new Running(shipper, snapshotWriter, reader, logLoop, guard));
        measure();
        shipper.start();
        guard.execute(new ClusterProbe(context, guard)::run);
    }

    private EventLoop newLoop(String name) {
        return environment.newEventLoop(
                name,
                failure -> problems.failed(
                        ProblemReporter.Step.LOOP,
                        "run the backup, which is stopped until the member restarts",
                        failure));
    }

    private void measure() {
        long started = clock.millis();
        gauge(
                "lag_seconds",
                "Backup lag: the age of the oldest write that is not in the backup yet.",
                () -> lagNanos() / 1e9);
        gauge("writing", "1 if this member writes the backup, 0 if not.", () -> status().writing() ? 1 : 0);
        gauge(
                "problems",
                "Number of current backup problems.",
                () -> status().problems().size());
        gauge("backlog_bytes", "Memory used by Raft log entries that are buffered for the backup.", () ->
                (double) backlog.bytes());
        gauge(
                "last_snapshot_timestamp_seconds",
                "Timestamp of the latest snapshot in the backup; 0 if there is none.",
                () -> status().lastSnapshot().map(Instant::toEpochMilli).orElse(0L) / 1e3);
        if (options.verifies()) {
            gauge(
                    "verification_age_seconds",
                    "Time since the last backup verification, or since startup if there was none.",
                    () -> (clock.millis()
                                    - status().lastVerification()
                                            .map(Instant::toEpochMilli)
                                            .orElse(started))
                            / 1e3);
        }
    }

    private void gauge(String name, String help, DoubleSupplier value) {
        gauges.add("kvorum_backup_" + name);
        metrics.gauge("kvorum_backup_" + name, help, List.of(), value);
    }

    @Override
    public void applied(Entry entry, long revision) {
        backlog.add(entry, revision);
    }

    private Optional<Shipper> shipper() {
        return Optional.ofNullable(running.get()).map(Running::shipper);
    }

    /** A member that stands by learns only at its next poll that the target has an entry. */
    private long lagNanos() {
        boolean writing = shipper().filter(Shipper::isWriting).isPresent();
        return Math.max(cutOffNanos(), backlog.lagNanos() - (writing ? 0 : options.pollNanos()));
    }

    /** Returns for how long this member may have missed writes; 0 if it follows its cluster. */
    private long cutOffNanos() {
        long nanos = backlog.unconfirmedNanos();
        return nanos < CUT_OFF_NANOS ? 0 : nanos;
    }

    @Override
    public <T> Optional<T> status(Class<T> type) {
        if (type == BackupStatus.class) {
            return Optional.of(type.cast(status()));
        }
        return type == TimelineLister.class
                ? Optional.of(type.cast((TimelineLister) this::timelines))
                : Optional.empty();
    }

    private BackupStatus status() {
        var recent = shipper().flatMap(Shipper::recent);
        var found = new ArrayList<>(problems.all());
        long lag = lagNanos();
        if (0 < cutOffNanos()) {
            found.add(
                    "this member cannot reach a leader, or is far behind it, so the backup may lack the latest writes");
        }
        if (found.isEmpty()
                && (options.logInterval().toNanos() + LATE_NANOS < lag
                        || shipper().filter(Shipper::isStale).isPresent())) {
            found.add("the backup target is unreachable, or too slow for the write rate");
        }
        shipper().map(Shipper::findings).ifPresent(found::addAll);
        return new BackupStatus(
                logs.url(),
                recent.map(contents -> contents.name().id()).orElse(""),
                shipper().filter(Shipper::isWriting).isPresent(),
                Duration.ofNanos(lag),
                recent.flatMap(contents -> contents.newest(_ -> true))
                        .map(snapshot -> snapshot.name().made()),
                recent.flatMap(contents -> MaintenanceScheduler.lastVerification(contents, clock.instant())),
                found,
                problems.recentGap());
    }

    private CompletableFuture<List<Timeline>> timelines() {
        var now = running.get();
        return now == null
                ? CompletableFuture.failedFuture(new BackupException("the backup is not running on this member"))
                : now.reader.timelines();
    }

    @Override
    public Optional<CompletableFuture<RangeResult.Rows>> rangeHistory(
            BackupRange request, RangeRequest page, RevisionTimes times) {
        return Optional.of(range(request.recoveryTarget(), page, times)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        Futures.unwrap(failure) instanceof BackupException unreadable
                                ? new RequestException(
                                        ErrorCode.BACKUP_UNREADABLE, String.valueOf(unreadable.getMessage()))
                                : failure)));
    }

    private CompletableFuture<RangeResult.Rows> range(
            RecoveryTarget recoveryTarget, RangeRequest request, RevisionTimes times) {
        var now = running.get();
        var timeline = shipper().flatMap(Shipper::recent);
        if (now == null || timeline.isEmpty()) {
            return CompletableFuture.failedFuture(
                    new BackupException("this member has not found its backup at " + logs.url() + " yet"));
        }
        return now.reader.range(timeline.get().name(), recoveryTarget, request, times);
    }

    /** Writes the last entries if that is quick. */
    @Override
    public void stop() {
        var ending = running.getAndSet(null);
        if (ending != null) {
            gauges.forEach(metrics::remove);
            ending.snapshotWriter.abort();
            ending.guard.schedule(FLUSH_TIMEOUT, logs::close);
            ending.logLoop.execute(ending.shipper::flush);
            ending.logLoop.close(STOP_TIMEOUT);
            ending.snapshotWriter.close(STOP_TIMEOUT);
            ending.reader.close(STOP_TIMEOUT);
            ending.guard.close();
        }
        logs.close();
        snapshots.close();
        repository.close();
    }
}
