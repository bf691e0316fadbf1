// SPDX-License-Identifier: Apache-2.0
package org.kvorum.auth;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.AuthStore;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.auth.RevocableTokens;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.storage.Backend;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.command.AuthCommand;
import org.kvorum.command.KeyPermission;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Identifies callers and checks their permissions. {@link AuthState} has the users and roles; {@link AuthChanges}
 * changes them.
 *
 * <p>The checks follow etcd's auth store.
 */
final class BackendAuthStore implements AuthStore {
    private static final Logger LOG = LoggerFactory.getLogger(BackendAuthStore.class);

    /** The permission that the role {@code root} shows, whether it has others or not. */
    private static final KeyPermission EVERYTHING =
            new KeyPermission(KeyPermission.READ_WRITE, new KeyRange(Bytes.EMPTY, Bytes.of((byte) 0)));

    private final AuthState state;
    private final AuthChanges changes;
    private final SelectedTokens tokens;
    private final Passwords passwords;

    BackendAuthStore(Backend backend, SelectedTokens tokens, Passwords passwords) {
        this.state = new AuthState(backend);
        this.changes = new AuthChanges(state, tokens, passwords);
        this.tokens = tokens;
        this.passwords = passwords;
    }

    @Override
    public void restore() {
        // A snapshot does not show which logins the skipped entries have ended.
        state.restore(changes::forgetLogins);
    }

    @Override
    public boolean isEnabled() {
        return state.isEnabled();
    }

    @Override
    public long revision() {
        return state.revision();
    }

    @Override
    public long heapBytes() {
        return state.heapBytes();
    }

    @Override
    public @Nullable ErrorCode apply(AuthCommand command, long index) {
        return changes.apply(command, index);
    }

    // ------------------------------------------------------------ checks

    @Override
    public @Nullable ErrorCode checkLogin(Caller caller) {
        if (!state.isEnabled() || caller.kind() != Caller.Kind.USER || state.revision() <= caller.authRevision()) {
            return null;
        }
        boolean ended = state.user(caller.username()) == null
                || caller.authRevision() < state.passwordRevision(caller.username());
        return ended ? ErrorCode.AUTH_OLD_REVISION : null;
    }

    @Override
    public boolean hasLoggedOut(Caller caller) {
        return !caller.token().isEmpty()
                && tokens.find() instanceof RevocableTokens revocable
                && revocable.isRevoked(caller.token());
    }

    @Override
    public @Nullable ErrorCode checkUser(Caller caller) {
        if (!state.isEnabled() || caller.kind() == Caller.Kind.PROCESS) {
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
        if (refusal != null || !state.isEnabled() || caller.kind() == Caller.Kind.PROCESS) {
            return refusal;
        }
        var user = state.user(caller.username());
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

    @Override
    public boolean isDisputed(Caller caller, KeyRange keys, boolean write) {
        var its = caller.kind() == Caller.Kind.USER ? state.rightsOf(caller.username()) : null;
        return its != null && !its.root() && (write ? its.writable() : its.readable()).isDisputed(keys);
    }

    @Override
    public @Nullable Bytes nextToCheck(Caller caller, Bytes key, boolean write) {
        var its = state.rightsOf(caller.username());
        if (its == null) {
            return KeySet.of(List.of()).endAfter(key);
        }
        return (write ? its.writable() : its.readable()).endAfter(key);
    }

    @Override
    public List<KeyRange> readable(Caller caller) {
        var its = caller.kind() == Caller.Kind.USER ? state.rightsOf(caller.username()) : null;
        if (!state.isEnabled() || caller.kind() == Caller.Kind.PROCESS || (its != null && its.root())) {
            return List.of(KeyRange.prefix(Bytes.EMPTY));
        }
        return its == null ? List.of() : its.readable().ranges();
    }

    private @Nullable ErrorCode check(Caller caller, KeyRange keys, boolean write) {
        if (!state.isEnabled() || caller.kind() == Caller.Kind.PROCESS) {
            return null;
        }
        if (caller.kind() == Caller.Kind.REJECTED) {
            return ErrorCode.INVALID_AUTH_TOKEN;
        }
        if (caller.authRevision() == 0) {
            return ErrorCode.USER_EMPTY;
        }
        if (caller.authRevision() < state.revision()) {
            return ErrorCode.AUTH_OLD_REVISION;
        }
        var its = state.rightsOf(caller.username());
        if (its == null) {
            return ErrorCode.PERMISSION_DENIED;
        }
        return its.root() || (write ? its.writable() : its.readable()).covers(keys)
                ? null
                : ErrorCode.PERMISSION_DENIED;
    }

    // ------------------------------------------------------------ logins

    @Override
    public boolean knows(String token) {
        var selected = tokens.find();
        return selected == null || selected.knows(token);
    }

    @Override
    public Caller identify(String token, String commonName) {
        long current = state.revision();
        if (state.isEnabled() && !token.isEmpty()) {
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
        if (!state.isEnabled()) {
            return ErrorCode.AUTH_NOT_ENABLED;
        }
        var user = state.user(username);
        // Neither the error nor its delay may show whether the user exists.
        if (!passwords.matches(user, password)) {
            // An unknown name may be long, or a password in the wrong field.
            if (user != null) {
                LOG.atWarn()
                        .addKeyValue("user-name", username)
                        .log("rejected a login with an invalid user name or password");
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
        return selected == null ? "" : selected.issue(username, state.revision(), seed, index);
    }

    @Override
    public boolean logOut(String token) {
        return tokens.find() instanceof RevocableTokens revocable && revocable.revoke(token);
    }

    // ------------------------------------------------------------ users and roles

    @Override
    public Optional<List<String>> rolesOf(String username) {
        return Optional.ofNullable(state.user(username)).map(User::roles);
    }

    @Override
    public boolean hasPassword(String username) {
        var user = state.user(username);
        return user != null && !user.noPassword();
    }

    @Override
    public List<String> users() {
        return state.userNames();
    }

    @Override
    public Optional<List<KeyPermission>> permissionsOf(String role) {
        return Optional.ofNullable(state.role(role))
                .map(found -> role.equals(ROOT) ? List.of(EVERYTHING) : found.permissions());
    }

    @Override
    public List<String> roles() {
        return state.roleNames();
    }

    @Override
    public void close() {
        tokens.close();
    }
}
