// SPDX-License-Identifier: Apache-2.0
package org.kvorum.auth;

import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.AuthStore;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.kv.ErrorCode;
import org.kvorum.api.storage.Backend;
import org.kvorum.api.storage.Bucket;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.AuthCommand;
import org.kvorum.command.KeyRange;
import org.kvorum.command.Permission;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps all users and roles in memory. The rights of a user are computed at its first request after a change.
 *
 * <p>The rules are etcd's, including the cases in which a request changes nothing but increments the revision: all
 * members of a mixed cluster must have the same revision, because it is a part of every later request.
 */
final class BackendAuthStore implements AuthStore {
    private static final Logger LOG = LoggerFactory.getLogger(BackendAuthStore.class);
    private static final Bytes ENABLED_KEY = Bytes.utf8("authEnabled");
    private static final Bytes REVISION_KEY = Bytes.utf8("authRevision");
    private static final Bytes YES = Bytes.of((byte) 1);
    private static final Bytes NO = Bytes.of((byte) 0);

    /** The revision of a cluster without users. */
    private static final long FIRST_REVISION = 1;

    /** The permission that the role {@code root} shows, whether it has others or not. */
    private static final Permission EVERYTHING =
            new Permission(Permission.READ_WRITE, new KeyRange(Bytes.EMPTY, Bytes.of((byte) 0)));

    private final Backend backend;
    private final SelectedTokens tokens;
    private final Passwords passwords;
    private final Map<String, User> users = new ConcurrentHashMap<>();
    private final Map<String, Role> roles = new ConcurrentHashMap<>();
    private final Map<String, Rights> rights = new ConcurrentHashMap<>();
    private volatile boolean enabled;

    /**
     * The revision at which each user got its password. It is not stored, so {@link #restoredRevision} stands in for
     * earlier changes.
     */
    private final Map<String, Long> passwordRevisions = new ConcurrentHashMap<>();

    private volatile long restoredRevision;

    /** Written after the users and roles, so that rights computed for a revision are never older than it. */
    private volatile long revision;

    /** The rights of a user at a revision. */
    private record Rights(long revision, boolean root, KeySet readable, KeySet writable) {}

    BackendAuthStore(Backend backend, SelectedTokens tokens, Passwords passwords) {
        this.backend = backend;
        this.tokens = tokens;
        this.passwords = passwords;
        restore();
    }

    @Override
    public void restore() {
        var storedUsers = new HashMap<String, User>();
        var storedRoles = new HashMap<String, Role>();
        try (var view = backend.view()) {
            try (var cursor = view.cursor(Bucket.AUTH_USERS, Bytes.EMPTY, Bytes.EMPTY)) {
                while (cursor.next()) {
                    var user = User.decode(cursor.value());
                    storedUsers.put(user.name(), user);
                }
            }
            try (var cursor = view.cursor(Bucket.AUTH_ROLES, Bytes.EMPTY, Bytes.EMPTY)) {
                while (cursor.next()) {
                    var role = Role.decode(cursor.value().compact());
                    storedRoles.put(role.name(), role);
                }
            }
            // Requests are checked meanwhile: never take away what stays.
            replace(users, storedUsers);
            replace(roles, storedRoles);
            var storedRevision = view.get(Bucket.AUTH, REVISION_KEY);
            revision = storedRevision == null ? FIRST_REVISION : storedRevision.longAt(0);
            restoredRevision = revision;
            passwordRevisions.clear();
            enabled = YES.equals(view.get(Bucket.AUTH, ENABLED_KEY));
        }
        rights.clear();
    }

    private static <T> void replace(Map<String, T> old, Map<String, T> by) {
        old.keySet().retainAll(by.keySet());
        old.putAll(by);
    }

    @Override
    public boolean isEnabled() {
        return enabled;
    }

    @Override
    public long revision() {
        return revision;
    }

    // ------------------------------------------------------------ changes

    @Override
    public @Nullable ErrorCode apply(AuthCommand command, long index) {
        if (command.isNameTooLong()) {
            return ErrorCode.REQUEST_TOO_LARGE;
        }
        if (command instanceof AuthCommand.Authenticate login) {
            return logIn(login, index);
        }
        if (command instanceof AuthCommand.Enable) {
            return enable();
        }
        if (command instanceof AuthCommand.Disable) {
            disable();
            return null;
        }
        if (command instanceof AuthCommand.UserAdd add) {
            return addUser(add);
        }
        if (command instanceof AuthCommand.UserDelete delete) {
            return deleteUser(delete.name());
        }
        if (command instanceof AuthCommand.UserChangePassword change) {
            return changePassword(change);
        }
        if (command instanceof AuthCommand.UserGrantRole grant) {
            return grantRole(grant);
        }
        if (command instanceof AuthCommand.UserRevokeRole revoke) {
            return revokeRole(revoke);
        }
        if (command instanceof AuthCommand.RoleAdd add) {
            return addRole(add.name());
        }
        if (command instanceof AuthCommand.RoleDelete delete) {
            return deleteRole(delete.name());
        }
        if (command instanceof AuthCommand.RoleGrantPermission grant) {
            return grantPermission(grant);
        }
        return revokePermission((AuthCommand.RoleRevokePermission) command);
    }

    private @Nullable ErrorCode logIn(AuthCommand.Authenticate login, long index) {
        if (!enabled) {
            return ErrorCode.AUTH_NOT_ENABLED;
        }
        var user = users.get(login.name());
        if (user == null || user.noPassword()) {
            return ErrorCode.AUTH_FAILED;
        }
        var selected = tokens.find();
        if (selected != null) {
            selected.register(login.name(), login.seed(), index);
        }
        return null;
    }

    private @Nullable ErrorCode enable() {
        if (enabled) {
            return null;
        }
        var root = users.get(ROOT);
        if (root == null) {
            return ErrorCode.ROOT_USER_NOT_FOUND;
        }
        if (!root.isRoot()) {
            return ErrorCode.ROOT_ROLE_NOT_GRANTED;
        }
        backend.put(Bucket.AUTH, ENABLED_KEY, YES);
        enabled = true;
        LOG.info("enabled authentication");
        return null;
    }

    private void disable() {
        if (enabled) {
            backend.put(Bucket.AUTH, ENABLED_KEY, NO);
            enabled = false;
            changed();
            forgetLogins();
            LOG.info("disabled authentication");
        }
    }

    private @Nullable ErrorCode addUser(AuthCommand.UserAdd add) {
        if (add.name().isEmpty()) {
            return ErrorCode.USER_EMPTY;
        }
        if (users.containsKey(add.name())) {
            return ErrorCode.USER_EXISTS;
        }
        var hash = add.noPassword() ? Bytes.EMPTY : decode(add.hashedPassword());
        if (hash == null) {
            return ErrorCode.NO_PASSWORD_USER;
        }
        put(new User(add.name(), hash, add.noPassword(), List.of()));
        passwordRevisions.put(add.name(), revision + 1);
        changed();
        LOG.atInfo().addKeyValue("user-name", add.name()).log("added a user");
        return null;
    }

    private @Nullable ErrorCode deleteUser(String name) {
        if (enabled && name.equals(ROOT)) {
            return ErrorCode.INVALID_AUTH_MANAGEMENT;
        }
        if (users.remove(name) == null) {
            return ErrorCode.USER_NOT_FOUND;
        }
        backend.delete(Bucket.AUTH_USERS, Bytes.utf8(name));
        passwordRevisions.remove(name);
        changed();
        forgetLogins(name);
        LOG.atInfo().addKeyValue("user-name", name).log("deleted a user");
        return null;
    }

    private @Nullable ErrorCode changePassword(AuthCommand.UserChangePassword change) {
        var user = users.get(change.name());
        if (user == null) {
            return ErrorCode.USER_NOT_FOUND;
        }
        var hash = user.noPassword() ? Bytes.EMPTY : decode(change.hashedPassword());
        if (hash == null) {
            return ErrorCode.NO_PASSWORD_USER;
        }
        put(user.withPassword(hash));
        passwordRevisions.put(change.name(), revision + 1);
        changed();
        forgetLogins(change.name());
        LOG.atInfo().addKeyValue("user-name", change.name()).log("changed the password of a user");
        return null;
    }

    private @Nullable ErrorCode grantRole(AuthCommand.UserGrantRole grant) {
        var user = users.get(grant.user());
        if (user == null) {
            return ErrorCode.USER_NOT_FOUND;
        }
        if (!grant.role().equals(ROOT) && !roles.containsKey(grant.role())) {
            return ErrorCode.ROLE_NOT_FOUND;
        }
        if (!user.roles().contains(grant.role())) {
            put(user.with(grant.role()));
            changed();
            LOG.atInfo()
                    .addKeyValue("user-name", grant.user())
                    .addKeyValue("role-name", grant.role())
                    .log("granted a role to a user");
        }
        return null;
    }

    private @Nullable ErrorCode revokeRole(AuthCommand.UserRevokeRole revoke) {
        if (enabled && revoke.user().equals(ROOT) && revoke.role().equals(ROOT)) {
            return ErrorCode.INVALID_AUTH_MANAGEMENT;
        }
        var user = users.get(revoke.user());
        if (user == null) {
            return ErrorCode.USER_NOT_FOUND;
        }
        if (!user.roles().contains(revoke.role())) {
            return ErrorCode.ROLE_NOT_GRANTED;
        }
        put(user.without(revoke.role()));
        changed();
        LOG.atInfo()
                .addKeyValue("user-name", revoke.user())
                .addKeyValue("role-name", revoke.role())
                .log("revoked a role from a user");
        return null;
    }

    private @Nullable ErrorCode addRole(String name) {
        if (name.isEmpty()) {
            return ErrorCode.ROLE_EMPTY;
        }
        if (roles.containsKey(name)) {
            return ErrorCode.ROLE_EXISTS;
        }
        put(new Role(name, List.of()));
        changed();
        LOG.atInfo().addKeyValue("role-name", name).log("added a role");
        return null;
    }

    private @Nullable ErrorCode deleteRole(String name) {
        if (enabled && name.equals(ROOT)) {
            return ErrorCode.INVALID_AUTH_MANAGEMENT;
        }
        if (roles.remove(name) == null) {
            return ErrorCode.ROLE_NOT_FOUND;
        }
        backend.delete(Bucket.AUTH_ROLES, Bytes.utf8(name));
        for (var user : users.values()) {
            if (user.roles().contains(name)) {
                put(user.without(name));
            }
        }
        changed();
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
        var role = roles.get(grant.role());
        if (role == null) {
            return ErrorCode.ROLE_NOT_FOUND;
        }
        put(role.with(permission));
        changed();
        logPermission(grant.role(), permission.keys(), "granted a permission to a role");
        return null;
    }

    private @Nullable ErrorCode revokePermission(AuthCommand.RoleRevokePermission revoke) {
        var role = roles.get(revoke.role());
        if (role == null) {
            return ErrorCode.ROLE_NOT_FOUND;
        }
        var less = role.without(revoke.keys());
        if (less.permissions().size() == role.permissions().size()) {
            return ErrorCode.PERMISSION_NOT_GRANTED;
        }
        put(less);
        changed();
        logPermission(revoke.role(), revoke.keys(), "revoked a permission from a role");
        return null;
    }

    private static void logPermission(String role, KeyRange keys, String message) {
        LOG.atInfo()
                .addKeyValue("role-name", role)
                .addKeyValue("key", keys.key())
                .addKeyValue("range-end", keys.rangeEnd())
                .log(message);
    }

    private void put(User user) {
        users.put(user.name(), user);
        backend.put(Bucket.AUTH_USERS, Bytes.utf8(user.name()), user.encode());
    }

    private void put(Role role) {
        roles.put(role.name(), role);
        backend.put(Bucket.AUTH_ROLES, Bytes.utf8(role.name()), role.encode());
    }

    private void changed() {
        long next = revision + 1;
        backend.put(Bucket.AUTH, REVISION_KEY, Bytes.bigEndian(next));
        revision = next;
        rights.clear();
    }

    private static @Nullable Bytes decode(String base64) {
        try {
            return Bytes.wrap(Base64.getDecoder().decode(base64));
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    // ------------------------------------------------------------ checks

    @Override
    public @Nullable ErrorCode checkLogin(Caller caller) {
        if (!enabled || caller.kind() != Caller.Kind.USER || revision <= caller.authRevision()) {
            return null;
        }
        boolean ended = !users.containsKey(caller.username())
                || caller.authRevision() < passwordRevisions.getOrDefault(caller.username(), restoredRevision);
        return ended ? ErrorCode.AUTH_OLD_REVISION : null;
    }

    @Override
    public @Nullable ErrorCode checkUser(Caller caller) {
        if (!enabled || caller.kind() == Caller.Kind.PROCESS) {
            return null;
        }
        if (caller.kind() == Caller.Kind.REJECTED) {
            return ErrorCode.INVALID_AUTH_TOKEN;
        }
        return caller.kind() == Caller.Kind.UNKNOWN ? ErrorCode.USER_EMPTY : null;
    }

    /** As in etcd, the revision of the caller does not matter here. */
    @Override
    public @Nullable ErrorCode checkRoot(Caller caller) {
        var refusal = checkUser(caller);
        if (refusal != null || !enabled || caller.kind() == Caller.Kind.PROCESS) {
            return refusal;
        }
        var user = users.get(caller.username());
        if (user == null) {
            return caller.username().isEmpty() ? ErrorCode.USER_EMPTY : ErrorCode.USER_NOT_FOUND;
        }
        return user.isRoot() ? null : ErrorCode.PERMISSION_DENIED;
    }

    @Override
    public @Nullable ErrorCode checkRead(Caller caller, KeyRange keys) {
        return check(caller, keys, false);
    }

    @Override
    public @Nullable ErrorCode checkWrite(Caller caller, KeyRange keys) {
        return check(caller, keys, true);
    }

    private @Nullable ErrorCode check(Caller caller, KeyRange keys, boolean write) {
        if (!enabled || caller.kind() == Caller.Kind.PROCESS) {
            return null;
        }
        if (caller.kind() == Caller.Kind.REJECTED) {
            return ErrorCode.INVALID_AUTH_TOKEN;
        }
        if (caller.authRevision() == 0) {
            return ErrorCode.USER_EMPTY;
        }
        if (caller.authRevision() < revision) {
            return ErrorCode.AUTH_OLD_REVISION;
        }
        var its = rightsOf(caller.username());
        if (its == null) {
            return ErrorCode.PERMISSION_DENIED;
        }
        return its.root || (write ? its.writable : its.readable).covers(keys) ? null : ErrorCode.PERMISSION_DENIED;
    }

    private @Nullable Rights rightsOf(String username) {
        long current = revision;
        var known = rights.get(username);
        if (known != null && known.revision == current) {
            return known;
        }
        var user = users.get(username);
        if (user == null) {
            return null;
        }
        var granted = user.roles().stream()
                .map(roles::get)
                .filter(role -> role != null)
                .flatMap(role -> role.permissions().stream())
                .toList();
        var computed =
                new Rights(current, user.isRoot(), keys(granted, Permission.READ), keys(granted, Permission.WRITE));
        rights.put(username, computed);
        return computed;
    }

    /**
     * Returns the keys of all permissions of a type, including {@link Permission#READ_WRITE}. Unknown types permit
     * nothing.
     */
    private static KeySet keys(List<Permission> permissions, int type) {
        return KeySet.of(permissions.stream()
                .filter(permission -> permission.type() == type || permission.type() == Permission.READ_WRITE)
                .map(Permission::keys)
                .toList());
    }

    // ------------------------------------------------------------ logins

    @Override
    public boolean knows(String token) {
        var selected = tokens.find();
        return selected == null || selected.knows(token);
    }

    @Override
    public Caller identify(String token, String commonName) {
        long current = revision;
        if (enabled && !token.isEmpty()) {
            var selected = tokens.find();
            return selected == null
                    ? Caller.rejected()
                    : selected.verify(token)
                            .map(found -> Caller.user(
                                    found.username(),
                                    found.authRevision() == 0 ? current : found.authRevision(),
                                    token))
                            .orElseGet(Caller::rejected);
        }
        return commonName.isEmpty() ? Caller.unknown() : Caller.user(commonName, current, "");
    }

    @Override
    public @Nullable ErrorCode checkPassword(String username, String password) {
        if (!enabled) {
            return ErrorCode.AUTH_NOT_ENABLED;
        }
        var user = users.get(username);
        if (user != null && user.noPassword()) {
            return ErrorCode.NO_PASSWORD_USER;
        }
        if (user == null || !passwords.matches(user, password)) {
            // Only for users that exist: that check is slow, so a stranger cannot flood the log.
            if (user != null) {
                LOG.atWarn().addKeyValue("user-name", username).log("refused a login with an invalid user or password");
            }
            return ErrorCode.AUTH_FAILED;
        }
        var selected = tokens.find();
        if (selected == null) {
            return ErrorCode.TOKENS_MISSING;
        }
        return selected.canIssue() ? null : ErrorCode.TOKENS_NOT_SIGNED;
    }

    @Override
    public String hash(String password) {
        return passwords.hash(password);
    }

    @Override
    public String newSeed() {
        var selected = tokens.find();
        return selected == null ? "" : selected.newSeed();
    }

    @Override
    public String issue(String username, String seed, long index) {
        var selected = tokens.find();
        return selected == null ? "" : selected.issue(username, revision, seed, index);
    }

    private void forgetLogins(String username) {
        passwords.forget(username);
        var selected = tokens.find();
        if (selected != null) {
            selected.forget(username);
        }
    }

    private void forgetLogins() {
        var selected = tokens.find();
        if (selected != null) {
            selected.forgetAll();
        }
    }

    // ------------------------------------------------------------ users and roles

    @Override
    public Optional<List<String>> rolesOf(String username) {
        return Optional.ofNullable(users.get(username)).map(User::roles);
    }

    @Override
    public List<String> users() {
        return users.keySet().stream().sorted(User.BYTE_ORDER).toList();
    }

    @Override
    public Optional<List<Permission>> permissionsOf(String role) {
        return Optional.ofNullable(roles.get(role))
                .map(found -> role.equals(ROOT) ? List.of(EVERYTHING) : found.permissions());
    }

    @Override
    public List<String> roles() {
        return roles.keySet().stream().sorted(User.BYTE_ORDER).toList();
    }

    @Override
    public void close() {
        tokens.close();
    }
}
