// SPDX-License-Identifier: Apache-2.0
package org.kvorum.auth;

import static org.kvorum.bytes.wire.WireReader.findAll;
import static org.kvorum.bytes.wire.WireReader.findBytes;
import static org.kvorum.proto.authpb.Role.KEYPERMISSION_FIELD_NUMBER;
import static org.kvorum.proto.authpb.Role.NAME_FIELD_NUMBER;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.bytes.wire.HeapArrays;
import org.kvorum.bytes.wire.WireWriter;
import org.kvorum.command.KeyPermission;

/**
 * A role ({@code authpb.Role}).
 *
 * @param name the name
 * @param permissions its permissions, sorted by key
 */
record Role(String name, List<KeyPermission> permissions) {
    private static final int ROLE_BYTES = 192;
    private static final int PERMISSION_BYTES = 128;

    Role {
        permissions = List.copyOf(permissions);
    }

    static Role decode(Bytes message) {
        return new Role(
                findBytes(NAME_FIELD_NUMBER, message).toStringUtf8(),
                findAll(KEYPERMISSION_FIELD_NUMBER, message, in -> KeyPermission.decode(in.bytes())));
    }

    /** Returns the memory of the role, and of the sets of keys that a user reads and writes with it. */
    long heapBytes() {
        long encoded = 3L * name.length();
        long sets = 0;
        for (var permission : permissions) {
            var keys = permission.keys();
            encoded += PERMISSION_BYTES + keys.key().length() + keys.rangeEnd().length();
            sets += 2 * KeySet.heapBytes(keys);
        }
        return ROLE_BYTES + 2L * name.length() + HeapArrays.bytes(encoded) + sets;
    }

    Bytes encode() {
        var out = new WireWriter(128).string(NAME_FIELD_NUMBER, name);
        permissions.forEach(permission -> out.message(KEYPERMISSION_FIELD_NUMBER, permission::writeTo));
        return out.toBytes();
    }

    /**
     * Adds a permission. As in etcd, it replaces an existing one only if that is the first one of its key; otherwise a
     * role may have two permissions for the same keys, and both count. All members of a mixed cluster must decide
     * alike.
     */
    Role with(KeyPermission added) {
        var more = new ArrayList<>(permissions);
        int at = 0;
        while (at < more.size()
                && more.get(at).keys().key().compareTo(added.keys().key()) < 0) {
            at++;
        }
        if (at < more.size() && more.get(at).keys().equals(added.keys())) {
            more.set(at, added);
        } else {
            more.add(added);
            more.sort(Comparator.comparing(permission -> permission.keys().key()));
        }
        return new Role(name, more);
    }

    Role without(KeyRange keys) {
        return new Role(
                name,
                permissions.stream()
                        .filter(permission -> !permission.keys().equals(keys))
                        .toList());
    }
}
