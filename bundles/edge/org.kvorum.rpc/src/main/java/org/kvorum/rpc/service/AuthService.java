// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.service;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.kvorum.api.auth.AuthView;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.member.AdmissionRequest;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.RequestException;
import org.kvorum.api.rpc.RpcContext;
import org.kvorum.api.rpc.RpcMethod;
import org.kvorum.api.rpc.UnaryReply;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireReader;
import org.kvorum.bytes.wire.WireWriter;
import org.kvorum.command.AuthCommand;
import org.kvorum.command.RequestText;
import org.kvorum.proto.etcdserverpb.AuthRoleGetRequest;
import org.kvorum.proto.etcdserverpb.AuthRoleGetResponse;
import org.kvorum.proto.etcdserverpb.AuthRoleListResponse;
import org.kvorum.proto.etcdserverpb.AuthStatusResponse;
import org.kvorum.proto.etcdserverpb.AuthUserAddRequest;
import org.kvorum.proto.etcdserverpb.AuthUserChangePasswordRequest;
import org.kvorum.proto.etcdserverpb.AuthUserGetRequest;
import org.kvorum.proto.etcdserverpb.AuthUserGetResponse;
import org.kvorum.proto.etcdserverpb.AuthUserListResponse;
import org.kvorum.proto.etcdserverpb.AuthenticateRequest;
import org.kvorum.proto.etcdserverpb.AuthenticateResponse;

/** {@code etcdserverpb.Auth}. Passwords are hashed here and never reach the log. */
public final class AuthService extends MemberRpcService {
    private static final int NAME_BYTES = 32;

    private final BooleanSupplier stopping;

    /**
     * Creates the service.
     *
     * @param stopping returns whether the client ports are being closed
     */
    public AuthService(KvorumMember member, BooleanSupplier stopping) {
        super("etcdserverpb.Auth", member);
        this.stopping = stopping;
    }

    @Override
    public List<RpcMethod> methods() {
        return List.of(
                UnaryReplies.admitted(ApiMethod.AUTH_STATUS, this::status),
                UnaryReplies.passed(ApiMethod.AUTHENTICATE, this::authenticate),
                change(ApiMethod.AUTH_ENABLE),
                change(ApiMethod.AUTH_DISABLE),
                UnaryReplies.passed(ApiMethod.USER_ADD, this::addUser),
                UnaryReplies.passed(ApiMethod.USER_GET, this::user),
                list(ApiMethod.USER_LIST, AuthUserListResponse.USERS_FIELD_NUMBER, AuthView::users),
                change(ApiMethod.USER_DELETE),
                UnaryReplies.passed(ApiMethod.USER_CHANGE_PASSWORD, this::changePassword),
                change(ApiMethod.USER_GRANT_ROLE),
                change(ApiMethod.USER_REVOKE_ROLE),
                change(ApiMethod.ROLE_ADD),
                UnaryReplies.passed(ApiMethod.ROLE_GET, this::role),
                list(ApiMethod.ROLE_LIST, AuthRoleListResponse.ROLES_FIELD_NUMBER, AuthView::roles),
                change(ApiMethod.ROLE_DELETE),
                change(ApiMethod.ROLE_GRANT_PERMISSION),
                change(ApiMethod.ROLE_REVOKE_PERMISSION));
    }

    // ------------------------------------------------------------ logins

    private void status(RpcContext context, Bytes message, UnaryReply reply) {
        WireReader.check(message);
        UnaryReplies.respond(
                member.linearizableRead(),
                reply,
                read -> begin(NAME_BYTES)
                        .bool(AuthStatusResponse.ENABLED_FIELD_NUMBER, auth().isEnabled())
                        .varint(AuthStatusResponse.AUTHREVISION_FIELD_NUMBER, auth().revision())
                        .toBytes());
    }

    private void authenticate(RpcContext context, Bytes message, UnaryReply reply) {
        UnaryReplies.respond(
                member.users()
                        .authenticate(
                                WireReader.findText(AuthenticateRequest.NAME_FIELD_NUMBER, message),
                                WireReader.findText(AuthenticateRequest.PASSWORD_FIELD_NUMBER, message),
                                context.caller()),
                reply,
                this::loggedIn);
    }

    /** A member forgets its simple tokens when it stops, and the client would use this one after the restart. */
    private Bytes loggedIn(String token) {
        if (stopping.getAsBoolean()) {
            // Not ErrorCode.STOPPED: the Go client ends a watch if its login fails with one of etcd's messages.
            throw new RpcException(StatusCode.UNAVAILABLE, "etcdserver: server is stopping");
        }
        return begin(2 * NAME_BYTES)
                .string(AuthenticateResponse.TOKEN_FIELD_NUMBER, token)
                .toBytes();
    }

    // ------------------------------------------------------------ changes

    /** Returns a method whose requests are commands. */
    private RpcMethod change(ApiMethod method) {
        return UnaryReplies.passed(
                method, (context, message, reply) -> respond(propose(decode(method, message), context), reply));
    }

    private static AuthCommand decode(ApiMethod method, Bytes message) {
        return Objects.requireNonNull(AuthCommand.decode(method.field(), message));
    }

    private void addUser(RpcContext context, Bytes message, UnaryReply reply) {
        var request = (AuthCommand.UserAdd) decode(ApiMethod.USER_ADD, message);
        respond(
                request.noPassword()
                        ? propose(new AuthCommand.UserAdd(request.name(), true, ""), context)
                        : member.users()
                                .proposeWithPassword(
                                        WireReader.findText(AuthUserAddRequest.PASSWORD_FIELD_NUMBER, message),
                                        hash -> new AuthCommand.UserAdd(request.name(), false, hash),
                                        context.caller()),
                reply);
    }

    private void changePassword(RpcContext context, Bytes message, UnaryReply reply) {
        var request = (AuthCommand.UserChangePassword) decode(ApiMethod.USER_CHANGE_PASSWORD, message);
        var password = WireReader.findText(AuthUserChangePasswordRequest.PASSWORD_FIELD_NUMBER, message);
        // As in etcd, a client may send a hash instead of a password.
        respond(
                password.isEmpty()
                        ? propose(request, context)
                        : member.users()
                                .proposeWithPassword(
                                        password,
                                        hash -> new AuthCommand.UserChangePassword(request.name(), hash),
                                        context.caller()),
                reply);
    }

    private CompletableFuture<ApplyResult> propose(AuthCommand command, RpcContext context) {
        return member.propose(command, context.caller());
    }

    private void respond(CompletableFuture<ApplyResult> result, UnaryReply reply) {
        UnaryReplies.respond(result, reply, applied -> headers.only(((ApplyResult.Done) applied).revision()));
    }

    // ------------------------------------------------------------ users and roles

    /** Every user may see its own roles. */
    private void user(RpcContext context, Bytes message, UnaryReply reply) {
        var name = WireReader.findText(AuthUserGetRequest.NAME_FIELD_NUMBER, message);
        read(
                ApiMethod.USER_GET,
                RequestText.text("name", name),
                caller -> name.equals(caller.username()),
                context,
                reply,
                () -> names(
                        AuthUserGetResponse.ROLES_FIELD_NUMBER, found(auth().rolesOf(name), ErrorCode.USER_NOT_FOUND)));
    }

    /** Every user may see the permissions of its own roles. */
    private void role(RpcContext context, Bytes message, UnaryReply reply) {
        var name = WireReader.findText(AuthRoleGetRequest.ROLE_FIELD_NUMBER, message);
        Predicate<Caller> own =
                caller -> auth().rolesOf(caller.username()).orElse(List.of()).contains(name);
        read(ApiMethod.ROLE_GET, RequestText.text("role", name), own, context, reply, () -> {
            var out = begin(2 * NAME_BYTES);
            found(auth().permissionsOf(name), ErrorCode.ROLE_NOT_FOUND)
                    .forEach(permission -> out.message(AuthRoleGetResponse.PERM_FIELD_NUMBER, permission::writeTo));
            return out;
        });
    }

    /** Returns a method that responds with names in the field. */
    private RpcMethod list(ApiMethod method, int field, Function<AuthView, List<String>> names) {
        return UnaryReplies.admitted(method, (context, message, reply) -> {
            WireReader.check(message);
            UnaryReplies.respond(
                    member.linearizableRead(),
                    reply,
                    read -> names(field, names.apply(auth())).toBytes());
        });
    }

    /** Responds to a request for root, or for the user whose own data it asks for. */
    private void read(
            ApiMethod method,
            String text,
            Predicate<Caller> own,
            RpcContext context,
            UnaryReply reply,
            Supplier<WireWriter> response) {
        var caller = context.caller();
        var admitted = member.linearizableRead()
                .thenCompose(read -> member.admit(
                        AdmissionRequest.withoutKeys(own.test(caller) ? method.forAnyUser() : method, text),
                        caller,
                        () -> CompletableFuture.completedFuture(response.get())));
        UnaryReplies.respond(admitted, reply, WireWriter::toBytes);
    }

    private WireWriter names(int field, List<String> names) {
        var out = begin(names.size() * NAME_BYTES);
        names.forEach(name -> out.bytesPresent(field, Bytes.utf8(name)));
        return out;
    }

    private AuthView auth() {
        return member.users().auth();
    }

    private static <T> T found(Optional<T> value, ErrorCode missing) {
        return value.orElseThrow(() -> new RequestException(missing));
    }
}
