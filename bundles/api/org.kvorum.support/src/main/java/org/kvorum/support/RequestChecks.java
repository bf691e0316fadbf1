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
        if (command instanceof TxnRequest txn && txn.isTooDeep()) {
            return ErrorCode.TOO_MANY_OPS;
        }
        if (command instanceof AuthCommand change) {
            return change.isNameTooLong() ? ErrorCode.REQUEST_TOO_LARGE : null;
        }
        // etcd exits on an entry without a request that it knows.
        boolean unknown = command instanceof OtherCommand || command instanceof LegacyRequest;
        return unknown ? ErrorCode.UNKNOWN_METHOD : firstError(command, Integer.MAX_VALUE);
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
        var error = firstError(request, txnOpsMax);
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

    /** Walks the tree of requests in preorder. Each transaction takes its longest list from the operations left. */
    private static @Nullable ErrorCode firstError(@Nullable Command request, int opsLeft) {
        if (request instanceof PutRequest put) {
            return put(put);
        } else if (request instanceof RangeRequest range) {
            return range(range);
        } else if (request instanceof DeleteRangeRequest delete) {
            return deleteRange(delete);
        }
        if (!(request instanceof TxnRequest txn)) {
            // etcd returns this code for an operation without a request.
            return request == null ? ErrorCode.KEY_NOT_FOUND : null;
        }
        int successes = txn.success().size();
        int failures = txn.failure().size();
        int nestedOps = opsLeft - Math.max(txn.compare().size(), Math.max(successes, failures));
        var error = nestedOps < 0 ? ErrorCode.TOO_MANY_OPS : null;
        for (int i = 0; error == null && i < txn.compare().size(); i++) {
            error = txn.compare().get(i).key().isEmpty() ? ErrorCode.EMPTY_KEY : null;
        }
        for (int i = 0; error == null && i < successes + failures; i++) {
            var op = i < successes ? txn.success().get(i) : txn.failure().get(i - successes);
            error = firstError(op.request(), nestedOps);
        }
        return error;
    }
}
