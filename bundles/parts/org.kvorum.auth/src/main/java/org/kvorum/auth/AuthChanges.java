// SPDX-License-Identifier: Apache-2.0
package org.kvorum.auth;

import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.AuthStore;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.command.AuthCommand;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the commands that change users and roles. Apply loop.
 *
 * <p>The rules are etcd's, including the cases in which a request changes nothing but increments the revision: all
 * members of a mixed cluster must have the same revision, because it is a part of every later request.
 */
record AuthChanges(AuthState state, SelectedTokens tokens, Passwords passwords) {
    private static final Logger LOG = LoggerFactory.getLogger(AuthChanges.class);

    /** See {@link AuthStore#apply}. */
    @Nullable
    ErrorCode apply(AuthCommand command, long index) {
        if (command.isNameTooLong()) {
            return ErrorCode.REQUEST_TOO_LARGE;
        }
        return switch (command) {
            case AuthCommand.Authenticate login -> logIn(login, index);
            case AuthCommand.Enable _ -> enable();
            case AuthCommand.Disable _ -> {
                disable();
                yield null;
            }
            case AuthCommand.UserAdd add -> addUser(add);
            case AuthCommand.UserDelete delete -> deleteUser(delete.name());
            case AuthCommand.UserChangePassword change -> changePassword(change);
            case AuthCommand.UserGrantRole grant -> grantRole(grant);
            case AuthCommand.UserRevokeRole revoke -> revokeRole(revoke);
            case AuthCommand.RoleAdd add -> addRole(add.name());
            case AuthCommand.RoleDelete delete -> deleteRole(delete.name());
            case AuthCommand.RoleGrantPermission grant -> grantPermission(grant);
            case AuthCommand.RoleRevokePermission revoke -> revokePermission(revoke);
        };
    }

    private @Nullable ErrorCode logIn(AuthCommand.Authenticate login, long index) {
        if (!state.isEnabled()) {
            return ErrorCode.AUTH_NOT_ENABLED;
        }
        var user = state.user(login.name());
        if (user == null || user.noPassword()) {
            return ErrorCode.AUTH_FAILED;
        }
        var selected = tokens.find();
        if (selected != null) {
            // All tokens of a user share its name, which may be long.
            selected.register(user.name(), login.seed(), index);
        }
        return null;
    }

    private @Nullable ErrorCode enable() {
        if (state.isEnabled()) {
            return null;
        }
        var root = state.user(AuthStore.ROOT);
        if (root == null) {
            return ErrorCode.ROOT_USER_NOT_FOUND;
        }
        if (!root.isRoot()) {
            return ErrorCode.ROOT_ROLE_NOT_GRANTED;
        }
        state.setEnabled(true);
        LOG.info("enabled authentication");
        return null;
    }

    private void disable() {
        if (state.isEnabled()) {
            state.setEnabled(false);
            state.incrementRevision();
            forgetLogins();
            LOG.info("disabled authentication");
        }
    }

    private @Nullable ErrorCode addUser(AuthCommand.UserAdd add) {
        if (add.name().isEmpty()) {
            return ErrorCode.USER_EMPTY;
        }
        if (state.user(add.name()) != null) {
            return ErrorCode.USER_EXISTS;
        }
        var hash = add.noPassword() ? Bytes.EMPTY : decode(add.hashedPassword());
        if (hash == null) {
            return ErrorCode.NO_PASSWORD_USER;
        }
        state.putWithNewPassword(new User(add.name(), hash, add.noPassword(), List.of()));
        state.incrementRevision();
        LOG.atInfo().addKeyValue("user-name", add.name()).log("added a user");
        return null;
    }

    private @Nullable ErrorCode deleteUser(String name) {
        if (state.isEnabled() && name.equals(AuthStore.ROOT)) {
            return ErrorCode.INVALID_AUTH_MANAGEMENT;
        }
        if (!state.deleteUser(name)) {
            return ErrorCode.USER_NOT_FOUND;
        }
        state.incrementRevision();
        forgetLogins(name);
        LOG.atInfo().addKeyValue("user-name", name).log("deleted a user");
        return null;
    }

    private @Nullable ErrorCode changePassword(AuthCommand.UserChangePassword change) {
        var user = state.user(change.name());
        if (user == null) {
            return ErrorCode.USER_NOT_FOUND;
        }
        var hash = user.noPassword() ? Bytes.EMPTY : decode(change.hashedPassword());
        if (hash == null) {
            return ErrorCode.NO_PASSWORD_USER;
        }
        state.putWithNewPassword(user.withPassword(hash));
        state.incrementRevision();
        forgetLogins(change.name());
        LOG.atInfo().addKeyValue("user-name", change.name()).log("changed a password of a user");
        return null;
    }

    private @Nullable ErrorCode grantRole(AuthCommand.UserGrantRole grant) {
        var user = state.user(grant.user());
        if (user == null) {
            return ErrorCode.USER_NOT_FOUND;
        }
        if (!grant.role().equals(AuthStore.ROOT) && state.role(grant.role()) == null) {
            return ErrorCode.ROLE_NOT_FOUND;
        }
        if (!user.roles().contains(grant.role())) {
            state.put(user.with(grant.role()));
            state.incrementRevision();
            LOG.atInfo()
                    .addKeyValue("user-name", grant.user())
                    .addKeyValue("added-role-name", grant.role())
                    .log("granted a role to a user");
        }
        return null;
    }

    private @Nullable ErrorCode revokeRole(AuthCommand.UserRevokeRole revoke) {
        if (state.isEnabled()
                && revoke.user().equals(AuthStore.ROOT)
                && revoke.role().equals(AuthStore.ROOT)) {
            return ErrorCode.INVALID_AUTH_MANAGEMENT;
        }
        var user = state.user(revoke.user());
        if (user == null) {
            return ErrorCode.USER_NOT_FOUND;
        }
        if (!user.roles().contains(revoke.role())) {
            return ErrorCode.ROLE_NOT_GRANTED;
        }
        state.put(user.without(revoke.role()));
        state.incrementRevision();
        LOG.atInfo()
                .addKeyValue("user-name", revoke.user())
                .addKeyValue("revoked-role-name", revoke.role())
                .log("revoked a role from a user");
        return null;
    }

    private @Nullable ErrorCode addRole(String name) {
        if (name.isEmpty()) {
            return ErrorCode.ROLE_EMPTY;
        }
        if (state.role(name) != null) {
            return ErrorCode.ROLE_EXISTS;
        }
        state.put(new Role(name, List.of()));
        state.incrementRevision();
        LOG.atInfo().addKeyValue("role-name", name).log("created a role");
        return null;
    }

    private @Nullable ErrorCode deleteRole(String name) {
        if (state.isEnabled() && name.equals(AuthStore.ROOT)) {
            return ErrorCode.INVALID_AUTH_MANAGEMENT;
        }
        if (!state.deleteRole(name)) {
            return ErrorCode.ROLE_NOT_FOUND;
        }
        state.incrementRevision();
        LOG.atInfo().addKeyValue("role-name", name).log("deleted a role");
        return null;
    }

    private @Nullable ErrorCode grantPermission(AuthCommand.RoleGrantPermission grant) {
        var permission = grant.permission();
        if (permission == null) {
            return ErrorCode.PERMISSION_NOT_GIVEN;
        }
        if (permission.keys().key().isEmpty() || permission.keys().isEmpty()) {
            return ErrorCode.INVALID_AUTH_MANAGEMENT;
        }
        var role = state.role(grant.role());
        if (role == null) {
            return ErrorCode.ROLE_NOT_FOUND;
        }
        state.put(role.with(permission));
        state.incrementRevision();
        // etcd's message, although it is a role
        logPermission(grant.role(), permission.keys(), "granted/updated a permission to a user");
        return null;
    }

    private @Nullable ErrorCode revokePermission(AuthCommand.RoleRevokePermission revoke) {
        var role = state.role(revoke.role());
        if (role == null) {
            return ErrorCode.ROLE_NOT_FOUND;
        }
        var less = role.without(revoke.keys());
        if (less.permissions().size() == role.permissions().size()) {
            return ErrorCode.PERMISSION_NOT_GRANTED;
        }
        state.put(less);
        state.incrementRevision();
        logPermission(revoke.role(), revoke.keys(), "revoked a permission on range");
        return null;
    }

    private static void logPermission(String role, KeyRange keys, String message) {
        LOG.atInfo()
                .addKeyValue("role-name", role)
                .addKeyValue("key", keys.key())
                .addKeyValue("range-end", keys.rangeEnd())
                .log(message);
    }

    private static @Nullable Bytes decode(String base64) {
        try {
            return Bytes.wrap(Base64.getDecoder().decode(base64));
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    private void forgetLogins(String username) {
        passwords.forget(username);
        var selected = tokens.find();
        if (selected != null) {
            selected.forget(username);
        }
    }

    void forgetLogins() {
        var selected = tokens.find();
        if (selected != null) {
            selected.forgetAll();
        }
    }
}
