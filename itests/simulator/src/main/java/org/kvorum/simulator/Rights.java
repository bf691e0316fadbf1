// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.kvorum.api.auth.AuthStore;
import org.kvorum.api.auth.AuthView;
import org.kvorum.bytes.Bytes;
import org.kvorum.checker.history.KeyRange;
import org.kvorum.checker.history.Request;
import org.kvorum.command.KeyPermission;

/**
 * The model of etcd's permissions: the users and roles at one auth revision, and a slow but simple answer to whether a
 * request is allowed.
 *
 * @param users the roles of each user
 * @param roles the permissions of each role
 */
record Rights(Map<String, List<String>> users, Map<String, List<KeyPermission>> roles) {
    private static final Bytes ZERO = Bytes.of((byte) 0);

    static Rights of(AuthView auth) {
        return new Rights(
                auth.users().stream()
                        .collect(Collectors.toMap(
                                user -> user, user -> auth.rolesOf(user).orElseThrow(), (a, b) -> a, TreeMap::new)),
                auth.roles().stream()
                        .collect(Collectors.toMap(
                                role -> role,
                                role -> auth.permissionsOf(role).orElseThrow(),
                                (a, b) -> a,
                                TreeMap::new)));
    }

    /** With {@code certainly}, an inverted range is not allowed if etcd's search may miss its permission. */
    boolean allow(String user, Request request, boolean certainly) {
        if (request instanceof Request.Range range) {
            return allow(user, range.range(), KeyPermission.READ, certainly);
        }
        if (request instanceof Request.Put put) {
            return allowWrite(user, KeyRange.single(put.key()), put.prevKv(), certainly);
        }
        if (request instanceof Request.Delete delete) {
            return allowWrite(user, delete.range(), delete.prevKv(), certainly);
        }
        var txn = (Request.Txn) request;
        return txn.compares().stream().allMatch(compare -> allow(user, compare.range(), KeyPermission.READ, certainly))
                && txn.success().stream().allMatch(part -> allow(user, part, certainly))
                && txn.failure().stream().allMatch(part -> allow(user, part, certainly));
    }

    private boolean allowWrite(String user, KeyRange keys, boolean previous, boolean certainly) {
        return allow(user, keys, KeyPermission.WRITE, certainly)
                && (!previous || allow(user, keys, KeyPermission.READ, certainly));
    }

    /**
     * Goes from key to key: each permission that contains the current one leads to the key after its end. As in etcd,
     * an interval without keys needs the permission for its first key.
     */
    private boolean allow(String user, KeyRange keys, int type, boolean certainly) {
        var granted = users.getOrDefault(user, List.of());
        if (granted.contains(AuthStore.ROOT)) {
            return true;
        }
        var permissions = granted.stream()
                .flatMap(role -> roles.getOrDefault(role, List.of()).stream())
                .filter(permission -> permission.type() == KeyPermission.READ_WRITE || permission.type() == type)
                .map(KeyPermission::keys)
                .toList();
        var end = keys.isSingle() ? keys.key().concat(ZERO) : keys.end();
        if (certainly && !keys.isOpen() && permissions.stream().anyMatch(each -> liesBetween(each, end, keys.key()))) {
            return false;
        }
        var at = keys.key();
        do {
            var from = at;
            var next = permissions.stream()
                    .filter(permission -> permission.contains(from))
                    .findFirst();
            if (next.isEmpty()) {
                return false;
            }
            if (next.get().isOpen()) {
                return true;
            }
            at = next.get().isSingle()
                    ? next.get().key().concat(ZERO)
                    : next.get().rangeEnd();
        } while (keys.isOpen() || at.compareTo(end) < 0);
        return true;
    }

    /** etcd's search for the permission of an inverted range gives up at such a one, if it is on its way. */
    private static boolean liesBetween(org.kvorum.bytes.KeyRange permission, Bytes end, Bytes key) {
        return end.compareTo(permission.key()) <= 0 && permission.key().compareTo(key) < 0 && !permission.contains(key);
    }
}
