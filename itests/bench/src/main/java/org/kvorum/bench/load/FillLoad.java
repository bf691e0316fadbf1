// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.load;

import io.netty.buffer.ByteBuf;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.kvorum.bench.h2.Method;

/**
 * Writes each key of a key space once, in transactions. Runs for a fixed number of operations: {@link #operations()}.
 */
public final class FillLoad implements Load {

    private final Keys keys;
    private final Values values;
    private final int batch;
    private final long lease;
    private final AtomicLong next = new AtomicLong();

    /**
     * Creates a load that writes these keys.
     *
     * @param batch the number of puts in a transaction, by default limited to 128 by servers
     * @param lease to attach the keys to; 0 for none
     */
    public FillLoad(Keys keys, Values values, int batch, long lease) {
        this.lease = lease;
        this.keys = keys;
        this.values = values;
        this.batch = batch;
    }

    private void put(ByteBuf out, long index, SplittableRandom random) {
        PutLoad.write(out, keys, index, values, random);
        if (lease != 0) {
            Wire.number(out, 3, lease);
        }
    }

    /** Returns the number of operations that write every key. */
    public long operations() {
        return (keys.count() + batch - 1) / batch;
    }

    @Override
    public String name() {
        return "fill";
    }

    @Override
    public Session session(int client, int clients, long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        int putBytes = PutLoad.bytes(keys, values) + (lease == 0 ? 0 : Wire.numberBytes(lease));
        return new Session() {
            @Override
            public Method method() {
                return Method.TXN;
            }

            @Override
            public void writeTo(ByteBuf out) {
                long first = next.getAndAdd(batch);
                for (long index = first; index < Math.min(first + batch, keys.count()); index++) {
                    Wire.head(out, 2, Wire.fieldBytes(putBytes)); // TxnRequest.success
                    Wire.head(out, 2, putBytes); // RequestOp.request_put
                    put(out, index, random);
                }
            }

            @Override
            public boolean respond(ByteBuf in, int offset, int length) {
                return length > 0;
            }
        };
    }
}
