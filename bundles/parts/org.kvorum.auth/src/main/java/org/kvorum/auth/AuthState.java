// SPDX-License-Identifier: Apache-2.0
package org.kvorum.auth;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.storage.Backend;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.KeyPermission;
import org.kvorum.spi.storage.Bucket;

/**
 * All users and roles, in memory and in the backend. The permissions of a user are computed at its first request after
 * a change. Changed on the apply loop, read on any thread.
 */
final class AuthState {
    private static final Bytes ENABLED_KEY = Bytes.utf8("authEnabled");
    private static final Bytes REVISION_KEY = Bytes.utf8("authRevision");
    private static final Bytes YES = Bytes.of((byte) 1);
    private static final Bytes NO = Bytes.of((byte) 0);

    /** The revision of a cluster without users. */
    private static final long FIRST_REVISION = 1;

    /** The heap's reserve has space for the copies of a record up to this size, as for those of a value. */
    private static final long SMALL_RECORD_BYTES = 8L << 20;

    /** Each change encodes the whole record again, and the storage engine copies that. */
    private static final int LARGE_RECORD_COPIES = 3;

    private final Backend backend;
    private final Map<String, User> users = new ConcurrentHashMap<>();
    private final Map<String, Role> roles = new ConcurrentHashMap<>();
    private final RightsCache rights = new RightsCache();
    private volatile long heapBytes;
    private volatile boolean enabled;

    /**
     * The revision at which each user got its password. It is not stored, so the revision of a start or a snapshot
     * stands in for earlier changes.
     */
    private final Map<String, Long> passwordRevisions = new ConcurrentHashMap<>();

    /** Written after the users and roles, so that permissions computed for a revision are never older than it. */
    private volatile long revision;

    /** The permissions of a user at a revision. */
    record Rights(long revision, boolean root, KeySet readable, KeySet writable) {}

    AuthState(Backend backend) {
        this.backend = backend;
        restore(() -> {});
    }

    /**
     * Reads everything from the backend again. If that has another revision, runs the action before it takes effect.
     */
    void restore(Runnable beforeChange) {
        var storedUsers = new HashMap<String, User>();
        var storedRoles = new HashMap<String, Role>();
        try (var view = backend.view()) {
            try (var cursor = view.cursor(Bucket.AUTH_USERS, Bytes.EMPTY, Bytes.EMPTY)) {
                while (cursor.next()) {
                    var user = User.decode(cursor.value().compact());
                    storedUsers.put(user.name(), user);
                }
            }
            try (var cursor = view.cursor(Bucket.AUTH_ROLES, Bytes.EMPTY, Bytes.EMPTY)) {
                while (cursor.next()) {
                    var role = Role.decode(cursor.value().compact());
                    storedRoles.put(role.name(), role);
                }
            }
            var storedRevision = view.get(Bucket.AUTH, REVISION_KEY);
            long next = storedRevision == null ? FIRST_REVISION : storedRevision.longAt(0);
            if (next != revision) {
                beforeChange.run();
            }
            // The skipped entries may have changed a password at any revision. A hash has a salt, so it shows whether.
            storedUsers.forEach((name, user) -> {
                var known = users.get(name);
                if (known == null || !known.password().equals(user.password())) {
                    passwordRevisions.put(name, next);
                }
            });
            // Requests are checked meanwhile: never remove entries that remain valid.
            replace(users, storedUsers);
            replace(roles, storedRoles);
            heapBytes = users.values().stream().mapToLong(AuthState::charge).sum()
                    + roles.values().stream().mapToLong(AuthState::charge).sum();
            revision = next;
            passwordRevisions.keySet().retainAll(storedUsers.keySet());
            enabled = YES.equals(view.get(Bucket.AUTH, ENABLED_KEY));
        }
        rights.clear();
    }

    private static <T> void replace(Map<String, T> old, Map<String, T> by) {
        old.keySet().retainAll(by.keySet());
        old.putAll(by);
    }

    /** Returns the memory of the users and roles, with what is needed to use and to change them. */
    long heapBytes() {
        return heapBytes;
    }

    private static long charge(@Nullable User user) {
        return user == null ? 0 : withCopies(user.heapBytes());
    }

    private static long charge(@Nullable Role role) {
        return role == null ? 0 : withCopies(role.heapBytes());
    }

    private static long withCopies(long bytes) {
        return bytes + LARGE_RECORD_COPIES * Math.max(0, bytes - SMALL_RECORD_BYTES);
    }

    boolean isEnabled() {
        return enabled;
    }

    long revision() {
        return revision;
    }

    @Nullable
    User user(String name) {
        return users.get(name);
    }

    @Nullable
    Role role(String name) {
        return roles.get(name);
    }

    List<String> userNames() {
        return users.keySet().stream().sorted(User.BYTE_ORDER).toList();
    }

    List<String> roleNames() {
        return roles.keySet().stream().sorted(User.BYTE_ORDER).toList();
    }

    /** Returns the revision at which the user got its password, or a later one. */
    long passwordRevision(String username) {
        return passwordRevisions.getOrDefault(username, revision);
    }

    @Nullable
    Rights rightsOf(String username) {
        long current = revision;
        var user = users.get(username);
        if (user == null) {
            return null;
        }
        var known = rights.get(user.roles());
        if (known != null && known.revision == current) {
            return known;
        }
        var granted = user.roles().stream()
                .map(roles::get)
                .filter(role -> role != null)
                .flatMap(role -> role.permissions().stream())
                .toList();
        var computed = new Rights(
                current, user.isRoot(), keys(granted, KeyPermission.READ), keys(granted, KeyPermission.WRITE));
        rights.put(user.roles(), computed, heapBytes / 2);
        return computed;
    }

    /**
     * Returns the keys of all permissions of a type, including {@link KeyPermission#READ_WRITE}. Unknown types permit
     * nothing.
     */
    private static KeySet keys(List<KeyPermission> permissions, int type) {
        return KeySet.of(permissions.stream()
                .filter(permission -> permission.type() == type || permission.type() == KeyPermission.READ_WRITE)
                .map(KeyPermission::keys)
                .toList());
    }

    // ------------------------------------------------------------ changes

    void setEnabled(boolean now) {
        backend.put(Bucket.AUTH, ENABLED_KEY, now ? YES : NO);
        enabled = now;
    }

    /** Stores a user whose password counts from the next revision on. */
    void putWithNewPassword(User user) {
        put(user);
        passwordRevisions.put(user.name(), revision + 1);
    }

    /** Returns whether there was such a user. */
    boolean deleteUser(String name) {
        var removed = users.remove(name);
        if (removed == null) {
            return false;
        }
        count(-charge(removed));
        backend.delete(Bucket.AUTH_USERS, Bytes.utf8(name));
        passwordRevisions.remove(name);
        return true;
    }

    /** Deletes a role, and takes it from all users. Returns whether there was such a role. */
    boolean deleteRole(String name) {
        var removed = roles.remove(name);
        if (removed == null) {
            return false;
        }
        count(-charge(removed));
        backend.delete(Bucket.AUTH_ROLES, Bytes.utf8(name));
        for (var user : users.values()) {
            if (user.roles().contains(name)) {
                put(user.without(name));
            }
        }
        return true;
    }

    void put(User user) {
        count(charge(user) - charge(users.put(user.name(), user)));
        backend.put(Bucket.AUTH_USERS, Bytes.utf8(user.name()), user.encode());
    }

    void put(Role role) {
        // The keys of the request are slices, which would keep its whole message in memory.
        var encoded = role.encode();
        count(charge(role) - charge(roles.put(role.name(), Role.decode(encoded))));
        backend.put(Bucket.AUTH_ROLES, Bytes.utf8(role.name()), encoded);
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // only the apply loop writes it
    private void count(long bytes) {
        heapBytes += bytes;
    }

    /** Ends a change. */
    void incrementRevision() {
        long next = revision + 1;
        backend.put(Bucket.AUTH, REVISION_KEY, Bytes.bigEndian(next));
        revision = next;
        rights.clear();
    }
}
