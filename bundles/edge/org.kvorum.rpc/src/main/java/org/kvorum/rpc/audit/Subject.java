// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.audit;

import static org.kvorum.bytes.WireReader.BYTES;

import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.Caller;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.WireFormatException;
import org.kvorum.bytes.WireReader;
import org.kvorum.command.DeleteRangeRequest;
import org.kvorum.command.KeyRange;
import org.kvorum.command.PutRequest;
import org.kvorum.command.RangeRequest;
import org.kvorum.command.RequestOp;
import org.kvorum.command.RequestText;
import org.kvorum.command.TxnRequest;
import org.kvorum.rpc.service.WatchRequest;

/**
 * The keys or the name that a request concerns. Never contains a value or a password.
 *
 * @param key the first key; empty if there is none
 * @param text the keys, or the name of the user or role
 * @param write whether the request changes something
 */
public record Subject(Bytes key, String text, boolean write) {
    private static final String WATCH = "etcdserverpb.Watch/Watch";

    private static final Set<String> READS = Set.of(
            "etcdserverpb.KV/Range",
            "etcdserverpb.KV/RangeStream",
            WATCH,
            "etcdserverpb.Lease/LeaseKeepAlive",
            "etcdserverpb.Lease/LeaseTimeToLive",
            "etcdserverpb.Lease/LeaseLeases",
            "etcdserverpb.Cluster/MemberList",
            "etcdserverpb.Maintenance/Status",
            "etcdserverpb.Maintenance/Hash",
            "etcdserverpb.Maintenance/HashKV",
            "etcdserverpb.Maintenance/Snapshot",
            "etcdserverpb.Auth/AuthStatus",
            "etcdserverpb.Auth/UserGet",
            "etcdserverpb.Auth/UserList",
            "etcdserverpb.Auth/RoleGet",
            "etcdserverpb.Auth/RoleList",
            "grpc.health.v1.Health/Check",
            "grpc.health.v1.Health/Watch");

    static Subject of(String method, Bytes request) {
        try {
            return switch (method) {
                case "etcdserverpb.KV/Range", "etcdserverpb.KV/RangeStream" -> {
                    var range = RangeRequest.decode(request);
                    yield new Subject(range.key(), RequestText.of(range), false);
                }
                case "etcdserverpb.KV/Put" -> {
                    var put = PutRequest.decode(request);
                    yield new Subject(put.key(), RequestText.of(put), true);
                }
                case "etcdserverpb.KV/DeleteRange" -> {
                    var delete = DeleteRangeRequest.decode(request);
                    yield new Subject(delete.key(), RequestText.of(delete), true);
                }
                case "etcdserverpb.KV/Txn" -> {
                    var txn = TxnRequest.decode(request);
                    yield new Subject(firstKey(txn), RequestText.of(txn), writes(txn));
                }
                case WATCH -> watch(request);
                default -> other(method, request);
            };
        } catch (WireFormatException e) {
            return new Subject(Bytes.EMPTY, "", true);
        }
    }

    private static boolean writes(TxnRequest txn) {
        return Stream.concat(txn.success().stream(), txn.failure().stream())
                .anyMatch(op -> op instanceof RequestOp.Put
                        || op instanceof RequestOp.DeleteRange
                        || (op instanceof RequestOp.Txn nested && writes(nested.request())));
    }

    private static Bytes firstKey(TxnRequest txn) {
        return txn.compare().isEmpty() ? Bytes.EMPTY : txn.compare().get(0).key();
    }

    private static Subject watch(Bytes request) {
        var keys = watched(WATCH, request);
        return keys == null
                ? new Subject(Bytes.EMPTY, "", false)
                : new Subject(keys.key(), RequestText.of(RangeRequest.of(keys.key(), keys.rangeEnd())), false);
    }

    /** Returns the keys that a request wants to watch; {@code null} if it is another kind of request. */
    public static @Nullable KeyRange watched(String method, Bytes request) {
        try {
            var create = method.equals(WATCH)
                    ? WatchRequest.decode(request, Caller.process()).create()
                    : null;
            return create == null ? null : create.range();
        } catch (WireFormatException e) {
            // The service answers with the error, and watches nothing.
            return null;
        }
    }

    /** All requests about users and roles begin with the name. */
    private static Subject other(String method, Bytes request) {
        return new Subject(
                Bytes.EMPTY,
                method.startsWith("etcdserverpb.Auth/") ? "name:\"" + WireReader.findText(1, request) + "\"" : "",
                !READS.contains(method));
    }

    /** Returns the revision in the header of a response; 0 if there is none. */
    static long revision(Bytes response) {
        try {
            // The header is the first field, so a long response is not read to its end.
            var in = new WireReader(response);
            return in.next() && in.tag() == BYTES + 1 ? WireReader.findNumber(3, in.bytes()) : 0;
        } catch (WireFormatException e) {
            // A response without a header, for example of another bundle's service.
            return 0;
        }
    }
}
