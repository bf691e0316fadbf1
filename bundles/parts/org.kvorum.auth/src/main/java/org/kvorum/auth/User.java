// SPDX-License-Identifier: Apache-2.0
package org.kvorum.auth;

import static org.kvorum.proto.authpb.User.NAME_FIELD_NUMBER;
import static org.kvorum.proto.authpb.User.OPTIONS_FIELD_NUMBER;
import static org.kvorum.proto.authpb.User.PASSWORD_FIELD_NUMBER;
import static org.kvorum.proto.authpb.User.ROLES_FIELD_NUMBER;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.kvorum.api.auth.AuthStore;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.HeapArrays;
import org.kvorum.bytes.wire.WireReader;
import org.kvorum.bytes.wire.WireWriter;
import org.kvorum.proto.authpb.UserAddOptions;

/**
 * A user ({@code authpb.User}).
 *
 * @param name the name
 * @param password the bcrypt hash; empty without a password
 * @param noPassword whether the user was created without a password
 * @param roles its roles, sorted
 */
record User(String name, Bytes password, boolean noPassword, List<String> roles) {
    /** The order of names in etcd's responses. */
    static final Comparator<String> BYTE_ORDER = Comparator.comparing(Bytes::utf8);

    /** Includes the entries for its password's revision and its last login. */
    private static final int USER_BYTES = 512;

    private static final int ROLE_BYTES = 64;

    User {
        roles = List.copyOf(roles);
    }

    static User decode(Bytes message) {
        var options = WireReader.findMessageOrEmpty(OPTIONS_FIELD_NUMBER, message);
        return new User(
                WireReader.findBytes(NAME_FIELD_NUMBER, message).toStringUtf8(),
                WireReader.findBytes(PASSWORD_FIELD_NUMBER, message),
                WireReader.findNumber(UserAddOptions.NO_PASSWORD_FIELD_NUMBER, options) != 0,
                WireReader.findAll(ROLES_FIELD_NUMBER, message, WireReader::string));
    }

    /** Returns the memory of the user, and of the record that its password may be a slice of. */
    long heapBytes() {
        long chars = name.length() + roles.stream().mapToLong(String::length).sum();
        return USER_BYTES
                + (long) ROLE_BYTES * roles.size()
                + 2 * chars
                + HeapArrays.bytes(password.length() + 3 * chars);
    }

    Bytes encode() {
        var out = new WireWriter(128).string(NAME_FIELD_NUMBER, name).bytes(PASSWORD_FIELD_NUMBER, password);
        roles.forEach(role -> out.bytesPresent(ROLES_FIELD_NUMBER, Bytes.utf8(role)));
        return out.message(
                        OPTIONS_FIELD_NUMBER,
                        options -> options.bool(UserAddOptions.NO_PASSWORD_FIELD_NUMBER, noPassword))
                .toBytes();
    }

    User withPassword(Bytes changed) {
        return new User(name, changed, noPassword, roles);
    }

    User with(String role) {
        var more = new ArrayList<>(roles);
        more.add(role);
        more.sort(BYTE_ORDER);
        return new User(name, password, noPassword, more);
    }

    User without(String role) {
        return new User(
                name,
                password,
                noPassword,
                roles.stream().filter(other -> !other.equals(role)).toList());
    }

    boolean isRoot() {
        return roles.contains(AuthStore.ROOT);
    }
}
