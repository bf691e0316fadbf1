// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.cluster.InitialCluster;
import org.kvorum.api.env.Futures;
import org.kvorum.api.member.Damage;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RepairReport;
import org.kvorum.api.member.RepairReport.State;
import org.kvorum.api.member.Setting;
import org.kvorum.api.member.StartException;
import org.kvorum.api.repair.IdleMember;
import org.kvorum.api.repair.Recovered;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Leads an idle member to its start: asks the others, lets the {@link RecoveryPolicy} decide, and takes the step. */
final class Recovery {
    private static final Logger LOG = LoggerFactory.getLogger(Recovery.class);
    private static final String REBUILD = "rebuild-store";
    private static final String SET_ASIDE = "set-aside";
    private static final String LEAVE = "remove-old-id";
    private static final String ADD = "add-learner";
    private static final Set<String> REPLACEMENT = Set.of(SET_ASIDE, LEAVE, ADD);
    private static final Duration ROUND = Duration.ofMillis(200);

    /** A proposal or a transfer may be lost. It is repeated after this time. */
    private static final Duration REPETITION = Duration.ofSeconds(1);

    private static final Duration REMINDER = Duration.ofSeconds(30);
    private static final Duration AGREEMENT_LASTS = Duration.ofMinutes(10);
    private static final Duration DISAGREEMENT_LASTS = Duration.ofSeconds(4);

    private final Context context;
    private final IdleMember member;
    private final MembersFile membersFile;
    private final int vainRebuilds;

    /** The member list when this process last ran a member. */
    private final List<MemberInfo> known;

    private final Survey survey;
    private final SelfRestore selfRestore;
    private final CompletableFuture<Recovered> recovered = new CompletableFuture<>();
    private final @Nullable Damage damage;
    private final String cause;
    private volatile RepairReport report;

    // The other fields belong to the loop.
    private long foundingTerm;
    private long foundingNanos;
    private Facts.Turn turn = Facts.Turn.NONE;
    private boolean comparing;

    /** The time for a hash. It grows when it has not been enough, because the size of the data is not known here. */
    private Duration patience = Duration.ofSeconds(20);

    private @Nullable Set<Long> agreeing;
    private long comparedUntilNanos;
    private @Nullable MemberInfo left;
    private long announcedId;
    private boolean hasFiles;
    private String lastAction = "";
    private long lastActionNanos;
    private int attempts;
    private String lastLine = "";
    private long lastLineNanos;

    Recovery(Context context, IdleMember member, MembersFile membersFile, List<MemberInfo> known, int vainRebuilds) {
        this.known = known;
        this.context = context;
        this.member = member;
        this.membersFile = membersFile;
        this.vainRebuilds = vainRebuilds;
        this.survey = new Survey(context, member, recovered::completeExceptionally);
        this.selfRestore = new SelfRestore(context, member);
        this.damage = member.damage().orElse(null);
        this.hasFiles = damage != null;
        this.cause = damage == null ? "the data directory is empty" : damage.finding();
        this.report = RepairReport.idle(damage == null ? State.EMPTY : State.DAMAGED, cause, isBlank());
    }

    /** Begins the rounds. Any thread. */
    CompletableFuture<Recovered> start() {
        if (damage != null) {
            LOG.atError()
                    .addKeyValue("error", cause)
                    .log("this member cannot use its data; it serves no clients until it is repaired");
        }
        member.loop().execute(this::round);
        return recovered;
    }

    /** Returns what this member tells the others. Any thread. */
    RepairReport report() {
        return report;
    }

    private void round() {
        var listed = membersFile.read();
        var founders = survey.founders();
        var unused = survey.ask(Stream.concat(listed.stream(), known.stream()).toList())
                .thenCompose(peers -> take(RecoveryPolicy.decide(facts(listed, founders, peers))))
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        recovered.completeExceptionally(Futures.unwrap(failure));
                    } else if (!recovered.isDone()) {
                        member.loop().schedule(ROUND, this::round);
                    }
                });
    }

    private Facts facts(List<MemberInfo> listed, @Nullable InitialCluster founders, List<Peer> peers) {
        var settings = context.settings();
        var rebuilds = Streak.NONE;
        for (var event : context.journal().history()) {
            rebuilds = event.action().equals(REBUILD) ? rebuilds.plus(event.time()) : rebuilds;
        }
        var self = new Facts.Self(
                settings.get(Setting.NAME),
                settings.get(Setting.INITIAL_ADVERTISE_PEER_URLS),
                settings.get(Setting.INITIAL_CLUSTER_STATE).equals("new") && !isBeingReplaced(),
                known.size() <= 1,
                membersFile.namesThisMember(listed),
                settings.get(Setting.MAX_LEARNERS),
                damage,
                hasFiles ? member.memberId() : 0,
                rebuilds,
                vainRebuilds);
        long nanos = context.nanos();
        var progress = new Facts.Progress(
                foundingTerm,
                Duration.ofNanos(nanos - foundingNanos),
                turn,
                nanos - comparedUntilNanos < 0 ? agreeing : null,
                left,
                announcedId,
                selfRestore.backup());
        return new Facts(self, progress, founders, survey.calls(), peers, context.now(), survey.waited());
    }

    /** Returns whether an earlier process has ended in the middle of a replacement: there is a cluster. */
    private boolean isBeingReplaced() {
        return context.journal().history().stream().anyMatch(event -> REPLACEMENT.contains(event.action()));
    }

    private CompletionStage<?> take(Step step) {
        if (step instanceof Step.Wait wait) {
            // A member that waits gives up its turn: it may wait for one that waits for the turn.
            turn = Facts.Turn.NONE;
            // Those that have agreed may not be the majority that ends this wait.
            comparedUntilNanos =
                    Math.min(comparedUntilNanos - context.nanos(), DISAGREEMENT_LASTS.toNanos()) + context.nanos();
            tell(wait.state(), wait.reason());
            remind(wait);
        } else if (step instanceof Step.Refuse refuse) {
            recovered.completeExceptionally(new StartException(refuse.reason()));
        } else if (step instanceof Step.Convince convince) {
            foundingNanos = foundingTerm == 0 ? context.nanos() : foundingNanos;
            foundingTerm = convince.term();
            tell(State.FOUNDING, "all founders have said that they have no data");
        } else if (step instanceof Step.FindBackup) {
            selfRestore.find().ifPresent(this::waitForBackup);
        } else if (step instanceof Step.Restore restore) {
            tell(State.EMPTY, "restoring the backup");
            selfRestore
                    .restore(restore.founders())
                    .ifPresentOrElse(this::waitForBackup, () -> recovered.complete(new Recovered.Restart()));
        } else if (step instanceof Step.Claim) {
            turn = Facts.Turn.CLAIMED;
            tell(State.REPAIRING, "beginning the repair");
        } else if (step instanceof Step.Compare compare) {
            turn = Facts.Turn.HELD;
            compare(compare.majority());
        } else if (step instanceof Step.Start start) {
            recovered.complete(start.how());
        } else {
            turn = Facts.Turn.HELD;
            return attempt(step);
        }
        return CompletableFuture.completedFuture(null);
    }

    private void waitForBackup(String reason) {
        tell(State.EMPTY, reason);
        remind(new Step.Wait(State.EMPTY, reason));
    }

    /** Does not hold up the rounds, because a member may never answer. */
    private void compare(Step.Majority majority) {
        if (comparing) {
            return;
        }
        comparing = true;
        long begunNanos = context.nanos();
        tell(State.REPAIRING, "comparing the hashes of the other members");
        // After a failure, the revision may be one that a member has compacted.
        var unused = Hashes.ask(
                        majority.healthy(),
                        agreeing == null ? majority.revision() : 0,
                        (other, revision) ->
                                member.peers().hashKv(other.peerUrls(), majority.clusterId(), revision, patience))
                .thenAcceptAsync(
                        hashes -> {
                            var group = hashes.largestGroup();
                            boolean all = group.size() == majority.healthy().size();
                            comparing = false;
                            if (patience.toNanos() <= context.nanos() - begunNanos) {
                                patience = patience.plus(patience);
                            }
                            agreeing = group;
                            comparedUntilNanos =
                                    context.nanos() + (all ? AGREEMENT_LASTS : DISAGREEMENT_LASTS).toNanos();
                        },
                        member.loop());
    }

    /** Takes a step that changes files or members. After a failure, the next round decides again. */
    private CompletionStage<?> attempt(Step step) {
        var action = step.getClass().getSimpleName();
        boolean repeated = action.equals(lastAction);
        if (repeated && context.nanos() - lastActionNanos < REPETITION.toNanos()) {
            return CompletableFuture.completedFuture(null);
        }
        lastAction = action;
        lastActionNanos = context.nanos();
        attempts++;
        CompletionStage<?> change;
        try {
            change = change(step, repeated ? (kind, what) -> {} : this::record);
        } catch (IOException e) {
            change = CompletableFuture.failedFuture(e);
        }
        return change.handleAsync(
                (done, failure) -> {
                    if (failure != null) {
                        remind(new Step.Wait(
                                report.state(), "a step has failed, and is repeated: " + Futures.unwrap(failure)));
                    }
                    return true;
                },
                member.loop());
    }

    private CompletionStage<?> change(Step step, BiConsumer<String, String> journal) throws IOException {
        if (step instanceof Step.Fetch fetch) {
            var source = RecoveryPolicy.names(Stream.of(fetch.source()));
            tell(State.REPAIRING, "getting the database of " + source);
            return member.fetchStore(fetch.source())
                    .thenAccept(folder -> folder.ifPresent(aside -> rebuilt("the database of " + source, aside)));
        }
        if (step instanceof Step.Replay) {
            rebuilt("the log", member.setAside(Damage.Part.STORE));
            return CompletableFuture.completedFuture(null);
        }
        if (hasFiles) {
            var folder = member.setAside(Damage.Part.LOG);
            hasFiles = false;
            record(SET_ASIDE, "moved the data of this member to " + folder);
        }
        if (step instanceof Step.Leave leave) {
            left = leave.old();
            journal.accept(LEAVE, "removing member " + Long.toHexString(left.id()) + ", which has forgotten its votes");
            return member.proposeVacancy(
                    through(leave.majority()),
                    leave.majority().clusterId(),
                    leave.old().id());
        }
        if (step instanceof Step.Add add) {
            journal.accept(
                    ADD, "adding a learner at " + String.join(",", add.learner().peerUrls()));
            return member.proposeLearner(through(add.majority()), add.majority().clusterId(), add.learner());
        }
        var announce = (Step.Announce) step;
        announcedId = announce.id();
        return member.proposeStart(
                through(announce.majority()), announce.majority().clusterId(), announce.id());
    }

    /** Each attempt goes through another member. */
    private MemberInfo through(Step.Majority majority) {
        return majority.healthy().get(attempts % majority.healthy().size());
    }

    private void rebuilt(String source, Path aside) {
        record(REBUILD, "rebuilding the store from " + source + "; the old one is in " + aside);
        recovered.complete(new Recovered.Restart());
    }

    private void record(String action, String what) {
        tell(State.REPAIRING, what);
        context.journal().record(action, what + "; the cause: " + cause);
    }

    private void tell(State state, String detail) {
        report = RepairReport.idle(state, detail + " (" + cause + ")", isBlank());
    }

    /** Returns whether this member has nothing against an empty cluster. */
    private boolean isBlank() {
        return damage == null && (foundingTerm != 0 || selfRestore.backup() == Facts.Backup.NONE);
    }

    /** Logs what the member waits for, when that changes and now and then. The first moments are always a wait. */
    private void remind(Step.Wait wait) {
        boolean due = !wait.reason().equals(lastLine) || REMINDER.toNanos() < context.nanos() - lastLineNanos;
        if (due && 2 <= survey.waited().toSeconds()) {
            lastLine = wait.reason();
            lastLineNanos = context.nanos();
            (wait.state() == State.HELD_BACK ? LOG.atError() : LOG.atWarn())
                    .addKeyValue("reason", wait.reason())
                    .addKeyValue("cause", cause)
                    .log("this member waits before it starts");
        }
    }
}
