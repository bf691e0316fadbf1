// SPDX-License-Identifier: Apache-2.0
package org.kvorum.support;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.command.AuthCommand;
import org.kvorum.command.Command;
import org.kvorum.command.DeleteRangeRequest;
import org.kvorum.command.LegacyRequest;
import org.kvorum.command.OtherCommand;
import org.kvorum.command.PutRequest;
import org.kvorum.command.RangeRequest;
import org.kvorum.command.RequestOp;
import org.kvorum.command.TxnRequest;

/**
 * Validates requests before the member receives them, with etcd's rules. Each check returns the reason to reject the
 * request, or {@code null}. Thread-safe.
 */
public final class RequestChecks {
    private static final int SORT_ORDER_MAX = 2;
    private static final int SORT_TARGET_MAX = 4;

    private final int txnOpsMax;

    /** Creates checks that allow this many operations in a branch of a transaction. */
    public RequestChecks(int txnOpsMax) {
        this.txnOpsMax = txnOpsMax;
    }

    /**
     * Checks a command before it enters the log, whatever path it has taken: every member, also an etcd, must be able
     * to apply it. The limit of operations is not checked, because it is a setting of each path.
     */
    public static @Nullable ErrorCode replicable(Command command) {
        if (command instanceof PutRequest put) {
            return put(put);
        }
        if (command instanceof TxnRequest txn) {
            return txn.isTooDeep() ? ErrorCode.TOO_MANY_OPS : shape(txn, Integer.MAX_VALUE);
        }
        if (command instanceof DeleteRangeRequest delete) {
            return deleteRange(delete);
        }
        if (command instanceof RangeRequest range) {
            return range(range);
        }
        if (command instanceof AuthCommand change) {
            return change.isNameTooLong() ? ErrorCode.REQUEST_TOO_LARGE : null;
        }
        // etcd exits on an entry without a request that it knows.
        return command instanceof OtherCommand || command instanceof LegacyRequest ? ErrorCode.UNKNOWN_METHOD : null;
    }

    /** Checks a read. */
    public static @Nullable ErrorCode range(RangeRequest request) {
        if (request.key().isEmpty()) {
            return ErrorCode.EMPTY_KEY;
        }
        boolean known = request.sortOrder() >= 0
                && request.sortOrder() <= SORT_ORDER_MAX
                && request.sortTarget() >= 0
                && request.sortTarget() <= SORT_TARGET_MAX;
        return known ? null : ErrorCode.INVALID_SORT_OPTION;
    }

    /** Checks a write. */
    public static @Nullable ErrorCode put(PutRequest request) {
        if (request.key().isEmpty()) {
            return ErrorCode.EMPTY_KEY;
        }
        if (request.ignoreValue() && !request.value().isEmpty()) {
            return ErrorCode.VALUE_PROVIDED;
        }
        return request.ignoreLease() && request.lease() != 0 ? ErrorCode.LEASE_PROVIDED : null;
    }

    /** Checks a delete. */
    public static @Nullable ErrorCode deleteRange(DeleteRangeRequest request) {
        return request.key().isEmpty() ? ErrorCode.EMPTY_KEY : null;
    }

    /** Checks a transaction and the transactions nested in it. */
    public @Nullable ErrorCode txn(TxnRequest request) {
        var error = shape(request, txnOpsMax);
        if (error != null) {
            return error;
        }
        return conflicts(request.success()) || conflicts(request.failure()) ? ErrorCode.DUPLICATE_KEY : null;
    }

    private static boolean conflicts(List<RequestOp> branch) {
        // The branches of most transactions have one operation, which conflicts with nothing.
        boolean alone = branch.isEmpty() || (branch.size() == 1 && !(branch.get(0) instanceof RequestOp.Txn));
        return !alone && new Conflicts().exist(branch);
    }

    private static @Nullable ErrorCode shape(TxnRequest request, int opsMax) {
        int ops = Math.max(
                request.compare().size(),
                Math.max(request.success().size(), request.failure().size()));
        if (ops > opsMax) {
            return ErrorCode.TOO_MANY_OPS;
        }
        for (var compare : request.compare()) {
            if (compare.key().isEmpty()) {
                return ErrorCode.EMPTY_KEY;
            }
        }
        for (var op : request.success()) {
            var error = op(op, opsMax - ops);
            if (error != null) {
                return error;
            }
        }
        for (var op : request.failure()) {
            var error = op(op, opsMax - ops);
            if (error != null) {
                return error;
            }
        }
        return null;
    }

    private static @Nullable ErrorCode op(RequestOp op, int opsMax) {
        if (op instanceof RequestOp.Range range) {
            return range(range.request());
        }
        if (op instanceof RequestOp.Put put) {
            return put(put.request());
        }
        if (op instanceof RequestOp.DeleteRange delete) {
            return deleteRange(delete.request());
        }
        if (op instanceof RequestOp.Txn txn) {
            return shape(txn.request(), opsMax);
        }
        // etcd returns this code for an operation without a request
        return ErrorCode.KEY_NOT_FOUND;
    }
}
