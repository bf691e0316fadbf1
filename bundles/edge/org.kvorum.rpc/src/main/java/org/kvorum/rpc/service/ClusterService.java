// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.service;

import static org.kvorum.bytes.wire.WireReader.BYTES;
import static org.kvorum.proto.etcdserverpb.Member.CLIENTURLS_FIELD_NUMBER;
import static org.kvorum.proto.etcdserverpb.Member.ID_FIELD_NUMBER;
import static org.kvorum.proto.etcdserverpb.Member.ISLEARNER_FIELD_NUMBER;
import static org.kvorum.proto.etcdserverpb.Member.NAME_FIELD_NUMBER;
import static org.kvorum.proto.etcdserverpb.Member.PEERURLS_FIELD_NUMBER;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.MemberChange;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RequestException;
import org.kvorum.api.rpc.RpcContext;
import org.kvorum.api.rpc.RpcMethod;
import org.kvorum.api.rpc.UnaryReply;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireReader;
import org.kvorum.bytes.wire.WireWriter;
import org.kvorum.proto.etcdserverpb.MemberAddRequest;
import org.kvorum.proto.etcdserverpb.MemberAddResponse;
import org.kvorum.proto.etcdserverpb.MemberListRequest;
import org.kvorum.proto.etcdserverpb.MemberListResponse;
import org.kvorum.proto.etcdserverpb.MemberPromoteRequest;
import org.kvorum.proto.etcdserverpb.MemberPromoteResponse;
import org.kvorum.proto.etcdserverpb.MemberRemoveRequest;
import org.kvorum.proto.etcdserverpb.MemberRemoveResponse;
import org.kvorum.proto.etcdserverpb.MemberUpdateRequest;
import org.kvorum.proto.etcdserverpb.MemberUpdateResponse;
import org.kvorum.text.Url;

/** {@code etcdserverpb.Cluster}. The headers of this service contain no revision. */
public final class ClusterService extends MemberRpcService {
    private static final int MEMBER_BYTES = 160;

    /** Creates the service. */
    public ClusterService(KvorumMember member) {
        super("etcdserverpb.Cluster", member);
    }

    @Override
    public List<RpcMethod> methods() {
        return List.of(
                UnaryReplies.passed(ApiMethod.MEMBER_ADD, this::add),
                UnaryReplies.passed(ApiMethod.MEMBER_REMOVE, this::remove),
                UnaryReplies.passed(ApiMethod.MEMBER_UPDATE, this::update),
                UnaryReplies.admitted(ApiMethod.MEMBER_LIST, this::list),
                UnaryReplies.passed(ApiMethod.MEMBER_PROMOTE, this::promote));
    }

    private void add(RpcContext context, Bytes message, UnaryReply reply) {
        var peerUrls = urls(MemberAddRequest.PEERURLS_FIELD_NUMBER, message);
        boolean learner = WireReader.findNumber(MemberAddRequest.ISLEARNER_FIELD_NUMBER, message) != 0;
        UnaryReplies.respond(member.cluster().addMember(peerUrls, learner, context.caller()), reply, change -> {
            var out = headers.begin(0, (change.members().size() + 1) * MEMBER_BYTES);
            change.member()
                    .ifPresent(added -> out.message(MemberAddResponse.MEMBER_FIELD_NUMBER, body -> write(body, added)));
            return members(out, MemberAddResponse.MEMBERS_FIELD_NUMBER, change.members());
        });
    }

    private void remove(RpcContext context, Bytes message, UnaryReply reply) {
        long id = WireReader.findNumber(MemberRemoveRequest.ID_FIELD_NUMBER, message);
        UnaryReplies.respond(
                member.cluster().removeMember(id, context.caller()),
                reply,
                members(MemberRemoveResponse.MEMBERS_FIELD_NUMBER));
    }

    /** Rejects invalid URLs, like an addition does. etcd accepts any text here, but its members fail on it later. */
    private void update(RpcContext context, Bytes message, UnaryReply reply) {
        var peerUrls = urls(MemberUpdateRequest.PEERURLS_FIELD_NUMBER, message);
        long id = WireReader.findNumber(MemberUpdateRequest.ID_FIELD_NUMBER, message);
        UnaryReplies.respond(
                member.cluster().updateMember(id, peerUrls, context.caller()),
                reply,
                members(MemberUpdateResponse.MEMBERS_FIELD_NUMBER));
    }

    private void promote(RpcContext context, Bytes message, UnaryReply reply) {
        long id = WireReader.findNumber(MemberPromoteRequest.ID_FIELD_NUMBER, message);
        UnaryReplies.respond(
                member.cluster().promoteMember(id, context.caller()),
                reply,
                members(MemberPromoteResponse.MEMBERS_FIELD_NUMBER));
    }

    private void list(RpcContext context, Bytes message, UnaryReply reply) {
        boolean linearizable = WireReader.findNumber(MemberListRequest.LINEARIZABLE_FIELD_NUMBER, message) != 0;
        CompletableFuture<?> caughtUp =
                linearizable ? member.linearizableRead() : CompletableFuture.completedFuture(Boolean.TRUE);
        UnaryReplies.respond(caughtUp, reply, done -> {
            var members = member.cluster().members();
            return members(
                    headers.begin(0, members.size() * MEMBER_BYTES), MemberListResponse.MEMBERS_FIELD_NUMBER, members);
        });
    }

    /**
     * Returns the URLs in a field, in the form and the order in which they are stored.
     *
     * @throws RequestException if there are none, or if one is invalid by the rules of etcd
     */
    private static List<String> urls(int field, Bytes message) {
        var given = new ArrayList<String>();
        var in = new WireReader(message);
        while (in.next()) {
            if (in.tag() == BYTES + field) {
                given.add(in.string());
            } else {
                in.skip();
            }
        }
        if (given.isEmpty()) {
            throw new RequestException(ErrorCode.MEMBER_BAD_URLS);
        }
        try {
            return given.stream().map(url -> Url.ofMember(url).text()).sorted().toList();
        } catch (IllegalArgumentException e) {
            throw new RequestException(ErrorCode.MEMBER_BAD_URLS);
        }
    }

    private Function<MemberChange, Bytes> members(int field) {
        return change -> members(headers.begin(0, change.members().size() * MEMBER_BYTES), field, change.members());
    }

    private static Bytes members(WireWriter out, int field, List<MemberInfo> members) {
        members.forEach(one -> out.message(field, body -> write(body, one)));
        return out.toBytes();
    }

    private static void write(WireWriter out, MemberInfo info) {
        out.varint(ID_FIELD_NUMBER, info.id()).string(NAME_FIELD_NUMBER, info.name());
        info.peerUrls().forEach(url -> out.bytesPresent(PEERURLS_FIELD_NUMBER, Bytes.utf8(url)));
        info.clientUrls().forEach(url -> out.bytesPresent(CLIENTURLS_FIELD_NUMBER, Bytes.utf8(url)));
        out.bool(ISLEARNER_FIELD_NUMBER, info.learner());
    }
}
