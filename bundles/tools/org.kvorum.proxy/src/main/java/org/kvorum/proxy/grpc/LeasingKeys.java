// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import com.google.protobuf.ByteString;
import org.kvorum.proto.etcdserverpb.Compare;
import org.kvorum.proto.etcdserverpb.DeleteRangeRequest;
import org.kvorum.proto.etcdserverpb.PutRequest;
import org.kvorum.proto.etcdserverpb.RangeRequest;
import org.kvorum.proto.etcdserverpb.RequestOp;
import org.kvorum.proto.etcdserverpb.TxnRequest;
import org.kvorum.proto.mvccpb.KeyValue;

/**
 * The requests for leasing keys, as etcd's proxies make them.
 *
 * @param prefix the leasing key of a key is that key with this prefix
 */
record LeasingKeys(ByteString prefix) {
    /** The value of a leasing key whose owner must delete it. */
    static final ByteString REVOKE = ByteString.copyFromUtf8("REVOKE");

    /** Returns the first key after all leasing keys. */
    ByteString end() {
        return Namespace.end(prefix);
    }

    /** Returns the key that a leasing key stands for. */
    ByteString keyOf(ByteString leasingKey) {
        return leasingKey.substring(prefix.size());
    }

    /** Reads a key, and takes its leasing key with the lease {@code owner}. If that fails, reads the leasing key. */
    TxnRequest acquire(RangeRequest request, long owner) {
        var key = request.getKey();
        var leasingKey = KeySpan.of(prefix.concat(key));
        var read = RequestOp.newBuilder().setRequestRange(request);
        var acquisition = TxnRequest.newBuilder()
                .addCompare(createdBefore(leasingKey, 1))
                // a key with a lease can disappear without a write
                .addCompare(Compare.newBuilder()
                        .setKey(key)
                        .setTarget(Compare.CompareTarget.LEASE)
                        .setResult(Compare.CompareResult.EQUAL)
                        .setLease(0))
                .addSuccess(read)
                .addSuccess(RequestOp.newBuilder()
                        .setRequestPut(
                                PutRequest.newBuilder().setKey(leasingKey.key()).setLease(owner)))
                .addFailure(read)
                .addFailure(reading(leasingKey));
        return acquisition.build();
    }

    /** Deletes the leasing key of a key, unless it was created after the revision. */
    TxnRequest delete(ByteString key, long revision) {
        var leasingKey = prefix.concat(key);
        var request = TxnRequest.newBuilder()
                .addCompare(createdBefore(KeySpan.of(leasingKey), revision + 1))
                .addSuccess(RequestOp.newBuilder()
                        .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(leasingKey)));
        return request.build();
    }

    /** Asks the owner of a leasing key to delete it. */
    static TxnRequest revoke(KeyValue leasingKey) {
        var request = TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(leasingKey.getKey())
                        .setTarget(Compare.CompareTarget.CREATE)
                        .setResult(Compare.CompareResult.EQUAL)
                        .setCreateRevision(leasingKey.getCreateRevision()))
                .addSuccess(RequestOp.newBuilder()
                        .setRequestPut(PutRequest.newBuilder()
                                .setKey(leasingKey.getKey())
                                .setValue(REVOKE)
                                .setIgnoreLease(true)));
        return request.build();
    }

    /**
     * Lets a write fail if there is a leasing key for the span, and read these keys then.
     *
     * @param owned the revision of a leasing key that does not count, because the writer owns it; or 0
     */
    void guard(TxnRequest.Builder write, KeySpan span, long owned) {
        var leasing = leasing(span);
        write.addCompare(createdBefore(leasing, owned + 1)).addFailure(reading(leasing));
    }

    private KeySpan leasing(KeySpan span) {
        if (span.isSingle()) {
            return KeySpan.of(prefix.concat(span.key()));
        }
        return new KeySpan(prefix.concat(span.key()), span.isOpen() ? end() : prefix.concat(span.end()));
    }

    private static RequestOp.Builder reading(KeySpan span) {
        return RequestOp.newBuilder()
                .setRequestRange(RangeRequest.newBuilder().setKey(span.key()).setRangeEnd(span.end()));
    }

    /** Compares the revisions in which keys were created. A missing key has the revision 0. */
    private static Compare createdBefore(KeySpan span, long revision) {
        return Compare.newBuilder()
                .setKey(span.key())
                .setRangeEnd(span.end())
                .setTarget(Compare.CompareTarget.CREATE)
                .setResult(Compare.CompareResult.LESS)
                .setCreateRevision(revision)
                .build();
    }
}
