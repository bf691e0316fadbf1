// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.apply;

import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.kvorum.api.storage.Backend;
import org.kvorum.command.AlarmRequest;
import org.kvorum.command.AuthCommand;
import org.kvorum.command.ClusterMemberAttrSet;
import org.kvorum.command.ClusterVersionSet;
import org.kvorum.command.Command;
import org.kvorum.command.CompactionRequest;
import org.kvorum.command.DeleteRangeRequest;
import org.kvorum.command.DowngradeInfoSet;
import org.kvorum.command.LeaseCheckpointRequest;
import org.kvorum.command.LeaseGrantRequest;
import org.kvorum.command.LeaseRevokeRequest;
import org.kvorum.command.LegacyRequest;
import org.kvorum.command.OtherCommand;
import org.kvorum.command.PutRequest;
import org.kvorum.command.RangeRequest;
import org.kvorum.command.RequestOp;
import org.kvorum.command.TxnRequest;
import org.kvorum.server.settings.HeapUse;

/**
 * The limits for the size of the data, on disk and in memory. The cost of a request is that of etcd's backend quota.
 *
 * @param backend the backend whose size is limited
 * @param bytesMax returns the current limit in bytes; negative for no limit
 * @param heap the heap use of the data and its limit
 * @param compacted returns whether the current revision is compacted
 * @param empty returns whether no key exists
 */
public record Quota(
        Backend backend, LongSupplier bytesMax, HeapUse heap, BooleanSupplier compacted, BooleanSupplier empty) {
    /** The cost of a key in addition to its bytes. */
    private static final long KEY_OVERHEAD_BYTES = 256;

    private static final long LEASE_BYTES = 64;

    private static final long SMALL_BYTES = 4096;

    /** The limit that is reached. The sizes change at any time, so a reaction must not read them again. */
    public enum Limit {
        NONE,
        HEAP,
        DISK
    }

    /** Returns whether there is space for the command. */
    public boolean admits(Command command) {
        return reachedBy(command) == Limit.NONE;
    }

    /** Returns the limit that leaves no space for the command. */
    public Limit reachedBy(Command command) {
        long cost = cost(command);
        if (cost == 0) {
            return Limit.NONE;
        }
        var limit = reached(cost);
        return limit == Limit.HEAP && hasSpace(cost) && enablesCompaction(command, cost) ? Limit.NONE : limit;
    }

    /** Returns the limit that leaves no space for this {@link #cost}; the heap if both are reached. */
    public Limit reached(long cost) {
        if (!heap.hasSpace()) {
            return Limit.HEAP;
        }
        return hasSpace(cost) ? Limit.NONE : Limit.DISK;
    }

    /**
     * A compaction keeps the keys that its own revision has deleted. If these fill the heap, only a new revision lets
     * the next compaction free them. A client can repeat that, so it may take only a part of the reserve. Beyond that,
     * a deletion must create the revision. Only an empty store has nothing to delete, and no key of an earlier round.
     */
    private boolean enablesCompaction(Command command, long cost) {
        return command instanceof PutRequest
                && cost <= SMALL_BYTES
                && compacted.getAsBoolean()
                && (heap.isNearLimit() || empty.getAsBoolean());
    }

    /** Returns a message for operators: which limit is reached, and how to continue. */
    public String shortage(Limit reached) {
        return reached == Limit.DISK
                ? "the database has reached --quota-backend-bytes=" + bytesMax.getAsLong()
                        + "; compact and defragment it, or raise the quota, then disarm the alarm"
                : heap.shortage() + ", or delete keys and compact, or delete roles; then disarm the alarm";
    }

    /** Returns whether both limits leave space for this {@link #cost}. */
    public boolean fits(long cost) {
        return reached(cost) == Limit.NONE;
    }

    private boolean hasSpace(long cost) {
        long limit = bytesMax.getAsLong();
        return limit < 0 || backend.sizeBytes() + cost < limit;
    }

    /** Estimates the bytes that a command adds to the data; 0 if it adds none. */
    public static long cost(Command command) {
        return switch (command) {
            case PutRequest put -> cost(put);
            case TxnRequest txn -> cost(txn);
            case LeaseGrantRequest _ -> LEASE_BYTES;
            case RangeRequest _,
                    DeleteRangeRequest _,
                    CompactionRequest _,
                    LeaseRevokeRequest _,
                    LeaseCheckpointRequest _,
                    AlarmRequest _,
                    ClusterVersionSet _,
                    ClusterMemberAttrSet _,
                    DowngradeInfoSet _,
                    AuthCommand _,
                    LegacyRequest _,
                    OtherCommand _ -> 0;
        };
    }

    private static long cost(PutRequest put) {
        return KEY_OVERHEAD_BYTES + put.key().length() + put.value().length();
    }

    private static long cost(TxnRequest txn) {
        return Math.max(cost(txn.success()), cost(txn.failure()));
    }

    private static long cost(List<RequestOp> branch) {
        long sum = 0;
        for (var op : branch) {
            switch (op) {
                case RequestOp.Put put -> sum += cost(put.request());
                case RequestOp.Txn nested -> sum += cost(nested.request());
                case RequestOp.Range _, RequestOp.DeleteRange _, RequestOp.Unset _ -> {}
            }
        }
        return sum;
    }
}
