// SPDX-License-Identifier: Apache-2.0
package org.kvorum.command;

import static org.kvorum.bytes.wire.WireReader.BYTES;

import java.util.ArrayList;
import java.util.List;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.bytes.wire.WireFormatException;
import org.kvorum.bytes.wire.WireReader;
import org.kvorum.bytes.wire.WireWriter;

/**
 * Conditions and two branches of operations, run as one revision ({@code etcdserverpb.TxnRequest}).
 *
 * @param compare the conditions, all of which must hold
 * @param success the operations to run if they hold
 * @param failure the operations to run otherwise
 */
public record TxnRequest(List<Compare> compare, List<RequestOp> success, List<RequestOp> failure) implements Command {
    /**
     * The maximum nesting of transactions. They are run recursively, so it limits the stack. It must not be less than
     * what an etcd of the same cluster accepts, or members stop at the log entry: etcd allows one level more than its
     * {@code --max-txn-ops}, which is 128 by default.
     */
    public static final int DEPTH_MAX = 513;

    public TxnRequest {
        compare = List.copyOf(compare);
        success = List.copyOf(success);
        failure = List.copyOf(failure);
    }

    /** Reads the message. */
    public static TxnRequest decode(Bytes message) {
        return decode(List.of(message), 1);
    }

    /** Merges the parts without joining them, because each level of a nested transaction would make its own copy. */
    static TxnRequest decode(List<Bytes> parts, int depth) {
        if (depth > DEPTH_MAX) {
            throw new WireFormatException("transactions are nested more than " + DEPTH_MAX + " deep");
        }
        var compare = new ArrayList<Compare>();
        var success = new ArrayList<RequestOp>();
        var failure = new ArrayList<RequestOp>();
        for (int i = 0; i < parts.size(); i++) {
            var in = new WireReader(parts.get(i));
            while (in.next()) {
                switch (in.tag()) {
                    case BYTES + 1 -> compare.add(Compare.decode(in.bytes()));
                    case BYTES + 2 -> success.add(RequestOp.decode(in.bytes(), depth));
                    case BYTES + 3 -> failure.add(RequestOp.decode(in.bytes(), depth));
                    default -> in.skip();
                }
            }
        }
        return new TxnRequest(compare, success, failure);
    }

    /** Returns whether it bypasses the log: both branches have only ranges. As in etcd, a nested one is a write. */
    public boolean isReadOnly() {
        return areRanges(success) && areRanges(failure);
    }

    private static boolean areRanges(List<RequestOp> branch) {
        for (var op : branch) {
            if (!(op instanceof RequestOp.Range)) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether it is nested deeper than members can read. */
    public boolean isTooDeep() {
        return isDeeperThan(DEPTH_MAX);
    }

    private boolean isDeeperThan(int levels) {
        return levels == 0 || nestsDeeperThan(success, levels - 1) || nestsDeeperThan(failure, levels - 1);
    }

    private static boolean nestsDeeperThan(List<RequestOp> branch, int levels) {
        for (var op : branch) {
            if (op instanceof RequestOp.Txn txn && txn.request().isDeeperThan(levels)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public int field() {
        return 6;
    }

    @Override
    public List<KeyAccess> touches() {
        var all = new ArrayList<KeyAccess>();
        addTouches(all);
        return all;
    }

    private void addTouches(List<KeyAccess> all) {
        for (var guard : compare) {
            all.add(KeyAccess.read(new KeyRange(guard.key(), guard.rangeEnd())));
        }
        addTouches(success, all);
        addTouches(failure, all);
    }

    private static void addTouches(List<RequestOp> branch, List<KeyAccess> all) {
        for (var op : branch) {
            switch (op) {
                case RequestOp.Range range -> all.addAll(range.request().touches());
                case RequestOp.Put put -> all.addAll(put.request().touches());
                case RequestOp.DeleteRange delete -> all.addAll(delete.request().touches());
                case RequestOp.Txn txn -> txn.request().addTouches(all);
                case RequestOp.Unset _ -> {}
            }
        }
    }

    @Override
    public void writeTo(WireWriter out) {
        compare.forEach(guard -> out.message(1, guard::writeTo));
        success.forEach(op -> out.message(2, op::writeTo));
        failure.forEach(op -> out.message(3, op::writeTo));
    }
}
