// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.service;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.client.rpc.MethodAccess;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.kv.KvHash;
import org.kvorum.api.member.AdmissionRequest;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.api.member.DowngradeAction;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.rpc.RpcContext;
import org.kvorum.api.rpc.RpcMethod;
import org.kvorum.api.rpc.UnaryReply;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireReader;
import org.kvorum.command.AlarmRequest;
import org.kvorum.proto.etcdserverpb.AlarmMember;
import org.kvorum.proto.etcdserverpb.AlarmResponse;
import org.kvorum.proto.etcdserverpb.DowngradeInfo;
import org.kvorum.proto.etcdserverpb.DowngradeRequest;
import org.kvorum.proto.etcdserverpb.DowngradeResponse;
import org.kvorum.proto.etcdserverpb.HashKVRequest;
import org.kvorum.proto.etcdserverpb.HashKVResponse;
import org.kvorum.proto.etcdserverpb.HashResponse;
import org.kvorum.proto.etcdserverpb.MoveLeaderRequest;
import org.kvorum.proto.etcdserverpb.StatusResponse;

/** {@code etcdserverpb.Maintenance}. */
public final class MaintenanceService extends MemberRpcService {
    private static final int STATUS_BYTES = 256;
    private static final int ALARM_BYTES = 20;

    /** Creates the service. */
    public MaintenanceService(KvorumMember member) {
        super("etcdserverpb.Maintenance", member);
    }

    @Override
    public List<RpcMethod> methods() {
        return List.of(
                UnaryReplies.passed(ApiMethod.ALARM, this::alarm),
                UnaryReplies.admitted(ApiMethod.STATUS, this::status),
                UnaryReplies.passed(ApiMethod.DEFRAGMENT, this::defragment),
                UnaryReplies.admitted(ApiMethod.HASH, this::hash),
                UnaryReplies.admitted(ApiMethod.HASH_KV, this::hashKv),
                new RpcMethod.ServerStreaming(
                        ApiMethod.SNAPSHOT.name(),
                        MethodAccess.CHECKED_BY_METHOD,
                        (context, responses) -> new SnapshotStream(member, context, responses)),
                UnaryReplies.passed(ApiMethod.MOVE_LEADER, this::moveLeader),
                UnaryReplies.passed(ApiMethod.DOWNGRADE, this::downgrade));
    }

    private void alarm(RpcContext context, Bytes message, UnaryReply reply) {
        var request = AlarmRequest.decode(message);
        var caller = context.caller();
        if (request.action() > AlarmRequest.DEACTIVATE || request.action() < AlarmRequest.GET) {
            var nothing = member.admit(
                    AdmissionRequest.of(request),
                    caller,
                    () -> CompletableFuture.completedFuture(member.keys().revision()));
            UnaryReplies.respond(nothing, reply, headers::only);
        } else {
            UnaryReplies.respond(member.propose(request, caller), reply, result -> {
                var changed = (ApplyResult.Alarms) result;
                return alarms(changed.alarms(), changed.revision());
            });
        }
    }

    private void moveLeader(RpcContext context, Bytes message, UnaryReply reply) {
        UnaryReplies.respond(
                member.maintenance()
                        .moveLeader(
                                WireReader.findNumber(MoveLeaderRequest.TARGETID_FIELD_NUMBER, message),
                                context.caller()),
                reply,
                done -> Bytes.EMPTY);
    }

    private void downgrade(RpcContext context, Bytes message, UnaryReply reply) {
        var target = WireReader.findText(DowngradeRequest.VERSION_FIELD_NUMBER, message);
        int action = (int) WireReader.findNumber(DowngradeRequest.ACTION_FIELD_NUMBER, message);
        var actions = DowngradeAction.values();
        if (action < 0 || actions.length <= action) {
            reply.fail(RpcException.of(ErrorCode.UNKNOWN_METHOD));
            return;
        }
        UnaryReplies.respond(
                member.maintenance().downgrade(actions[action], target, context.caller()),
                reply,
                clusterVersion -> begin(2 * clusterVersion.length() + ALARM_BYTES)
                        .string(DowngradeResponse.VERSION_FIELD_NUMBER, majorMinor(clusterVersion))
                        .toBytes());
    }

    private static String majorMinor(String version) {
        int patch = version.lastIndexOf('.');
        return version.indexOf('.') < patch ? version.substring(0, patch) : version;
    }

    private Bytes alarms(List<AlarmRequest> alarms, long revision) {
        var out = headers.begin(revision, alarms.size() * ALARM_BYTES + ALARM_BYTES);
        for (var alarm : alarms) {
            out.message(
                    AlarmResponse.ALARMS_FIELD_NUMBER,
                    body -> body.varint(AlarmMember.MEMBERID_FIELD_NUMBER, alarm.memberId())
                            .varint(AlarmMember.ALARM_FIELD_NUMBER, alarm.alarm()));
        }
        return out.toBytes();
    }

    private void status(RpcContext context, Bytes message, UnaryReply reply) {
        WireReader.check(message);
        var status = member.status();
        var out = headers.begin(status.revision(), STATUS_BYTES)
                .string(StatusResponse.VERSION_FIELD_NUMBER, KvorumMember.ETCD_VERSION)
                .varint(StatusResponse.DBSIZE_FIELD_NUMBER, status.dbSizeBytes())
                .varint(StatusResponse.LEADER_FIELD_NUMBER, status.leader())
                .varint(StatusResponse.RAFTINDEX_FIELD_NUMBER, status.committedIndex())
                .varint(StatusResponse.RAFTTERM_FIELD_NUMBER, status.term())
                .varint(StatusResponse.RAFTAPPLIEDINDEX_FIELD_NUMBER, status.appliedIndex());
        if (status.leader() == 0) {
            out.string(
                    StatusResponse.ERRORS_FIELD_NUMBER,
                    RpcException.of(ErrorCode.NO_LEADER).text());
        }
        member.fault().ifPresent(fault -> out.string(StatusResponse.ERRORS_FIELD_NUMBER, fault.reason()));
        for (var alarm : status.alarms()) {
            out.string(
                    StatusResponse.ERRORS_FIELD_NUMBER,
                    "memberID:" + Long.toUnsignedString(alarm.memberId()) + " alarm:" + alarm.alarmName());
        }
        reply.send(out.varint(StatusResponse.DBSIZEINUSE_FIELD_NUMBER, status.dbSizeInUseBytes())
                .bool(StatusResponse.ISLEARNER_FIELD_NUMBER, status.learner())
                .string(StatusResponse.STORAGEVERSION_FIELD_NUMBER, status.storageVersion())
                .varint(StatusResponse.DBSIZEQUOTA_FIELD_NUMBER, status.quotaBytes())
                .message(StatusResponse.DOWNGRADEINFO_FIELD_NUMBER, downgrade -> {
                    var target = member.maintenance().downgradeTarget();
                    downgrade
                            .bool(DowngradeInfo.ENABLED_FIELD_NUMBER, !target.isEmpty())
                            .string(DowngradeInfo.TARGETVERSION_FIELD_NUMBER, target);
                })
                .toBytes());
    }

    private void defragment(RpcContext context, Bytes message, UnaryReply reply) {
        WireReader.check(message);
        UnaryReplies.respond(member.maintenance().defragment(context.caller()), reply, done -> Bytes.EMPTY);
    }

    private void hash(RpcContext context, Bytes message, UnaryReply reply) {
        WireReader.check(message);
        UnaryReplies.respond(
                member.offload(() -> member.keys().hash()),
                reply,
                hash -> begin(ALARM_BYTES)
                        .varint(HashResponse.HASH_FIELD_NUMBER, Integer.toUnsignedLong(hash))
                        .toBytes());
    }

    private void hashKv(RpcContext context, Bytes message, UnaryReply reply) {
        long revision = WireReader.findNumber(HashKVRequest.REVISION_FIELD_NUMBER, message);
        UnaryReplies.respond(member.offload(() -> member.keys().hashKv(revision)), reply, this::hashKv);
    }

    private Bytes hashKv(KvHash hash) {
        if (hash instanceof KvHash.Value value) {
            return headers.begin(value.currentRevision(), 4 * ALARM_BYTES)
                    .varint(HashKVResponse.HASH_FIELD_NUMBER, Integer.toUnsignedLong(value.hash()))
                    .varint(HashKVResponse.COMPACT_REVISION_FIELD_NUMBER, value.compactRevision())
                    .varint(HashKVResponse.HASH_REVISION_FIELD_NUMBER, value.hashRevision())
                    .toBytes();
        }
        throw RpcException.of(hash instanceof KvHash.Compacted ? ErrorCode.COMPACTED : ErrorCode.FUTURE_REVISION);
    }
}
