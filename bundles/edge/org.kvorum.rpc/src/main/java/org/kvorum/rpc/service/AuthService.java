// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.service;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.auth.Access;
import org.kvorum.api.kv.ErrorCode;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.api.member.Member;
import org.kvorum.api.member.RequestException;
import org.kvorum.api.rpc.RpcContext;
import org.kvorum.api.rpc.RpcMethod;
import org.kvorum.api.rpc.RpcService;
import org.kvorum.api.rpc.UnaryReply;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.WireReader;
import org.kvorum.bytes.WireWriter;
import org.kvorum.command.AuthCommand;

/** {@code etcdserverpb.Auth}. Passwords are hashed here and never reach the log. */
public final class AuthService implements RpcService {
    private static final int NAME_BYTES = 32;

    private final Member member;
    private final Headers headers;

    /** Creates the service. */
    public AuthService(Member member) {
        this.member = member;
        this.headers = new Headers(member);
    }

    @Override
    public String name() {
        return "etcdserverpb.Auth";
    }

    @Override
    public List<RpcMethod> methods() {
        return List.of(
                new RpcMethod.Unary("AuthStatus", Access.EVERYBODY, this::status),
                new RpcMethod.Unary("Authenticate", Access.EVERYBODY, this::authenticate),
                change("AuthEnable", 1000),
                change("AuthDisable", 1011),
                new RpcMethod.Unary("UserAdd", Access.ROOT, this::addUser),
                new RpcMethod.Unary("UserGet", Access.CHECKED_BY_METHOD, this::user),
                new RpcMethod.Unary("UserList", Access.ROOT, this::users),
                change("UserDelete", 1101),
                new RpcMethod.Unary("UserChangePassword", Access.ROOT, this::changePassword),
                change("UserGrantRole", 1104),
                change("UserRevokeRole", 1105),
                change("RoleAdd", 1200),
                new RpcMethod.Unary("RoleGet", Access.CHECKED_BY_METHOD, this::role),
                new RpcMethod.Unary("RoleList", Access.ROOT, this::roles),
                change("RoleDelete", 1201),
                change("RoleGrantPermission", 1203),
                change("RoleRevokePermission", 1204));
    }

    // ------------------------------------------------------------ logins

    private void status(RpcContext context, Bytes message, UnaryReply reply) {
        WireReader.check(message);
        Calls.answer(member.linearizableRead(), reply, read -> begin().bool(
                        2, member.auth().isEnabled())
                .varint(3, member.auth().revision())
                .toBytes());
    }

    private void authenticate(RpcContext context, Bytes message, UnaryReply reply) {
        Calls.answer(
                member.authenticate(WireReader.findText(1, message), WireReader.findText(2, message)),
                reply,
                token -> begin().string(2, token).toBytes());
    }

    // ------------------------------------------------------------ changes

    /**
     * Returns a method whose requests are commands.
     *
     * @param field the number of the request in etcd's {@code InternalRaftRequest}
     */
    private RpcMethod change(String name, int field) {
        return new RpcMethod.Unary(
                name,
                Access.ROOT,
                (context, message, reply) -> answer(
                        propose(Objects.requireNonNull(AuthCommand.decode(field, message), name), context), reply));
    }

    private void addUser(RpcContext context, Bytes message, UnaryReply reply) {
        var request = (AuthCommand.UserAdd) Objects.requireNonNull(AuthCommand.decode(1100, message));
        var hash = request.noPassword()
                ? CompletableFuture.completedFuture("")
                : member.hashPassword(WireReader.findText(2, message));
        answer(
                hash.thenCompose(hashed ->
                        propose(new AuthCommand.UserAdd(request.name(), request.noPassword(), hashed), context)),
                reply);
    }

    private void changePassword(RpcContext context, Bytes message, UnaryReply reply) {
        var name = WireReader.findText(1, message);
        var password = WireReader.findText(2, message);
        // As in etcd, a client may send a hash instead of a password.
        var given = WireReader.findText(3, message);
        var hash = password.isEmpty() ? CompletableFuture.completedFuture(given) : member.hashPassword(password);
        answer(hash.thenCompose(hashed -> propose(new AuthCommand.UserChangePassword(name, hashed), context)), reply);
    }

    private CompletableFuture<ApplyResult> propose(AuthCommand command, RpcContext context) {
        return member.propose(command, context.caller());
    }

    private void answer(CompletableFuture<ApplyResult> result, UnaryReply reply) {
        Calls.answer(result, reply, applied -> headers.only(((ApplyResult.Done) applied).revision()));
    }

    // ------------------------------------------------------------ users and roles

    /** Every user may see its own roles. */
    private void user(RpcContext context, Bytes message, UnaryReply reply) {
        var name = WireReader.findText(1, message);
        read(reply, () -> {
            var caller = context.caller();
            var refusal = member.auth().checkRoot(caller);
            if (refusal != null && !name.equals(caller.username())) {
                throw new RequestException(refusal);
            }
            return names(found(member.auth().rolesOf(name), ErrorCode.USER_NOT_FOUND));
        });
    }

    private void users(RpcContext context, Bytes message, UnaryReply reply) {
        WireReader.check(message);
        read(reply, () -> names(member.auth().users()));
    }

    /** Every user may see the permissions of its own roles. */
    private void role(RpcContext context, Bytes message, UnaryReply reply) {
        var name = WireReader.findText(1, message);
        read(reply, () -> {
            var caller = context.caller();
            var refusal = member.auth().checkRoot(caller);
            var own = member.auth().rolesOf(caller.username()).orElse(List.of());
            if (refusal != null && !own.contains(name)) {
                throw new RequestException(refusal);
            }
            var out = begin();
            found(member.auth().permissionsOf(name), ErrorCode.ROLE_NOT_FOUND)
                    .forEach(permission -> out.message(2, permission::writeTo));
            return out;
        });
    }

    private void roles(RpcContext context, Bytes message, UnaryReply reply) {
        WireReader.check(message);
        read(reply, () -> names(member.auth().roles()));
    }

    @FunctionalInterface
    private interface Answer {
        WireWriter write();
    }

    private void read(UnaryReply reply, Answer answer) {
        Calls.answer(member.linearizableRead(), reply, read -> answer.write().toBytes());
    }

    private WireWriter names(List<String> names) {
        var out = headers.begin(member.store().revision(), names.size() * NAME_BYTES);
        names.forEach(name -> out.bytesPresent(2, Bytes.utf8(name)));
        return out;
    }

    private static <T> T found(Optional<T> value, ErrorCode missing) {
        return value.orElseThrow(() -> new RequestException(missing));
    }

    private WireWriter begin() {
        return headers.begin(member.store().revision(), 2 * NAME_BYTES);
    }
}
