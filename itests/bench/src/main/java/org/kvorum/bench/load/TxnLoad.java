// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.load;

import io.netty.buffer.ByteBuf;
import java.util.SplittableRandom;
import org.kvorum.bench.h2.Method;

/**
 * Compare-and-swap: puts the key if its mod revision is the last one seen, otherwise reads it. Each client has its own
 * keys, so all compares succeed after the first round.
 */
public final class TxnLoad implements Load {

    private static final int COMPARE_MOD = 2;

    private final Keys keys;
    private final Values values;

    public TxnLoad(Keys keys, Values values) {
        this.keys = keys;
        this.values = values;
    }

    @Override
    public String name() {
        return "txn";
    }

    @Override
    public Session session(int client, int clients, long seed) {
        int own = (int) Math.max(1, Math.min(Integer.MAX_VALUE, keys.count() / clients));
        return new Swaps(client, clients, own, new SplittableRandom(seed));
    }

    private final class Swaps implements Session {

        private final int client;
        private final int clients;
        private final long[] modRevisions;
        private final SplittableRandom random;
        private final WireReader response = new WireReader();
        private final WireReader inner = new WireReader();
        private int current;

        Swaps(int client, int clients, int own, SplittableRandom random) {
            this.client = client;
            this.clients = clients;
            this.modRevisions = new long[own];
            this.random = random;
        }

        @Override
        public Method method() {
            return Method.TXN;
        }

        @Override
        public void writeTo(ByteBuf out) {
            current = random.nextInt(modRevisions.length);
            long index = client + (long) current * clients;
            long modRevision = modRevisions[current];
            int keyBytes = Wire.fieldBytes(keys.bytes());
            Wire.head(out, 1, Wire.numberBytes(COMPARE_MOD) + keyBytes + Wire.numberBytes(modRevision));
            Wire.number(out, 2, COMPARE_MOD); // result stays EQUAL
            Wire.head(out, 3, keys.bytes());
            keys.write(out, index);
            Wire.number(out, 6, modRevision);

            int putBytes = PutLoad.bytes(keys, values);
            Wire.head(out, 2, Wire.fieldBytes(putBytes)); // success
            Wire.head(out, 2, putBytes); // RequestOp.request_put
            PutLoad.write(out, keys, index, values, random);

            Wire.head(out, 3, Wire.fieldBytes(keyBytes)); // failure
            Wire.head(out, 1, keyBytes); // RequestOp.request_range
            Wire.head(out, 1, keys.bytes());
            keys.write(out, index);
        }

        @Override
        public boolean respond(ByteBuf in, int offset, int length) {
            response.reset(in, offset, length);
            long revision = 0;
            long modRevision = 0;
            boolean succeeded = false;
            while (response.next()) {
                switch (response.field()) {
                    case 1 -> revision = inner.enter(response).findNumber(3);
                    case 2 -> succeeded = response.number() != 0;
                    case 3 ->
                        modRevision = inner.enter(response).find(1) // ResponseOp.response_range
                                        && inner.enter(inner).find(2) // RangeResponse.kvs
                                ? inner.enter(inner).findNumber(3) // KeyValue.mod_revision
                                : 0;
                    default -> {
                        // other fields are not needed
                    }
                }
            }
            modRevisions[current] = succeeded ? revision : modRevision;
            return revision > 0;
        }
    }
}
