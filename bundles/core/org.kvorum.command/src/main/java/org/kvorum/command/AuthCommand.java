// SPDX-License-Identifier: Apache-2.0
package org.kvorum.command;

import static org.kvorum.bytes.wire.WireReader.findText;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.bytes.wire.WireReader;
import org.kvorum.bytes.wire.WireWriter;
import org.osgi.annotation.versioning.ProviderType;

/**
 * A change of the role-based access control (RBAC) data, or a login. Clients and log entries use the same messages,
 * except that passwords are replicated only as hashes, and logins as {@link Authenticate}.
 */
@ProviderType
public sealed interface AuthCommand extends Command {
    /**
     * The maximum length of the name of a user or role. Names are keys in etcd's database, which rejects longer ones.
     */
    int NAME_BYTES_MAX = 32_768;

    /** Returns whether it adds a user or a role whose name is too long. etcd exits when it applies such a command. */
    default boolean isNameTooLong() {
        var name = this instanceof UserAdd user ? user.name() : this instanceof RoleAdd role ? role.name() : "";
        return NAME_BYTES_MAX < Bytes.utf8(name).length();
    }

    /** A permission names keys, but does not use them. */
    @Override
    default List<KeyAccess> touches() {
        return List.of();
    }

    /** Enables authentication ({@code AuthEnableRequest}). */
    record Enable() implements AuthCommand {
        @Override
        public int field() {
            return 1000;
        }

        @Override
        public void writeTo(WireWriter out) {}
    }

    /** Disables authentication ({@code AuthDisableRequest}). */
    record Disable() implements AuthCommand {
        @Override
        public int field() {
            return 1011;
        }

        @Override
        public void writeTo(WireWriter out) {}
    }

    /**
     * Registers a login on all members ({@code InternalAuthenticateRequest}). The proposing member has checked the
     * password.
     *
     * @param name the user
     * @param seed the random part of the new token; empty if the tokens are not registered
     */
    record Authenticate(String name, String seed) implements AuthCommand {
        @Override
        public int field() {
            return 1012;
        }

        @Override
        public void writeTo(WireWriter out) {
            out.string(1, name).string(3, seed);
        }
    }

    /**
     * Adds a user ({@code AuthUserAddRequest}).
     *
     * @param name the user
     * @param noPassword whether the user can only be identified by a certificate
     * @param hashedPassword the hash of the password in Base64; empty without a password
     */
    record UserAdd(String name, boolean noPassword, String hashedPassword) implements AuthCommand {
        @Override
        public int field() {
            return 1100;
        }

        @Override
        public void writeTo(WireWriter out) {
            out.string(1, name)
                    .message(3, options -> options.bool(1, noPassword))
                    .string(4, hashedPassword);
        }
    }

    /** Deletes a user ({@code AuthUserDeleteRequest}). */
    record UserDelete(String name) implements AuthCommand {
        @Override
        public int field() {
            return 1101;
        }

        @Override
        public void writeTo(WireWriter out) {
            out.string(1, name);
        }
    }

    /**
     * Changes a password ({@code AuthUserChangePasswordRequest}).
     *
     * @param name the user
     * @param hashedPassword the hash of the password in Base64
     */
    record UserChangePassword(String name, String hashedPassword) implements AuthCommand {
        @Override
        public int field() {
            return 1103;
        }

        @Override
        public void writeTo(WireWriter out) {
            out.string(1, name).string(3, hashedPassword);
        }
    }

    /** Gives a role to a user ({@code AuthUserGrantRoleRequest}). */
    record UserGrantRole(String user, String role) implements AuthCommand {
        @Override
        public int field() {
            return 1104;
        }

        @Override
        public void writeTo(WireWriter out) {
            out.string(1, user).string(2, role);
        }
    }

    /** Takes a role from a user ({@code AuthUserRevokeRoleRequest}). */
    record UserRevokeRole(String user, String role) implements AuthCommand {
        @Override
        public int field() {
            return 1105;
        }

        @Override
        public void writeTo(WireWriter out) {
            out.string(1, user).string(2, role);
        }
    }

    /** Adds a role ({@code AuthRoleAddRequest}). */
    record RoleAdd(String name) implements AuthCommand {
        @Override
        public int field() {
            return 1200;
        }

        @Override
        public void writeTo(WireWriter out) {
            out.string(1, name);
        }
    }

    /** Deletes a role and takes it from all users ({@code AuthRoleDeleteRequest}). */
    record RoleDelete(String name) implements AuthCommand {
        @Override
        public int field() {
            return 1201;
        }

        @Override
        public void writeTo(WireWriter out) {
            out.string(1, name);
        }
    }

    /**
     * Gives a permission to a role ({@code AuthRoleGrantPermissionRequest}).
     *
     * @param permission {@code null} if the request contains none
     */
    record RoleGrantPermission(String role, @Nullable KeyPermission permission) implements AuthCommand {
        @Override
        public int field() {
            return 1203;
        }

        @Override
        public void writeTo(WireWriter out) {
            out.string(1, role);
            if (permission != null) {
                out.message(2, permission::writeTo);
            }
        }
    }

    /** Takes the permission for exactly these keys from a role ({@code AuthRoleRevokePermissionRequest}). */
    record RoleRevokePermission(String role, KeyRange keys) implements AuthCommand {
        @Override
        public int field() {
            return 1204;
        }

        @Override
        public void writeTo(WireWriter out) {
            out.string(1, role).bytes(2, keys.key()).bytes(3, keys.rangeEnd());
        }
    }

    /**
     * Reads the message with this field number in {@code InternalRaftRequest}; {@code null} for numbers that stand for
     * no change.
     */
    static @Nullable AuthCommand decode(int field, Bytes message) {
        return switch (field) {
            case 1000, 1011 -> {
                WireReader.check(message);
                yield field == 1000 ? new Enable() : new Disable();
            }
            case 1012 -> new Authenticate(nameBeforePassword(message), findText(3, message));
            case 1100 -> new UserAdd(nameBeforePassword(message), noPassword(message), findText(4, message));
            case 1101 -> new UserDelete(findText(1, message));
            case 1103 -> new UserChangePassword(nameBeforePassword(message), findText(3, message));
            case 1104 -> new UserGrantRole(findText(1, message), findText(2, message));
            case 1105 -> new UserRevokeRole(findText(1, message), findText(2, message));
            case 1200 -> new RoleAdd(findText(1, message));
            case 1201 -> new RoleDelete(findText(1, message));
            case 1203 -> {
                var permission = WireReader.findMessage(2, message);
                yield new RoleGrantPermission(
                        findText(1, message), permission == null ? null : KeyPermission.decode(permission));
            }
            case 1204 ->
                new RoleRevokePermission(
                        findText(1, message),
                        new KeyRange(WireReader.findBytes(2, message), WireReader.findBytes(3, message)));
            default -> null;
        };
    }

    /** The password in field 2 is not kept, but must be a valid text. */
    private static String nameBeforePassword(Bytes message) {
        var _ = findText(2, message);
        return findText(1, message);
    }

    private static boolean noPassword(Bytes message) {
        return WireReader.findNumber(1, WireReader.findMessageOrEmpty(3, message)) != 0;
    }
}
