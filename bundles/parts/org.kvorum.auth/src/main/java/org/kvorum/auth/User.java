// SPDX-License-Identifier: Apache-2.0
package org.kvorum.auth;

import static org.kvorum.bytes.wire.WireReader.BYTES;
import static org.kvorum.proto.authpb.User.NAME_FIELD_NUMBER;
import static org.kvorum.proto.authpb.User.OPTIONS_FIELD_NUMBER;
import static org.kvorum.proto.authpb.User.PASSWORD_FIELD_NUMBER;
import static org.kvorum.proto.authpb.User.ROLES_FIELD_NUMBER;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.kvorum.api.auth.AuthStore;
import org.kvorum.bytes.Bytes;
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

    User {
        roles = List.copyOf(roles);
    }

    static User decode(Bytes message) {
        String name = "";
        Bytes password = Bytes.EMPTY;
        var options = Bytes.EMPTY;
        var roles = new ArrayList<String>();
        var in = new WireReader(message);
        while (in.next()) {
            switch (in.tag()) {
                case BYTES + NAME_FIELD_NUMBER -> name = in.bytes().toStringUtf8();
                case BYTES + PASSWORD_FIELD_NUMBER -> password = in.bytes();
                case BYTES + ROLES_FIELD_NUMBER -> roles.add(in.string());
                case BYTES + OPTIONS_FIELD_NUMBER -> options = in.merged(options);
                default -> in.skip();
            }
        }
        return new User(
                name, password, WireReader.findNumber(UserAddOptions.NO_PASSWORD_FIELD_NUMBER, options) != 0, roles);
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
