// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.load;

import io.netty.buffer.ByteBuf;
import java.util.SplittableRandom;
import org.kvorum.bench.h2.Method;

/** Reads at random positions, of single keys or of many successive ones. */
public final class RangeLoad implements Load {

    private static final int FILL_BATCH = 100;

    private final Keys keys;
    private final Values values;
    private final boolean serializable;
    private final boolean filling;
    private final int pageKeys;

    /** Creates a load that reads a single key with each request; the other constructor explains the parameters. */
    public RangeLoad(Keys keys, Values values, boolean serializable, boolean filling) {
        this(keys, values, serializable, filling, 1);
    }

    /**
     * Creates the load.
     *
     * @param filling whether to write all keys first
     * @param pageKeys the number of successive keys that each request reads
     */
    public RangeLoad(Keys keys, Values values, boolean serializable, boolean filling, int pageKeys) {
        if (pageKeys < 1 || keys.count() < pageKeys) {
            throw new IllegalArgumentException(
                    "a request cannot read " + pageKeys + " of " + keys.count() + " keys: use 1 to " + keys.count());
        }
        this.filling = filling;
        this.keys = keys;
        this.values = values;
        this.serializable = serializable;
        this.pageKeys = pageKeys;
    }

    @Override
    public String name() {
        return pageKeys > 1 ? "page" : serializable ? "range (serializable)" : "range";
    }

    @Override
    public void prepare(Engine engine, int clients) throws InterruptedException {
        if (filling) {
            FillLoad fill = new FillLoad(keys, values, FILL_BATCH);
            engine.runAll(fill, fill.operations());
            if (serializable) {
                // A member that has answered this read has applied all puts; without it, a member could miss keys.
                engine.runAll(new RangeLoad(keys, values, false, false), engine.connections());
            }
        }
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
                long first = random.nextLong(keys.count() - pageKeys + 1);
                write(out, keys, first, serializable);
                if (pageKeys > 1) {
                    Wire.head(out, 2, keys.bytes());
                    keys.write(out, first + pageKeys);
                }
            }

            @Override
            public boolean respond(ByteBuf in, int offset, int length) {
                return found(reader.reset(in, offset, length));
            }
        };
    }

    /** Writes a RangeRequest for a single key. */
    static void write(ByteBuf out, Keys keys, long index, boolean serializable) {
        Wire.head(out, 1, keys.bytes());
        keys.write(out, index);
        if (serializable) {
            Wire.number(out, 7, 1);
        }
    }

    /** Returns whether a RangeResponse contains a pair. */
    static boolean found(WireReader response) {
        while (response.next()) {
            if (response.field() == 2) {
                return true;
            }
        }
        return false;
    }
}
