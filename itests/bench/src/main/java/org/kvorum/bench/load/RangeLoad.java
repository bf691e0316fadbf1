// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.load;

import io.netty.buffer.ByteBuf;
import java.util.SplittableRandom;
import org.kvorum.bench.h2.Method;

/** Linearizable reads of random keys, which must exist. */
public final class RangeLoad implements Load {

    private final Keys keys;

    public RangeLoad(Keys keys) {
        this.keys = keys;
    }

    @Override
    public String name() {
        return "read";
    }

    @Override
    public Session session(int client, int clients, long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        WireReader reader = new WireReader();
        return new Session() {
            @Override
            public Method method() {
                return Method.RANGE;
            }

            @Override
            public void writeTo(ByteBuf out) {
                Wire.head(out, 1, keys.bytes());
                keys.write(out, random.nextLong(keys.count()));
            }

            @Override
            public boolean respond(ByteBuf in, int offset, int length) {
                return reader.reset(in, offset, length).find(2); // RangeResponse.kvs
            }
        };
    }
}
