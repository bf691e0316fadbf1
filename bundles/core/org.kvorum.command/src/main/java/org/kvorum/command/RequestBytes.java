// SPDX-License-Identifier: Apache-2.0
package org.kvorum.command;

import static org.kvorum.bytes.wire.WireReader.BYTES;

import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.Backing;
import org.kvorum.bytes.wire.HeapArrays;
import org.kvorum.bytes.wire.WireFormatException;
import org.kvorum.bytes.wire.WireReader;

/**
 * Estimates the memory of a request after it is decoded, without decoding it. Decoders share the bytes of the message,
 * so mostly a repeated field can make a request much larger: each element becomes objects, even if it has only two
 * bytes.
 */
public final class RequestBytes {
    /** The objects of an element of a repeated field and of its result, approximately. */
    private static final int ELEMENT_BYTES = 160;

    /** A shorter transaction is not read: it is assumed to have elements of the smallest valid size. */
    private static final int SHORT_BYTES = 128;

    private static final int ELEMENT_WIRE_BYTES_MIN = 5;

    /** A call that waits for a lock or an election has a watch stream of its own. */
    private static final int WAITER_BYTES = 2 * 1024;

    /** It keeps its name as the request, as a prefix, as its own key, and as the key that it watches. */
    private static final int NAME_COPIES = 5;

    /** The objects of a login while it waits for its password check, approximately. */
    private static final int LOGIN_BYTES = 1024;

    /** It keeps its request, and the decoded text with up to two bytes for each character. */
    private static final int LOGIN_COPIES = 3;

    private long elements;

    private RequestBytes() {}

    /**
     * Returns the estimate.
     *
     * @param method the full name, such as {@code etcdserverpb.KV/Txn}
     */
    public static long of(String method, Bytes message) {
        if (method.startsWith("v3lockpb.") || method.startsWith("v3electionpb.")) {
            return WAITER_BYTES + NAME_COPIES * HeapArrays.bytes(Backing.array(message).length);
        }
        if (method.equals("etcdserverpb.Auth/Authenticate")) {
            return LOGIN_BYTES + LOGIN_COPIES * (long) Backing.array(message).length;
        }
        return Backing.array(message).length + ELEMENT_BYTES * elements(method, message);
    }

    private static long elements(String method, Bytes message) {
        boolean txn = method.equals("etcdserverpb.KV/Txn");
        if (!txn && !method.startsWith("etcdserverpb.Cluster/")) {
            return 0;
        }
        if (message.length() <= SHORT_BYTES) {
            return message.length() / ELEMENT_WIRE_BYTES_MIN;
        }
        var counter = new RequestBytes();
        try {
            counter.count(message, txn ? TxnRequest.DEPTH_MAX : 0);
        } catch (WireFormatException e) {
            // The decoder reports this, and gets no further than the count.
            return counter.elements;
        }
        return counter.elements;
    }

    /** Counts the fields, and those of nested transactions. */
    private void count(Bytes message, int levels) {
        var in = new WireReader(message);
        while (in.next()) {
            elements++;
            if (levels > 0 && (in.tag() == BYTES + 2 || in.tag() == BYTES + 3)) {
                var op = new WireReader(in.bytes());
                while (op.next()) {
                    if (op.tag() == BYTES + 4) {
                        elements++;
                        count(op.bytes(), levels - 1);
                    } else {
                        op.skip();
                    }
                }
            } else {
                in.skip();
            }
        }
    }
}
