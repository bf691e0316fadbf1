// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.load;

import io.netty.buffer.ByteBuf;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.kvorum.bench.h2.Method;

/**
 * Writes each key of a key space once, in transactions or by single puts. Runs for a fixed number of operations:
 * {@link #operations()}.
 */
public final class FillLoad implements Load {

    /** A prime, so that its multiples reach every key of a smaller key space. */
    private static final long SHUFFLING_STEP = 2_654_435_761L;

    private final Keys keys;
    private final Values values;
    private final int batch;
    private final long step;
    private final long lease;
    private final AtomicLong next = new AtomicLong();

    /**
     * Creates a load that writes these keys.
     *
     * @param batch the number of puts in a transaction, by default limited to 128 by servers; 1 for plain puts
     */
    public FillLoad(Keys keys, Values values, int batch) {
        this(keys, values, batch, 1, 0);
    }

    private FillLoad(Keys keys, Values values, int batch, long step, long lease) {
        this.lease = lease;
        this.keys = keys;
        this.values = values;
        this.batch = batch;
        this.step = step;
    }

    /** Returns a load that writes the same keys, but adjacent ones far apart. */
    public FillLoad shuffled() {
        return new FillLoad(keys, values, batch, SHUFFLING_STEP, lease);
    }

    /** Returns a load that attaches the keys to a lease; 0 for none. */
    public FillLoad leased(long id) {
        return new FillLoad(keys, values, batch, step, id);
    }

    private void put(ByteBuf out, long index, SplittableRandom random) {
        PutLoad.write(out, keys, key(index), values, random);
        if (lease != 0) {
            Wire.number(out, 3, lease);
        }
    }

    private long key(long index) {
        return index * step % keys.count();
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
    public Map<String, Long> notes() {
        return Map.of("keys written", Math.min(next.get(), keys.count()), "puts per transaction", (long) batch);
    }

    @Override
    public Session session(int client, int clients, long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        int putBytes = PutLoad.bytes(keys, values) + (lease == 0 ? 0 : Wire.numberBytes(lease));
        return new Session() {
            @Override
            public Method method() {
                return batch == 1 ? Method.PUT : Method.TXN;
            }

            @Override
            public void writeTo(ByteBuf out) {
                long first = next.getAndAdd(batch);
                if (batch == 1) {
                    put(out, first, random);
                    return;
                }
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
