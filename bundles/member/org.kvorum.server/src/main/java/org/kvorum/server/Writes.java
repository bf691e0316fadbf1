// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.AuthStore;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.env.FailPoint;
import org.kvorum.api.env.MemoryBudget.Share;
import org.kvorum.api.kv.ErrorCode;
import org.kvorum.api.kv.RequestChecks;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.api.member.RequestException;
import org.kvorum.api.telemetry.Tracing;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.AlarmRequest;
import org.kvorum.command.ClusterMemberAttrSet;
import org.kvorum.command.Command;
import org.kvorum.command.Envelope;
import org.kvorum.command.LeaseGrantRequest;
import org.kvorum.command.PutRequest;
import org.kvorum.server.apply.Alarms;
import org.kvorum.server.lease.LeaseExpiry;
import org.kvorum.server.log.AttendedProposal;
import org.kvorum.server.log.UnattendedProposal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the limits for commands and proposes them to the consensus. The answer completes when the command is applied
 * on this member. Thread-safe.
 */
final class Writes implements LeaseExpiry.Log {
    private static final Logger LOG = LoggerFactory.getLogger(Writes.class);

    /**
     * Refuses requests while the applied index is further behind the commit index. The limit is high, because a
     * follower may learn of many thousand committed entries at once. {@link Share#PROPOSALS} limits the bytes of
     * pending proposals.
     */
    private static final long APPLY_LAG_MAX = 50_000;

    private final MemberAssembly member;
    private final Deletions deletions = new Deletions();

    /** Once true it stays so: a voter never becomes a learner again. */
    private volatile boolean voter;

    Writes(MemberAssembly member) {
        this.member = member;
    }

    /** Proposes a command of a client. Refuses it if the quota is exceeded or the member is overloaded. */
    CompletableFuture<ApplyResult> propose(Command command, Caller caller) {
        var refusal = refusal();
        if (refusal != null) {
            return refused(refusal);
        }
        var flaw = RequestChecks.replicable(command);
        if (flaw != null) {
            return refused(flaw);
        }
        if (!member.quota.admits(command)) {
            reportShortage();
            // Answer only after the alarm is active, so that the client can see it.
            return propose(spaceAlarm()).handle((raised, failure) -> {
                throw new RequestException(ErrorCode.NO_SPACE);
            });
        }
        if (APPLY_LAG_MAX < member.consensus.view().commit() - member.applier.appliedIndex()) {
            return refused(ErrorCode.TOO_MANY_REQUESTS);
        }
        if (command instanceof LeaseGrantRequest grant && grant.id() == 0) {
            var withId = new LeaseGrantRequest(grant.ttlSeconds(), member.ids.next() & Long.MAX_VALUE);
            return submit(withId, caller);
        }
        return command instanceof PutRequest
                ? submit(command, caller)
                : deletions.propose(
                        command, member.state.store(), member.environment.memory(), () -> submit(command, caller));
    }

    /**
     * Starts a change of a client that is not a command, such as one of the membership, unless this member takes no
     * writes.
     */
    <T> CompletableFuture<T> unlessRefused(Supplier<CompletableFuture<T>> change) {
        var refusal = refusal();
        return refusal == null ? change.get() : refused(refusal);
    }

    /** Returns the reason if this member takes no writes of clients, by whichever way they arrive. */
    private @Nullable ErrorCode refusal() {
        if (member.isOver()) {
            return ErrorCode.STOPPED;
        }
        if (!voter) {
            var self = member.state.membership().member(member.memberId());
            if (self.isPresent() && self.get().learner()) {
                return ErrorCode.LEARNER_UNSUPPORTED;
            }
            voter = self.isPresent();
        }
        return member.watchdog.isDamaged() ? ErrorCode.MEMBER_DAMAGED : null;
    }

    /**
     * Returns the caller as the log entry names it. While authentication is enabled, requests of the process itself are
     * those of the user {@code root}, because every member, also an etcd, checks the user when it applies them. They
     * are valid at any auth revision.
     */
    private Caller inLog(Caller caller) {
        var auth = member.state.auth();
        return auth.isEnabled() && caller.kind() == Caller.Kind.PROCESS
                ? Caller.user(AuthStore.ROOT, Long.MAX_VALUE, "")
                : caller;
    }

    /** Proposes a command of the member itself. */
    CompletableFuture<ApplyResult> propose(Command command) {
        return submit(command, Caller.process());
    }

    /** Tells the cluster the name and the client URLs of this member. */
    CompletableFuture<ApplyResult> publish() {
        FailPoint.BEFORE_PUBLISHING.reach();
        return propose(new ClusterMemberAttrSet(
                member.memberId(), member.options.name(), member.options.advertisedClientUrls()));
    }

    @Override
    public long term() {
        return member.consensus.view().term();
    }

    @Override
    public void propose(long term, Command command) {
        member.consensus.proposeAsLeader(term, envelope(command));
    }

    @Override
    public CompletableFuture<Void> linearizable() {
        return member.reads.linearizable();
    }

    /** Raises the space alarm, which refuses writes on all members. Does not wait for the result. */
    void raiseSpaceAlarm() {
        reportShortage();
        member.consensus.propose(new UnattendedProposal(envelope(spaceAlarm())));
    }

    /**
     * Raises the alarm that a member has other data than its peers, which refuses writes on all members. Does not wait
     * for the result.
     *
     * @param id the member, 0 if it is unknown which one
     */
    void raiseCorruptAlarm(long id) {
        member.consensus.propose(
                new UnattendedProposal(envelope(new AlarmRequest(Alarms.ACTIVATE, id, Alarms.CORRUPT))));
    }

    /** Logs the reason once for each alarm, because clients get only etcd's error text, without it. */
    private void reportShortage() {
        if (!member.state.alarms().isActive(Alarms.NOSPACE)) {
            LOG.atWarn().addKeyValue("reason", member.quota.shortage()).log("no space for more data; raising alarm");
        }
    }

    private AlarmRequest spaceAlarm() {
        return new AlarmRequest(Alarms.ACTIVATE, member.memberId(), Alarms.NOSPACE);
    }

    private Bytes envelope(Command command) {
        var user = inLog(Caller.process());
        return new Envelope(member.ids.next(), user.username(), user.authRevision(), command).encode();
    }

    private CompletableFuture<ApplyResult> submit(Command command, Caller caller) {
        if (caller.kind() == Caller.Kind.REJECTED) {
            return refused(ErrorCode.INVALID_AUTH_TOKEN);
        }
        var memory = member.environment.memory();
        long requestId = member.ids.next();
        var user = inLog(caller);
        var span = Tracing.step("raft");
        var data = new Envelope(requestId, user.username(), user.authRevision(), command)
                .encode(span == null ? Bytes.EMPTY : span.context());
        if (member.options.requestBytesMax(memory) < data.length()) {
            return refused(ErrorCode.REQUEST_TOO_LARGE);
        }
        long size = data.length();
        var proposed = memory.pool(Share.PROPOSALS);
        // A proposal that is larger than the share is accepted when it is the only one.
        if (!proposed.take(size, Math.max(size, proposed.bytesMax()))) {
            return refused(ErrorCode.TOO_MANY_REQUESTS);
        }
        var times = member.requestTimes;
        long begunNanos = times.now();
        var future = member.proposals.register(requestId);
        var unused = future.whenComplete((result, failure) -> {
            times.written(command, begunNanos, failure == null);
            proposed.release(size);
            if (span != null) {
                span.end(failure == null ? "" : String.valueOf(failure.getMessage()));
            }
        });
        member.consensus.propose(new AttendedProposal(data, requestId, member.proposals));
        return future;
    }

    private static <T> CompletableFuture<T> refused(ErrorCode error) {
        return CompletableFuture.failedFuture(new RequestException(error));
    }
}
