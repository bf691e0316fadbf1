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
        if (request instanceof RangeRequest range) {
            return interval(range.key(), range.rangeEnd())
                    + (range.limit() > 0 ? "limit:" + range.limit() + " " : "")
                    + (range.revision() > 0 ? "revision:" + range.revision() + " " : "");
        }
        if (request instanceof PutRequest put) {
            return interval(put.key(), Bytes.EMPTY) + "value_size:"
                    + put.value().length() + " " + (put.lease() == 0 ? "" : lease(put.lease()));
        }
        if (request instanceof DeleteRangeRequest delete) {
            return interval(delete.key(), delete.rangeEnd());
        }
        if (request instanceof TxnRequest txn) {
            var out = new StringBuilder();
            write(txn, out);
            return isFull(out) ? out.substring(0, TXN_CHARS_MAX) + "... " : out.toString();
        }
        if (request instanceof LeaseGrantRequest grant) {
            return "ttl:" + grant.ttlSeconds() + " " + (grant.id() == 0 ? "" : lease(grant.id()));
        }
        if (request instanceof LeaseRevokeRequest revoke) {
            return lease(revoke.id());
        }
        if (request instanceof CompactionRequest compaction) {
            return "revision:" + compaction.revision() + " ";
        }
        if (request instanceof AlarmRequest alarm) {
            return "action:" + alarm.action() + " " + member(alarm.memberId()) + "alarm:" + alarm.alarm() + " ";
        }
        return request instanceof AuthCommand change ? ofAuth(change) : "";
    }

    private static String ofAuth(AuthCommand request) {
        if (request instanceof AuthCommand.UserAdd add) {
            return text("name", add.name()) + (add.noPassword() ? "no_password:true " : "");
        }
        if (request instanceof AuthCommand.UserDelete delete) {
            return text("name", delete.name());
        }
        if (request instanceof AuthCommand.UserChangePassword change) {
            return text("name", change.name());
        }
        if (request instanceof AuthCommand.UserGrantRole grant) {
            return text("name", grant.user()) + text("role", grant.role());
        }
        if (request instanceof AuthCommand.UserRevokeRole revoke) {
            return text("name", revoke.user()) + text("role", revoke.role());
        }
        if (request instanceof AuthCommand.RoleAdd add) {
            return text("role", add.name());
        }
        if (request instanceof AuthCommand.RoleDelete delete) {
            return text("role", delete.name());
        }
        if (request instanceof AuthCommand.RoleGrantPermission grant) {
            var permission = grant.permission();
            return text("role", grant.role())
                    + (permission == null ? "" : "type:" + type(permission) + " " + of(permission.keys()));
        }
        return request instanceof AuthCommand.RoleRevokePermission revoke
                ? text("role", revoke.role()) + of(revoke.keys())
                : "";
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
            if (operation instanceof RequestOp.Range op) {
                out.append("request_range:<").append(of(op.request())).append("> ");
            } else if (operation instanceof RequestOp.Put op) {
                out.append("request_put:<").append(of(op.request())).append("> ");
            } else if (operation instanceof RequestOp.DeleteRange op) {
                out.append("request_delete_range:<").append(of(op.request())).append("> ");
            } else if (operation instanceof RequestOp.Txn op) {
                out.append("request_txn:<");
                write(op.request(), out);
                out.append("> ");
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
