// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.load;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.kvorum.bench.h2.Method;

/** Each client takes and releases its own lock. Both requests count as operations. */
public final class LockLoad implements Load {

    private static final long TTL_SECONDS = 600;

    private List<Long> leases = List.of();

    @Override
    public String name() {
        return "lock";
    }

    @Override
    public void prepare(Engine engine, int clients) throws InterruptedException {
        LeaseGrantLoad grants = new LeaseGrantLoad(TTL_SECONDS, true);
        engine.runAll(grants, clients);
        leases = List.copyOf(grants.granted());
    }

    @Override
    public Session session(int client, int clients, long seed) {
        long lease = leases.get(client);
        String name = "lock/" + lease;
        String key = name + "/" + Long.toHexString(lease);
        return new Session() {
            private boolean held;

            @Override
            public Method method() {
                return held ? Method.UNLOCK : Method.LOCK;
            }

            @Override
            public void writeTo(ByteBuf out) {
                Wire.bytes(out, 1, (held ? key : name).getBytes(StandardCharsets.US_ASCII));
                if (!held) {
                    Wire.number(out, 2, lease);
                }
            }

            @Override
            public boolean respond(ByteBuf in, int offset, int length) {
                held = !held;
                WireReader reader = new WireReader().reset(in, offset, length);
                return !held || (reader.find(2) && reader.content().equals(StandardCharsets.US_ASCII.encode(key)));
            }
        };
    }
}
