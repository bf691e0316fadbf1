// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import static org.kvorum.proto.etcdserverpb.Compare.CREATE_REVISION_FIELD_NUMBER;

import java.util.List;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.command.Compare;
import org.kvorum.command.DeleteRangeRequest;
import org.kvorum.command.PutRequest;
import org.kvorum.command.RangeRequest;
import org.kvorum.command.RequestOp;
import org.kvorum.command.TxnRequest;
import org.kvorum.proto.mvccpb.KeyValue;

/**
 * The transactions for leasing keys, as etcd's proxies make them.
 *
 * @param prefix the leasing key of a key is that key with this prefix; not empty
 */
record LeasingKeys(Bytes prefix) {
    /** The value of a leasing key whose owner must delete it. */
    private static final Bytes REVOKE = Bytes.utf8("REVOKE");

    /** Returns the range of all leasing keys. */
    KeyRange all() {
        return KeyRange.prefix(prefix);
    }

    /** Returns the key that a leasing key stands for. */
    Bytes keyOf(KeyValue leasingKey) {
        return Protobuf.bytes(leasingKey.getKey().substring(prefix.length()));
    }

    /** Returns whether the owner of a leasing key was asked to delete it. */
    static boolean isRevoked(KeyValue leasingKey) {
        return Protobuf.bytes(leasingKey.getValue()).equals(REVOKE);
    }

    /** Reads a key, and takes its leasing key with the lease {@code owner}. If that fails, reads the leasing key. */
    TxnRequest acquire(Bytes key, long owner) {
        var read = reading(KeyRange.single(key));
        var leasing = KeyRange.single(prefix.concat(key));
        var take = new RequestOp.Put(new PutRequest(leasing.key(), Bytes.EMPTY, owner, false, false, false));
        // a key with a lease can disappear without a write
        var hasNoLease = Compare.number(key, Compare.LEASE, Compare.EQUAL, 0);
        return new TxnRequest(
                List.of(createdBefore(leasing, 1), hasNoLease), List.of(read, take), List.of(read, reading(leasing)));
    }

    /** Deletes the leasing key of a key, unless it was created after the revision. */
    TxnRequest delete(Bytes key, long revision) {
        var leasing = KeyRange.single(prefix.concat(key));
        var delete = new RequestOp.DeleteRange(new DeleteRangeRequest(leasing.key(), Bytes.EMPTY, false));
        return new TxnRequest(List.of(createdBefore(leasing, revision + 1)), List.of(delete), List.of());
    }

    /** Asks the owner of a leasing key to delete it. */
    static TxnRequest revoke(KeyValue leasingKey) {
        var key = Protobuf.bytes(leasingKey.getKey());
        var isSame = Compare.number(key, Compare.CREATE, Compare.EQUAL, leasingKey.getCreateRevision());
        var mark = new RequestOp.Put(new PutRequest(key, REVOKE, 0, false, false, true));
        return new TxnRequest(List.of(isSame), List.of(mark), List.of());
    }

    /**
     * Returns the part of a transaction that lets it fail if there is a leasing key for the span, and read these keys
     * then.
     *
     * @param owned the revision of a leasing key that does not count, because the writer owns it; or 0
     */
    TxnRequest guard(KeyRange span, long owned) {
        var end = span.isOpen() ? all().rangeEnd() : prefix.concat(span.rangeEnd());
        var leasing = new KeyRange(prefix.concat(span.key()), span.isSingle() ? Bytes.EMPTY : end);
        return new TxnRequest(List.of(createdBefore(leasing, owned + 1)), List.of(), List.of(reading(leasing)));
    }

    private static RequestOp reading(KeyRange span) {
        return new RequestOp.Range(RangeRequest.of(span.key(), span.rangeEnd()));
    }

    /** Compares the revisions in which keys were created. A missing key has the revision 0. */
    private static Compare createdBefore(KeyRange span, long revision) {
        return new Compare(
                Compare.LESS,
                Compare.CREATE,
                span.key(),
                CREATE_REVISION_FIELD_NUMBER,
                revision,
                Bytes.EMPTY,
                span.rangeEnd());
    }
}
