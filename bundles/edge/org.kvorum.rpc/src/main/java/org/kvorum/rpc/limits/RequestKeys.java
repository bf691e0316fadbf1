// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.limits;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.rpc.RpcContext;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.WireReader;
import org.kvorum.command.KeyGroup;
import org.kvorum.command.PutRequest;
import org.kvorum.command.RequestOp;
import org.kvorum.command.TxnRequest;
import org.kvorum.sockets.AddressText;

/** Finds keys in encoded requests. */
public final class RequestKeys {
    static final String PUT = "etcdserverpb.KV/Put";
    static final String RANGE = "etcdserverpb.KV/Range";
    static final String TXN = "etcdserverpb.KV/Txn";
    private static final String DELETE_RANGE = "etcdserverpb.KV/DeleteRange";

    private static final int COMPARE_KEY = 3;

    private RequestKeys() {}

    /** Returns one key that the request concerns, without decoding all of it; empty if there is none. */
    static Bytes any(String method, Bytes request) {
        return switch (method) {
            case RANGE, PUT, DELETE_RANGE -> WireReader.findBytes(1, request);
            case TXN -> {
                var compared = WireReader.findBytes(COMPARE_KEY, WireReader.findBytes(1, request));
                yield compared.isEmpty() ? ofOperation(WireReader.findBytes(2, request)) : compared;
            }
            default -> Bytes.EMPTY;
        };
    }

    /** Returns the group of keys that the request concerns, as text. */
    public static String group(String method, @Nullable Bytes request) {
        return request == null ? "" : KeyGroup.of(any(method, request)).toStringUtf8();
    }

    /** Returns the name under which a request competes with others: its user, or else the machine of its client, and the group of its keys. */
    public static String owner(RpcContext context, String method, @Nullable Bytes request) {
        var user = context.clientName();
        var client = user.isEmpty() ? AddressText.host(context.remoteAddress()) : user;
        return client + ' ' + group(method, request);
    }

    private static Bytes ofOperation(Bytes encoded) {
        var operation = RequestOp.decode(encoded, 1);
        if (operation instanceof RequestOp.Put put) {
            return put.request().key();
        }
        if (operation instanceof RequestOp.Range range) {
            return range.request().key();
        }
        return operation instanceof RequestOp.DeleteRange delete
                ? delete.request().key()
                : Bytes.EMPTY;
    }

    /** Returns the puts of a request. Only one of the lists is executed. */
    static List<List<PutRequest>> puts(String method, Bytes request) {
        return switch (method) {
            case PUT -> List.of(List.of(PutRequest.decode(request)));
            case TXN -> {
                var txn = TxnRequest.decode(request);
                yield List.of(puts(txn.success()), puts(txn.failure()));
            }
            default -> List.of();
        };
    }

    private static List<PutRequest> puts(List<RequestOp> operations) {
        var puts = new ArrayList<PutRequest>();
        for (var operation : operations) {
            if (operation instanceof RequestOp.Put put) {
                puts.add(put.request());
            } else if (operation instanceof RequestOp.Txn nested) {
                puts.addAll(puts(nested.request().success()));
                puts.addAll(puts(nested.request().failure()));
            }
        }
        return puts;
    }
}
