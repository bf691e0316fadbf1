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
import org.kvorum.bytes.wire.WireWriter;
import org.kvorum.command.KeyPermission;

/**
 * A role ({@code authpb.Role}).
 *
 * @param name the name
 * @param permissions its permissions, sorted by key
 */
record Role(String name, List<KeyPermission> permissions) {
    Role {
        permissions = List.copyOf(permissions);
    }

    static Role decode(Bytes message) {
        return new Role(
                findBytes(NAME_FIELD_NUMBER, message).toStringUtf8(),
                findAll(KEYPERMISSION_FIELD_NUMBER, message, in -> KeyPermission.decode(in.bytes())));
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
