// SPDX-License-Identifier: Apache-2.0
package org.kvorum.command;

import java.util.List;
import java.util.Locale;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;

/**
 * Formats requests for logs: keys, names and sizes, never a value or a password. Long keys and transactions are
 * shortened, which three dots show.
 */
public final class RequestText {
    private static final int KEY_BYTES_MAX = 256;

    private static final int TXN_CHARS_MAX = 4096;

    private RequestText() {}

    /** Returns the name of a request type in etcd's metrics: {@code Put}, {@code LeaseGrant}. */
    public static String name(Class<? extends Command> kind) {
        var name = kind.getSimpleName();
        if (AuthCommand.class.isAssignableFrom(kind) && kind != AuthCommand.Authenticate.class) {
            return "Auth" + name;
        }
        return name.toLowerCase(Locale.ROOT).endsWith("request") ? name.substring(0, name.length() - 7) : name;
    }

    /** Returns the text of a request; empty for types without useful details. */
    public static String of(Command request) {
        return switch (request) {
            case RangeRequest range ->
                interval(range.key(), range.rangeEnd())
                        + (range.limit() > 0 ? "limit:" + range.limit() + " " : "")
                        + (range.revision() > 0 ? "revision:" + range.revision() + " " : "");
            case PutRequest put ->
                interval(put.key(), Bytes.EMPTY) + "value_size:" + put.value().length() + " "
                        + (put.lease() == 0 ? "" : lease(put.lease()));
            case DeleteRangeRequest delete -> interval(delete.key(), delete.rangeEnd());
            case TxnRequest txn -> {
                var out = new StringBuilder();
                write(txn, out);
                yield isFull(out) ? out.substring(0, TXN_CHARS_MAX) + "... " : out.toString();
            }
            case LeaseGrantRequest grant ->
                "ttl:" + grant.ttlSeconds() + " " + (grant.id() == 0 ? "" : lease(grant.id()));
            case LeaseRevokeRequest revoke -> lease(revoke.id());
            case CompactionRequest compaction -> "revision:" + compaction.revision() + " ";
            case AlarmRequest alarm ->
                "action:" + alarm.action() + " " + member(alarm.memberId()) + "alarm:" + alarm.alarm() + " ";
            case AuthCommand change -> ofAuth(change);
            case LeaseCheckpointRequest _,
                    ClusterVersionSet _,
                    ClusterMemberAttrSet _,
                    DowngradeInfoSet _,
                    LegacyRequest _,
                    OtherCommand _ -> "";
        };
    }

    private static String ofAuth(AuthCommand request) {
        return switch (request) {
            case AuthCommand.UserAdd add -> text("name", add.name()) + (add.noPassword() ? "no_password:true " : "");
            case AuthCommand.UserDelete delete -> text("name", delete.name());
            case AuthCommand.UserChangePassword change -> text("name", change.name());
            case AuthCommand.UserGrantRole grant -> text("name", grant.user()) + text("role", grant.role());
            case AuthCommand.UserRevokeRole revoke -> text("name", revoke.user()) + text("role", revoke.role());
            case AuthCommand.RoleAdd add -> text("role", add.name());
            case AuthCommand.RoleDelete delete -> text("role", delete.name());
            case AuthCommand.RoleGrantPermission grant -> {
                var permission = grant.permission();
                yield text("role", grant.role())
                        + (permission == null ? "" : "type:" + type(permission) + " " + of(permission.keys()));
            }
            case AuthCommand.RoleRevokePermission revoke -> text("role", revoke.role()) + of(revoke.keys());
            case AuthCommand.Enable _, AuthCommand.Disable _, AuthCommand.Authenticate _ -> "";
        };
    }

    private static String type(KeyPermission permission) {
        return switch (permission.type()) {
            case KeyPermission.READ -> "READ";
            case KeyPermission.WRITE -> "WRITE";
            case KeyPermission.READ_WRITE -> "READWRITE";
            default -> Integer.toString(permission.type());
        };
    }

    /** Returns the text of a range. */
    public static String of(KeyRange keys) {
        return interval(keys.key(), keys.rangeEnd());
    }

    /** Returns a field with a text of a client, followed by a space. */
    public static String text(String field, String value) {
        return field(field, Bytes.utf8(value.substring(0, Math.min(value.length(), KEY_BYTES_MAX + 1))));
    }

    /** Returns the field for the id of a lease. */
    public static String lease(long id) {
        return "lease:" + id + " ";
    }

    /** Returns the field for the id of a member. */
    public static String member(long id) {
        return "member:" + Long.toHexString(id) + " ";
    }

    /** Escapes quotation marks, so that a key cannot pretend to be further fields. */
    private static String field(String name, Bytes value) {
        var shown = value.slice(0, Math.min(value.length(), KEY_BYTES_MAX));
        return name + ":\"" + shown.toString().replace("\\", "\\\\").replace("\"", "\\\"")
                + (shown.length() < value.length() ? "\"... " : "\" ");
    }

    private static void write(TxnRequest txn, StringBuilder out) {
        out.append("compare:<");
        for (var guard : txn.compare()) {
            if (isFull(out)) {
                break;
            }
            out.append(interval(guard.key(), guard.rangeEnd()));
        }
        out.append("> success:<");
        write(txn.success(), out);
        out.append("> failure:<");
        write(txn.failure(), out);
        out.append("> ");
    }

    /** Calls itself for nested transactions. A loop needs less stack than a stream, and they may be nested deep. */
    private static void write(List<RequestOp> operations, StringBuilder out) {
        for (var operation : operations) {
            if (isFull(out)) {
                return;
            }
            switch (operation) {
                case RequestOp.Range op ->
                    out.append("request_range:<").append(of(op.request())).append("> ");
                case RequestOp.Put op ->
                    out.append("request_put:<").append(of(op.request())).append("> ");
                case RequestOp.DeleteRange op ->
                    out.append("request_delete_range:<")
                            .append(of(op.request()))
                            .append("> ");
                case RequestOp.Txn op -> {
                    out.append("request_txn:<");
                    write(op.request(), out);
                    out.append("> ");
                }
                case RequestOp.Unset _ -> {}
            }
        }
    }

    private static boolean isFull(StringBuilder out) {
        return TXN_CHARS_MAX < out.length();
    }

    private static String interval(Bytes key, Bytes rangeEnd) {
        return field("key", key) + (rangeEnd.isEmpty() ? "" : field("range_end", rangeEnd));
    }
}
