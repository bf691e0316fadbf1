// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import com.google.protobuf.ByteString;
import java.util.Comparator;
import java.util.List;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.KeyRange;
import org.kvorum.command.Touch;
import org.kvorum.proto.etcdserverpb.RequestOp;
import org.kvorum.proto.etcdserverpb.TxnRequest;

/**
 * A {@link KeyRange} for the messages of protobuf-java.
 *
 * @param end empty for one key; otherwise as in the messages of etcd: the first key after the range, or a zero byte for
 *     all keys from {@code key} on
 */
record KeySpan(ByteString key, ByteString end) {
    static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();

    private static final ByteString NUL = ByteString.copyFrom(new byte[1]);

    static KeySpan of(ByteString key) {
        return new KeySpan(key, ByteString.EMPTY);
    }

    boolean isSingle() {
        return end.isEmpty();
    }

    boolean isOpen() {
        return end.equals(NUL);
    }

    KeyRange range() {
        return new KeyRange(Bytes.wrap(key.toByteArray()), Bytes.wrap(end.toByteArray()));
    }

    /** Returns the keys that an operation can change, whichever branch it takes. */
    static List<KeySpan> written(RequestOp operation) {
        var txn = TxnRequest.newBuilder().addSuccess(operation).build();
        return Protobuf.touches(org.kvorum.command.TxnRequest::decode, Protobuf.encode(txn)).stream()
                .filter(Touch::changes)
                .map(touch ->
                        new KeySpan(copy(touch.keys().key()), copy(touch.keys().rangeEnd())))
                .toList();
    }

    private static ByteString copy(Bytes bytes) {
        return ByteString.copyFrom(bytes.asByteBuffer());
    }
}
