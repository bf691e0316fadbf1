// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.request;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.AuthStore;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.auth.ClientCall;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.env.MemoryBudget.Share;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.api.member.RequestException;
import org.kvorum.api.telemetry.Tracer;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.AlarmRequest;
import org.kvorum.command.ClusterVersionSet;
import org.kvorum.command.Command;
import org.kvorum.command.Envelope;
import org.kvorum.server.apply.RequestTimes;
import org.kvorum.server.log.ConsensusLoop;
import org.kvorum.server.log.Proposal;
import org.kvorum.server.log.Proposals;
import org.kvorum.server.log.RequestIds;
import org.kvorum.server.runtime.MemberRuntime;

/** Puts commands into envelopes and proposes them to the consensus. Thread-safe. */
public record Proposer(
        MemberRuntime runtime,
        AuthStore auth,
        RequestIds ids,
        ConsensusLoop consensus,
        Proposals<ApplyResult> proposals,
        RequestTimes times,
        boolean timed) {
    /** Proposes a command of the member itself; completes when it is applied here. */
    public CompletableFuture<ApplyResult> propose(Command command) {
        return propose(command, Caller.process());
    }

    CompletableFuture<ApplyResult> propose(Command command, Caller caller) {
        if (caller.kind() == Caller.Kind.REJECTED) {
            return RequestException.failed(ErrorCode.INVALID_AUTH_TOKEN);
        }
        var memory = runtime.environment().memory();
        long requestId = ids.next();
        var user = inLog(caller);
        var span = span(caller);
        var data = new Envelope(requestId, user.username(), user.authRevision(), command)
                .encode(proposedMillis(), span == null ? Bytes.EMPTY : span.context());
        if (runtime.options().requestBytesMax(memory) < data.length()) {
            return RequestException.failed(ErrorCode.REQUEST_TOO_LARGE);
        }
        long size = data.length();
        var proposed = memory.pool(Share.PROPOSALS);
        // A proposal that is larger than the share is accepted when it is the only one.
        if (!proposed.take(size, Math.max(size, proposed.bytesMax()))) {
            return RequestException.failed(ErrorCode.TOO_MANY_REQUESTS);
        }
        long begunNanos = times.now();
        var future = proposals.register(requestId);
        var _ = future.whenComplete((result, failure) -> {
            times.written(command, begunNanos, failure == null);
            proposed.release(size);
            if (span != null) {
                span.end(failure == null ? "" : String.valueOf(failure.getMessage()));
            }
        });
        // A leader's decision must not return after its term.
        boolean repeatable = !(command instanceof ClusterVersionSet);
        consensus.propose(new Proposal.Tracked(data, requestId, proposals, unlessCleanup(caller.call()), repeatable));
        return future;
    }

    private static @Nullable ClientCall unlessCleanup(@Nullable ClientCall call) {
        return call == null || call.isCleaningUp() ? null : call;
    }

    private Tracer.@Nullable Span span(Caller caller) {
        var tracer = runtime.tracer().get();
        var trace =
                tracer == null || caller.call() == null ? null : caller.call().trace();
        return tracer == null || trace == null ? null : tracer.below(trace, "raft");
    }

    /** Proposes a command only if this member is the leader of the term. Does not wait for the result. */
    public void proposeAsLeader(long term, Command command) {
        consensus.proposeAsLeader(term, envelope(command));
    }

    /**
     * Raises an alarm, which rejects writes on all members. Does not wait for the result.
     *
     * @param memberId the member that it is about, 0 if that is unknown
     */
    public void raiseAlarm(long memberId, int kind) {
        consensus.propose(new Proposal.Untracked(envelope(new AlarmRequest(AlarmRequest.ACTIVATE, memberId, kind))));
    }

    private Bytes envelope(Command command) {
        var user = inLog(Caller.process());
        return new Envelope(ids.next(), user.username(), user.authRevision(), command)
                .encode(proposedMillis(), Bytes.EMPTY);
    }

    /** Only an extension needs the time of a request. It may be applied long after its response. */
    private long proposedMillis() {
        return timed ? runtime.environment().clock().millis() : 0;
    }

    /**
     * Returns the caller as the log entry names it. While authentication is enabled, requests of the process itself are
     * those of the user {@code root}, because every member, also an etcd, checks the user when it applies them. They
     * are valid at any auth revision.
     */
    private Caller inLog(Caller caller) {
        return auth.isEnabled() && caller.kind() == Caller.Kind.PROCESS
                ? Caller.user(AuthStore.ROOT, Long.MAX_VALUE, "")
                : caller;
    }
}
