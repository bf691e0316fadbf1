// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.bytes.wire.WireReader;
import org.kvorum.bytes.wire.WireWriter;
import org.kvorum.client.rpc.Messages;
import org.kvorum.client.spi.UnaryInvoker;
import org.kvorum.concurrent.Futures;

/**
 * The users and roles of a cluster ({@code etcdserverpb.Auth}). While authentication is enabled, the calls require the
 * role {@code root}. Thread-safe; errors and threads are those of {@link KvorumClient}.
 */
public final class AuthAdmin {
    private final UnaryInvoker calls;

    /** What a role may do with keys. */
    public enum Access {
        READ,
        WRITE,
        READ_WRITE
    }

    /**
     * A permission of a role.
     *
     * @param access what the role may do
     * @param keys the key or key range
     */
    public record Permission(Access access, KeyRange keys) {
        /** Returns a permission for all keys with the prefix. */
        public static Permission prefix(Access access, String prefix) {
            return new Permission(access, KeyRange.prefix(Bytes.utf8(prefix)));
        }
    }

    AuthAdmin(UnaryInvoker calls) {
        this.calls = calls;
    }

    /** Enables authentication. The user {@code root} must exist, and have the role {@code root}. */
    public CompletableFuture<Void> enable() {
        return calls.request(ApiMethod.AUTH_ENABLE, strings(), Futures.toVoid());
    }

    /** Disables authentication. */
    public CompletableFuture<Void> disable() {
        return calls.request(ApiMethod.AUTH_DISABLE, strings(), Futures.toVoid());
    }

    /** Completes with whether authentication is enabled. */
    public CompletableFuture<Boolean> isEnabled() {
        return calls.request(ApiMethod.AUTH_STATUS, strings(), response -> WireReader.findNumber(2, response) != 0);
    }

    /** Completes with the names of all users. */
    public CompletableFuture<List<String>> users() {
        return calls.request(ApiMethod.USER_LIST, strings(), response -> Messages.strings(2, response));
    }

    /** Adds a user with a password. */
    public CompletableFuture<Void> addUser(String user, String password) {
        return calls.request(ApiMethod.USER_ADD, strings(user, password), Futures.toVoid());
    }

    /** Adds a user without a password, who authenticates with a client certificate. */
    public CompletableFuture<Void> addUser(String user) {
        return calls.request(
                ApiMethod.USER_ADD, strings(user).message(3, options -> options.bool(1, true)), Futures.toVoid());
    }

    /** Changes the password of a user. */
    public CompletableFuture<Void> changePassword(String user, String password) {
        return calls.request(ApiMethod.USER_CHANGE_PASSWORD, strings(user, password), Futures.toVoid());
    }

    /** Deletes a user. */
    public CompletableFuture<Void> deleteUser(String user) {
        return calls.request(ApiMethod.USER_DELETE, strings(user), Futures.toVoid());
    }

    /** Completes with the roles of a user. */
    public CompletableFuture<List<String>> rolesOf(String user) {
        return calls.request(ApiMethod.USER_GET, strings(user), response -> Messages.strings(2, response));
    }

    /** Grants a role to a user. */
    public CompletableFuture<Void> grantRole(String user, String role) {
        return calls.request(ApiMethod.USER_GRANT_ROLE, strings(user, role), Futures.toVoid());
    }

    /** Revokes a role from a user. */
    public CompletableFuture<Void> revokeRole(String user, String role) {
        return calls.request(ApiMethod.USER_REVOKE_ROLE, strings(user, role), Futures.toVoid());
    }

    /** Completes with the names of all roles. */
    public CompletableFuture<List<String>> roles() {
        return calls.request(ApiMethod.ROLE_LIST, strings(), response -> Messages.strings(2, response));
    }

    /** Adds a role without permissions. */
    public CompletableFuture<Void> addRole(String role) {
        return calls.request(ApiMethod.ROLE_ADD, strings(role), Futures.toVoid());
    }

    /** Deletes a role, and revokes it from all users. */
    public CompletableFuture<Void> deleteRole(String role) {
        return calls.request(ApiMethod.ROLE_DELETE, strings(role), Futures.toVoid());
    }

    /** Completes with the permissions of a role. */
    public CompletableFuture<List<Permission>> permissionsOf(String role) {
        return calls.request(
                ApiMethod.ROLE_GET,
                strings(role),
                response -> WireReader.findAll(2, response).stream()
                        .map(AuthAdmin::decode)
                        .toList());
    }

    /** Grants a permission to a role. It replaces one for the same keys. */
    public CompletableFuture<Void> grantPermission(String role, Permission permission) {
        return calls.request(
                ApiMethod.ROLE_GRANT_PERMISSION, strings(role).bytesPresent(2, encode(permission)), Futures.toVoid());
    }

    /** Revokes the permission for exactly these keys from a role. */
    public CompletableFuture<Void> revokePermission(String role, KeyRange keys) {
        return calls.request(
                ApiMethod.ROLE_REVOKE_PERMISSION,
                strings(role).bytes(2, keys.key()).bytes(3, keys.rangeEnd()),
                Futures.toVoid());
    }

    /** Returns a request whose first fields are these strings. */
    private static WireWriter strings(String... values) {
        var request = new WireWriter(64);
        for (int i = 0; i < values.length; i++) {
            request.string(i + 1, values[i]);
        }
        return request;
    }

    private static Bytes encode(Permission permission) {
        int type = switch (permission.access()) {
            case READ -> 0;
            case WRITE -> 1;
            case READ_WRITE -> 2;
        };
        return new WireWriter(64)
                .varint(1, type)
                .bytes(2, permission.keys().key())
                .bytes(3, permission.keys().rangeEnd())
                .toBytes();
    }

    private static Permission decode(Bytes message) {
        var access = switch ((int) WireReader.findNumber(1, message)) {
            case 0 -> Access.READ;
            case 1 -> Access.WRITE;
            case 2 -> Access.READ_WRITE;
            default -> throw new KvorumException(StatusCode.INTERNAL, "a permission has an unknown type");
        };
        return new Permission(access, new KeyRange(WireReader.findBytes(2, message), WireReader.findBytes(3, message)));
    }
}
