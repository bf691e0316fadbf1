// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.load;

import io.netty.buffer.ByteBuf;
import java.util.SplittableRandom;
import org.kvorum.bench.h2.Method;

/** Single puts of random keys. */
public final class PutLoad implements Load {

    private final Keys keys;
    private final Values values;

    public PutLoad(Keys keys, Values values) {
        this.keys = keys;
        this.values = values;
    }

    @Override
    public String name() {
        return "put";
    }

    @Override
    public Session session(int client, int clients, long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        return new Session() {
            @Override
            public Method method() {
                return Method.PUT;
            }

            @Override
            public void writeTo(ByteBuf out) {
                write(out, keys, random.nextLong(keys.count()), values, random);
            }

            @Override
            public boolean respond(ByteBuf in, int offset, int length) {
                return length > 0;
            }
        };
    }

    /** Writes a PutRequest for a key and a value. */
    static void write(ByteBuf out, Keys keys, long index, Values values, SplittableRandom random) {
        Wire.head(out, 1, keys.bytes());
        keys.write(out, index);
        Wire.head(out, 2, values.bytes());
        values.write(out, random);
    }

    static int bytes(Keys keys, Values values) {
        return Wire.fieldBytes(keys.bytes()) + Wire.fieldBytes(values.bytes());
    }
}
