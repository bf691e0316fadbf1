// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.kubernetes;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import org.kvorum.bench.load.Wire;
import org.kvorum.bench.load.WireReader;

/** Writes the transactions of an API server: compare, then put or delete, else read. */
final class Txns {

    private static final int VERSION = 0;
    private static final int MOD = 2;

    private Txns() {}

    /**
     * Appends the next write of an object to a TxnRequest.
     *
     * @param lease the ID of etcd's lease for a put, or 0
     * @return the {@link Ledger#digest} of the event that it causes
     */
    static long write(ByteBuf out, Contents contents, Write write, long lease) {
        StoredObject object = write.object();
        byte[] key = contents.key(object.resource, object.number);
        byte[] value = write.deletes() ? new byte[0] : contents.value(object.resource, object.number, ++object.version);
        compare(out, key, MOD, object.modRevision);
        if (write.deletes()) {
            operation(out, 2, 3, key); // success, request_delete_range
        } else {
            put(out, key, value, lease);
        }
        operation(out, 3, 1, key); // failure, request_range
        return Ledger.digest(ByteBuffer.wrap(key), ByteBuffer.wrap(value), object.modRevision);
    }

    /** Writes a TxnRequest that puts a key if it has this version. */
    static void putIfVersion(ByteBuf out, byte[] key, long version, byte[] value) {
        compare(out, key, VERSION, version);
        put(out, key, value, 0);
        operation(out, 3, 1, key); // failure, request_range
    }

    private static void compare(ByteBuf out, byte[] key, int target, long expected) {
        Wire.head(out, 1, Wire.numberBytes(target) + Wire.fieldBytes(key.length) + Wire.numberBytes(expected));
        Wire.number(out, 2, target); // result stays EQUAL
        Wire.bytes(out, 3, key);
        Wire.number(out, 4 + target, expected); // version or mod_revision
    }

    /** Appends a put to the successful branch of a TxnRequest. */
    private static void put(ByteBuf out, byte[] key, byte[] value, long lease) {
        int bytes = Wire.fieldBytes(key.length)
                + Wire.fieldBytes(value.length)
                + (lease == 0 ? 0 : Wire.numberBytes(lease));
        Wire.head(out, 2, Wire.fieldBytes(bytes)); // success
        Wire.head(out, 2, bytes); // request_put
        Wire.bytes(out, 1, key);
        Wire.bytes(out, 2, value);
        if (lease != 0) {
            Wire.number(out, 3, lease);
        }
    }

    private static void operation(ByteBuf out, int branch, int kind, byte[] key) {
        Wire.head(out, branch, Wire.fieldBytes(Wire.fieldBytes(key.length)));
        Wire.head(out, kind, Wire.fieldBytes(key.length));
        Wire.bytes(out, 1, key);
    }

    /** Returns the revision of a TxnResponse, or 0 if its compares did not hold. */
    static long revisionIfSucceeded(WireReader response) {
        long revision = 0;
        boolean succeeded = false;
        while (response.next()) {
            if (response.field() == 1) {
                revision = revision(response);
            } else if (response.field() == 2) {
                succeeded = response.number() != 0;
            }
        }
        return succeeded ? revision : 0;
    }

    /** Returns the revision in the ResponseHeader that is the current field. */
    static long revision(WireReader atHeader) {
        return new WireReader().enter(atHeader).findNumber(3);
    }
}
