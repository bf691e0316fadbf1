// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.service;

import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.member.BackupRange;
import org.kvorum.api.member.Inspection;
import org.kvorum.api.member.KvorumBuild;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.RepairApproval;
import org.kvorum.api.member.RevisionTimes;
import org.kvorum.api.rpc.RpcContext;
import org.kvorum.api.rpc.RpcMethod;
import org.kvorum.api.rpc.UnaryReply;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireReader;
import org.kvorum.proto.kvorumpb.ApproveRepairRequest;
import org.kvorum.raft.RaftStatus;

/** {@code kvorum.Member}: diagnostic data, historical reads and repairs, which etcd's API does not offer. */
public final class InspectionService extends MemberRpcService {
    private final InstantSource clock;
    private final long learnersMax;

    /** Creates the service. */
    public InspectionService(KvorumMember member, InstantSource clock, long learnersMax) {
        super("kvorum.Member", member);
        this.clock = clock;
        this.learnersMax = learnersMax;
    }

    @Override
    public List<RpcMethod> methods() {
        return List.of(
                UnaryReplies.admitted(ApiMethod.INSPECT, this::inspect),
                UnaryReplies.passed(ApiMethod.REVISION_TIMES, this::revisionTimes),
                UnaryReplies.passed(ApiMethod.RANGE_BACKUP, this::rangeBackup),
                UnaryReplies.passed(ApiMethod.APPROVE_REPAIR, this::approveRepair));
    }

    private void approveRepair(RpcContext context, Bytes message, UnaryReply reply) {
        var approval = new RepairApproval(
                WireReader.findNumber(ApproveRepairRequest.TOKEN_FIELD_NUMBER, message),
                WireReader.findNumber(ApproveRepairRequest.TERM_FIELD_NUMBER, message),
                WireReader.findNumber(ApproveRepairRequest.REVISION_FIELD_NUMBER, message));
        UnaryReplies.respond(member.cluster().approveRepair(approval, context.caller()), reply, done -> Bytes.EMPTY);
    }

    private void revisionTimes(RpcContext context, Bytes message, UnaryReply reply) {
        WireReader.check(message);
        UnaryReplies.respond(member.keys().revisionTimes(context.caller()), reply, RevisionTimes::encode);
    }

    private void rangeBackup(RpcContext context, Bytes message, UnaryReply reply) {
        var request = BackupRange.decode(message);
        if (!UnaryReplies.refused(request.keys().key().isEmpty() ? ErrorCode.EMPTY_KEY : null, reply)) {
            UnaryReplies.respond(
                    member.keys().rangeBackup(request, context.caller()), reply, new KvResponses(headers)::range);
        }
    }

    private void inspect(RpcContext context, Bytes message, UnaryReply reply) {
        WireReader.check(message);
        var fault = member.fault();
        boolean root = member.joined().isDone() && member.users().auth().checkRoot(context.caller()) == null;
        // The raft loop of a member with a fault may never respond.
        CompletableFuture<Optional<RaftStatus>> status = fault.isPresent()
                ? CompletableFuture.completedFuture(Optional.empty())
                : member.diagnostics().raft().thenApply(Optional::of);
        UnaryReplies.respond(status, reply, raft -> {
            var inspection = new Inspection(
                    clock.instant(),
                    member.joined().isDone(),
                    fault,
                    raft.map(RaftStatus::lastIndex).orElse(0L),
                    raft.map(RaftStatus::lastTerm).orElse(0L),
                    member.cluster().members(),
                    member.diagnostics().repairs(),
                    member.diagnostics().space(),
                    member.diagnostics().backup(),
                    member.diagnostics().eventLog().events(),
                    learnersMax,
                    Optional.of(member.status()),
                    Optional.empty(),
                    Optional.of(KvorumBuild.CURRENT),
                    List.copyOf(member.diagnostics().health().reports().values()));
            return (root ? inspection : inspection.withoutPrefixes()).encode();
        });
    }
}
