// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.cluster.InitialCluster;
import org.kvorum.api.extension.RecoveringMember;
import org.kvorum.api.extension.RecoveryOutcome;
import org.kvorum.api.member.Corruption;
import org.kvorum.api.member.MaintenanceStatus;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RepairReport;
import org.kvorum.api.member.RepairReport.State;
import org.kvorum.api.member.StartException;
import org.kvorum.api.member.StepProgress;
import org.kvorum.api.transport.LogDigest;
import org.kvorum.api.transport.PeerObservation;
import org.kvorum.api.transport.PeerUnavailableException;
import org.kvorum.concurrent.Futures;
import org.kvorum.settings.Setting;
import org.kvorum.text.FileFailure;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Drives the recovery of a member until it can start. Each round queries the other members, reads the data directory
 * again, lets the {@link RecoveryPolicy} decide, and takes that step. Its states are the {@link Phase}s; what must
 * survive a restart is in the {@link RepairState}.
 */
final class RecoveryDriver {
    private static final Logger LOG = LoggerFactory.getLogger(RecoveryDriver.class);
    private static final Duration ROUND = Duration.ofMillis(200);
    private static final Duration BLOCKED_ROUND = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration REMINDER = Duration.ofSeconds(30);

    /** For this long, it is not a reason for a warning that an empty member waits for the others. */
    private static final Duration FIRST_START = Duration.ofMinutes(5);

    /** The same, if a peer fails in another way than by refusing connections. */
    private static final Duration SLOW_PEER = Duration.ofSeconds(5);

    private final RepairContext context;
    private final RecoveringMember member;
    private final MembersFile membersFile;
    private final Flags flags;

    /** The member list when this process last ran a member, or else that in its store. */
    private final List<MemberInfo> known;

    private final PeerPoller poller;
    private final PeerHashes hashes;
    private final AutoRestore selfRestore;
    private final CompletableFuture<RecoveryOutcome> recovered = new CompletableFuture<>();
    private final @Nullable Corruption corruption;
    private final String cause;
    private final long salt;
    private final long nonce;

    private volatile Status status;

    // These fields belong to the loop.
    private @Nullable InitialCluster initialMembers;
    private Phase phase = new Phase.Waiting();
    private RetryState attempts = RetryState.NONE;
    private Optional<RepairReport.Request> request = Optional.empty();
    private Line logged = new Line("", Level.INFO, 0);

    private record Status(
            State state,
            String detail,
            boolean blank,
            long announcedClusterId,
            String error,
            Optional<RepairReport.Request> request) {}

    private record Line(String reason, Level level, long nanos) {}

    RecoveryDriver(
            RepairContext context,
            RecoveringMember member,
            MembersFile membersFile,
            Flags flags,
            List<MemberInfo> known,
            LastBackup backup) {
        var state = context.state().get();
        this.context = context;
        this.member = member;
        this.membersFile = membersFile;
        this.flags = flags;
        this.known = known.isEmpty() ? member.storedMembers() : known;
        this.poller = new PeerPoller(context, member);
        this.hashes = new PeerHashes(context, member);
        this.selfRestore = new AutoRestore(context, backup);
        // A directory that has been part of a cluster is never mistaken for a new one.
        this.corruption = member.corruption()
                .orElse(
                        state.clusterId() == 0
                                ? null
                                : new Corruption(
                                        Corruption.Part.LOG,
                                        "the WAL and the database are missing, but "
                                                + context.state().path()
                                                + " shows that this directory belongs to cluster "
                                                + Long.toHexString(state.clusterId())));
        this.cause = corruption == null ? "the data directory is empty" : corruption.finding();
        this.salt = state.salt() != 0
                ? state.salt()
                : context.environment().random().nextLong() | 1;
        this.status = status(corruption == null ? State.EMPTY : State.CORRUPT, cause, "");
        this.nonce = context.environment().random().nextLong();
    }

    /** Begins the rounds. Any thread. */
    CompletableFuture<RecoveryOutcome> start() {
        if (corruption != null && corruption.part() != Corruption.Part.MEMBERSHIP) {
            LOG.atError()
                    .addKeyValue("error", cause)
                    .log("this member cannot use its data; it serves no clients until it is repaired");
        }
        member.loop().execute(() -> {
            // With a static list, a join needs no search either.
            var begun =
                    flags.joins() && !flags.discovers() ? poller.discover() : CompletableFuture.completedFuture(null);
            var _ = begun.whenComplete((found, failure) -> member.loop().execute(this::round));
        });

        return recovered;
    }

    /** Returns what this member reports to its peers. Any thread. */
    RepairReport report() {
        var now = status;
        return new RepairReport(
                0,
                now.state(),
                now.detail(),
                member.term(),
                now.blank(),
                RepairReport.Data.NONE,
                false,
                false,
                RepairReport.Cluster.of(now.announcedClusterId()),
                MaintenanceStatus.NONE,
                now.state() == State.REPAIRING
                        ? member.incomingSnapshot().orError(now.error())
                        : StepProgress.NONE.orError(now.error()),
                now.request());
    }

    private void round() {
        var listed = membersFile.read();
        try {
            initialMembers = poller.initialMembers();
        } catch (CompletionException e) {
            recovered.completeExceptionally(Futures.unwrap(e));
            return;
        }
        var _ = poller.ask(Stream.concat(listed.stream(), known.stream()).toList(), initialMembers)
                .thenCompose(peers ->
                        logsOf(peers).thenComposeAsync(logs -> take(decide(facts(listed, peers, logs))), member.loop()))
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        recovered.completeExceptionally(Futures.unwrap(failure));
                    } else if (!recovered.isDone()) {
                        member.loop()
                                .schedule(
                                        status.state() == State.BLOCKED || status.state() == State.BACKOFF
                                                ? BLOCKED_ROUND
                                                : ROUND,
                                        this::round);
                    }
                });
    }

    private CompletableFuture<Map<List<String>, LogDigest>> logsOf(List<PeerObservation> peers) {
        return PeerQueries.of(
                peers.stream()
                        .filter(peer -> member.memberId() != 0)
                        .map(PeerObservation::urls)
                        .toList(),
                urls -> member.peers().logDigest(urls, TIMEOUT).thenApply(Optional::of));
    }

    /** The data directory is read after the other members have responded, so immediately before the step. */
    private RecoveryStep decide(RecoveryInput facts) {
        try {
            if (member.hasChanged()) {
                LOG.info("the data directory has changed; reading it again");
                return new RecoveryStep.Start(new RecoveryOutcome.Restart());
            }
        } catch (IOException e) {
            return new RecoveryStep.Wait(State.BLOCKED, "cannot read the data directory: " + FileFailure.text(e));
        }
        if (attempts.isBackingOff(context.nanos())) {
            return new RecoveryStep.Wait(
                    State.BLOCKED,
                    "a repair step keeps failing, and is retried in "
                            + attempts.backoff().toSeconds() + " s: " + attempts.error());
        }
        boolean compared =
                facts.peers().stream().anyMatch(peer -> peer.current() && peer.clusterId() == member.clusterId());
        return HistoryPolicy.decide(facts)
                .orElseGet(() -> compared && member.hasReceivedStore()
                        ? new RecoveryStep.Install()
                        : RecoveryPolicy.decide(facts));
    }

    private RecoveryInput facts(
            List<MemberInfo> listed, List<PeerObservation> peers, Map<List<String>, LogDigest> logs) {

        var settings = context.settings();
        var state = context.state().get();
        boolean hasWal = member.memberId() != 0;
        var data = new RecoveryInput.Data(
                hasWal ? member.clusterId() : state.clusterId(),
                hasWal ? member.memberId() : member.corruption().isPresent() ? state.memberId() : 0,
                hasWal && corruption != null && corruption.part() == Corruption.Part.STORE,
                context.environment().disk().freeBytes(settings.dataDirectory()).orElse(Long.MAX_VALUE),
                state,
                member.hasWal()
                        ? RecoveryInput.Files.WITH_WAL
                        : member.corruption().isPresent() ? RecoveryInput.Files.WITHOUT_WAL : RecoveryInput.Files.NONE,
                member.logDigest(),
                member.storedMembers());
        var self = new RecoveryInput.Self(
                settings.get(Setting.NAME),
                settings.get(Setting.INITIAL_ADVERTISE_PEER_URLS),
                flags,
                known.size() <= 1,
                listed,
                settings.get(Setting.MAX_LEARNERS),
                corruption,
                data);
        var progress = new RecoveryInput.Progress(
                phase, context.nanos(), salt, nonce, hashes.agreeing(), selfRestore.backup());
        return new RecoveryInput(
                self, progress, initialMembers, poller.calls(), peers, logs, context.now(), poller.waited());
    }

    private CompletionStage<?> take(RecoveryStep step) {
        if (step instanceof RecoveryStep.Convince) {
            // After a crash, this member must not announce a second cluster ID.
            context.state().note(state -> state.bootstrapping(salt));
        }
        phase = phase.after(step, context.nanos());
        request = Optional.empty();
        switch (step) {
            case RecoveryStep.RequestApproval approval -> {
                request = Optional.of(new RepairReport.Request(
                        approval.token(), context.settings().get(Setting.NAME), member.summary()));
                hashes.expireSoon();
                waitFor(approval.state(), approval.reason());
            }
            case RecoveryStep.Wait wait -> {
                hashes.expireSoon();
                waitFor(wait.state(), wait.reason());
            }
            case RecoveryStep.Refuse refuse -> recovered.completeExceptionally(new StartException(refuse.reason()));
            case RecoveryStep.Convince _ ->
                tell(State.BOOTSTRAP, "all initial members have reported that they have no data");
            case RecoveryStep.FindBackup _ -> selfRestore.find().ifPresent(reason -> waitFor(State.EMPTY, reason));
            case RecoveryStep.Restore restore -> {
                tell(State.EMPTY, "restoring the backup");
                selfRestore
                        .restore(restore.initialMembers(), () -> recovered.complete(new RecoveryOutcome.Restart()))
                        .ifPresent(reason -> waitFor(State.EMPTY, reason));
            }
            case RecoveryStep.Claim _ -> tell(State.REPAIRING, "starting the repair");
            case RecoveryStep.Compare compare -> {
                tell(State.REPAIRING, "comparing the hashes of the other members");
                hashes.compare(compare.healthyQuorum());
            }
            case RecoveryStep.Start start -> recovered.complete(start.how());
            case RecoveryStep.Change change -> {
                if (attempts.isDue(change, context.nanos())) {
                    return attempt(change);
                }
            }
        }
        return CompletableFuture.completedFuture(null);
    }

    /** After a failure, the next round decides again. */
    private CompletionStage<?> attempt(RecoveryStep.Change step) {
        boolean retry = attempts.isRetry(step);
        attempts = attempts.begun(step, context.nanos());
        CompletionStage<?> change;
        try {
            change = change(step, retry ? (kind, what) -> tell(State.REPAIRING, what) : this::record);
        } catch (IOException e) {
            change = CompletableFuture.failedFuture(e);
        }
        return change.handleAsync(
                (done, failure) -> {
                    if (failure == null) {
                        attempts = attempts.succeeded();
                    } else {
                        attempts = attempts.failed(reason(step, Futures.unwrap(failure)), context.nanos());
                        remind(State.REPAIRING, "a repair step failed and will be retried: " + attempts.error());
                    }
                    return true;
                },
                member.loop());
    }

    private CompletionStage<?> change(RecoveryStep.Change step, BiConsumer<String, String> journal) throws IOException {
        return switch (step) {
            case RecoveryStep.Fetch fetch -> {
                tell(State.REPAIRING, fetch.task());
                yield member.fetchStore(fetch.source());
            }
            case RecoveryStep.Install _ -> rebuilt("a snapshot of another member", member.installStore());
            case RecoveryStep.Replay _ -> rebuilt("the WAL", member.quarantine(Corruption.Part.STORE, false));
            case RecoveryStep.SetFinding set -> {
                member.setFinding(set.finding());
                if (set.finding() == null) {
                    record("resume", "starting again, because the logs of all voters belong to one history");
                }
                recovered.complete(new RecoveryOutcome.Restart());
                yield recovered;
            }
            case RecoveryStep.Leave leave -> {
                long clusterId = leave.healthyQuorum().clusterId();
                quarantine(
                        clusterId,
                        state -> state.replacing(clusterId, leave.old().id(), leave.mark()));
                journal.accept(
                        "remove-old-id",
                        "removing member " + Long.toHexString(leave.old().id()) + ", which has lost its Raft state");
                yield member.proposePendingReplacement(
                        through(leave.healthyQuorum()), clusterId, leave.old().id());
            }
            case RecoveryStep.Add add -> {
                long clusterId = add.healthyQuorum().clusterId();
                quarantine(clusterId, state -> state.replacing(clusterId, state.memberId(), add.mark()));
                journal.accept("add-learner", "adding a learner at " + String.join(",", add.urls()));
                // If an earlier attempt succeeds after all, this one is rejected for its URLs.
                var learner =
                        new MemberInfo(context.environment().random().nextLong() | 1, "", add.urls(), List.of(), true);
                yield member.proposeLearner(through(add.healthyQuorum()), clusterId, learner, add.mark());
            }
            case RecoveryStep.Announce announce -> {
                long clusterId = announce.healthyQuorum().clusterId();
                quarantine(clusterId, state -> state.joining(clusterId));
                yield member.proposeStart(through(announce.healthyQuorum()), clusterId, announce.id());
            }
        };
    }

    /** The state comes first: after a crash, an empty directory without it would need another approval. */
    private void quarantine(long clusterId, UnaryOperator<RepairState> change) throws IOException {
        var found = member.corruption();
        // Only the corrupt WAL of a known member of this cluster is no reason for a warning.
        boolean doubtful = found.filter(Corruption::intact).isPresent()
                || member.clusterId() != 0
                || context.state().get().clusterId() != clusterId;
        context.state().update(change);
        if (found.isPresent()) {
            record(
                    "quarantine",
                    "quarantined the data of this member in " + member.quarantine(Corruption.Part.LOG, doubtful));
        }
    }

    /** If this member could not save a snapshot, it knows the cause better than the sender. */
    private String reason(RecoveryStep.Change step, Throwable failure) {
        var text = failure instanceof IOException io
                ? FileFailure.text(io)
                : Objects.requireNonNullElse(failure.getMessage(), failure.toString());
        var transfer = step instanceof RecoveryStep.Fetch ? member.incomingSnapshot() : StepProgress.NONE;
        return transfer.orError(step.task() + ": " + text).error();
    }

    /** Each attempt goes through another member. */
    private MemberInfo through(RecoveryStep.HealthyQuorum healthyQuorum) {
        return healthyQuorum
                .healthy()
                .get(attempts.count() % healthyQuorum.healthy().size());
    }

    private CompletionStage<?> rebuilt(String source, Path quarantine) {
        context.state().note(state -> state.rebuilt(context.now()));
        record(
                "rebuild-store",
                "rebuilding the database from " + source + "; the old one is quarantined in " + quarantine);
        recovered.complete(new RecoveryOutcome.Restart());
        return recovered;
    }

    private void record(String action, String what) {
        tell(State.REPAIRING, what);
        context.journal().record(action, what + "; cause: " + cause);
    }

    private void waitFor(State state, String reason) {
        var errors = poller.failures().values().stream()
                .map(failure -> "; " + failure.getMessage())
                .sorted()
                .collect(Collectors.joining());
        tell(state, reason + errors);
        remind(state, reason + errors);
    }

    private void tell(State state, String detail) {

        // A member that waits for another reason must report that reason, and not an earlier error.
        var error =
                state == State.REPAIRING || attempts.isBackingOff(context.nanos()) ? attempts.persistentError() : "";
        status = status(state, detail + " (" + cause + ")", error);
    }

    private Status status(State state, String detail, String error) {
        long announced = phase instanceof Phase.Bootstrapping agreed ? agreed.clusterId() : 0;
        return new Status(state, detail, isBlank(), announced, error, request);
    }

    /** Returns whether this member allows bootstrapping an empty cluster. */
    private boolean isBlank() {
        return corruption == null
                && context.state().get().clusterId() == 0
                && (phase instanceof Phase.Bootstrapping || selfRestore.backup() == RecoveryInput.Backup.NONE);
    }

    /** Logs what the member waits for, when that changes and periodically. Each recovery begins with a short wait. */
    private void remind(State state, String reason) {
        // The initial members of a new cluster are started one after another.
        boolean onlyDown = poller.failures().values().stream()
                .allMatch(failure -> failure instanceof PeerUnavailableException peer
                        && peer.kind() == PeerUnavailableException.Kind.REFUSED);
        boolean normal = state == State.EMPTY
                && isBlank()
                && request.isEmpty()
                && poller.waited().compareTo(onlyDown ? FIRST_START : SLOW_PEER) < 0;
        var level = state == State.BACKOFF || state == State.BLOCKED ? Level.ERROR : normal ? Level.INFO : Level.WARN;
        boolean due = !reason.equals(logged.reason())
                || level != logged.level()
                || REMINDER.toNanos() < context.nanos() - logged.nanos();
        if (due && 2 <= poller.waited().toSeconds()) {
            logged = new Line(reason, level, context.nanos());
            LOG.atLevel(level)
                    .addKeyValue("reason", reason)
                    .addKeyValue("cause", cause)
                    .log("startup of this member is delayed");
        }
    }
}
