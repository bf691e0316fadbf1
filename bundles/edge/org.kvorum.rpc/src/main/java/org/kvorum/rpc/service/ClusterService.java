// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.service;

import static org.kvorum.bytes.WireReader.BYTES;
import static org.kvorum.bytes.WireReader.VARINT;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.kvorum.api.member.Member;
import org.kvorum.api.member.MemberChange;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.Method;
import org.kvorum.api.rpc.RpcContext;
import org.kvorum.api.rpc.RpcException;
import org.kvorum.api.rpc.RpcMethod;
import org.kvorum.api.rpc.RpcService;
import org.kvorum.api.rpc.UnaryReply;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.WireReader;
import org.kvorum.bytes.WireWriter;

/** {@code etcdserverpb.Cluster}. The headers of this service contain no revision. */
public final class ClusterService implements RpcService {
    private static final int MEMBER_BYTES = 160;

    private final Member member;
    private final Headers headers;

    /** Creates the service. */
    public ClusterService(Member member) {
        this.member = member;
        this.headers = new Headers(member);
    }

    @Override
    public String name() {
        return "etcdserverpb.Cluster";
    }

    @Override
    public List<RpcMethod> methods() {
        return List.of(
                Calls.passed(Method.MEMBER_ADD, this::add),
                Calls.passed(Method.MEMBER_REMOVE, this::remove),
                Calls.passed(Method.MEMBER_UPDATE, this::update),
                Calls.admitted(Method.MEMBER_LIST, this::list),
                Calls.passed(Method.MEMBER_PROMOTE, this::promote));
    }

    private void add(RpcContext context, Bytes message, UnaryReply reply) {
        var peerUrls = new ArrayList<String>();
        boolean learner = false;
        var in = new WireReader(message);
        while (in.next()) {
            switch (in.tag()) {
                case BYTES + 1 -> peerUrls.add(in.string());
                case VARINT + 2 -> learner = in.bool();
                default -> in.skip();
            }
        }
        boolean asLearner = learner;
        answer(
                reply,
                () -> member.cluster().addMember(MemberUrls.normalized(peerUrls), asLearner, context.caller()),
                change -> {
                    var out = headers.begin(0, (change.members().size() + 1) * MEMBER_BYTES);
                    change.member().ifPresent(added -> out.message(2, body -> write(body, added)));
                    return members(out, 3, change.members());
                });
    }

    private void remove(RpcContext context, Bytes message, UnaryReply reply) {
        long id = WireReader.findNumber(1, message);
        answer(reply, () -> member.cluster().removeMember(id, context.caller()), this::members);
    }

    /** Refuses invalid URLs, like an addition does. etcd accepts any text here, but its members fail on it later. */
    private void update(RpcContext context, Bytes message, UnaryReply reply) {
        long id = 0;
        var peerUrls = new ArrayList<String>();
        var in = new WireReader(message);
        while (in.next()) {
            switch (in.tag()) {
                case VARINT + 1 -> id = in.varint();
                case BYTES + 2 -> peerUrls.add(in.string());
                default -> in.skip();
            }
        }
        long changed = id;
        answer(
                reply,
                () -> member.cluster().updateMember(changed, MemberUrls.normalized(peerUrls), context.caller()),
                this::members);
    }

    private void promote(RpcContext context, Bytes message, UnaryReply reply) {
        long id = WireReader.findNumber(1, message);
        answer(reply, () -> member.cluster().promoteMember(id, context.caller()), this::members);
    }

    private void list(RpcContext context, Bytes message, UnaryReply reply) {
        boolean linearizable = WireReader.findNumber(1, message) != 0;
        CompletableFuture<?> caughtUp =
                linearizable ? member.linearizableRead() : CompletableFuture.completedFuture(Boolean.TRUE);
        Calls.answer(caughtUp, reply, done -> {
            var members = member.cluster().members();
            return members(headers.begin(0, members.size() * MEMBER_BYTES), 2, members);
        });
    }

    /** Starts a change of the membership. */
    @FunctionalInterface
    private interface Change {
        CompletableFuture<MemberChange> begin();
    }

    private static void answer(UnaryReply reply, Change change, Function<MemberChange, Bytes> encoder) {
        CompletableFuture<MemberChange> result;
        try {
            result = change.begin();
        } catch (RuntimeException e) {
            reply.fail(RpcException.of(e));
            return;
        }
        Calls.answer(result, reply, encoder);
    }

    private Bytes members(MemberChange change) {
        var members = change.members();
        return members(headers.begin(0, members.size() * MEMBER_BYTES), 2, members);
    }

    private static Bytes members(WireWriter out, int field, List<MemberInfo> members) {
        members.forEach(one -> out.message(field, body -> write(body, one)));
        return out.toBytes();
    }

    private static void write(WireWriter out, MemberInfo info) {
        out.varint(1, info.id()).string(2, info.name());
        info.peerUrls().forEach(url -> out.bytesPresent(3, Bytes.utf8(url)));
        info.clientUrls().forEach(url -> out.bytesPresent(4, Bytes.utf8(url)));
        out.bool(5, info.learner());
    }
}
