// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.kubernetes;

import io.netty.buffer.ByteBuf;
import java.util.List;
import org.kvorum.bench.h2.Method;
import org.kvorum.bench.load.Load;
import org.kvorum.bench.load.Session;
import org.kvorum.bench.load.WireReader;

/** Sends writes of different objects quickly, several in each transaction. For an engine with one event loop. */
final class Batches implements Load {

    /** Even this number of large pods is below the default limit of a request. */
    static final int WRITES = 16;

    /** Few, so that no request times out on a busy machine. */
    static final int CLIENTS = 6;

    private final Contents contents;
    private final List<Write> writes;
    private int sent;

    Batches(Contents contents, List<Write> writes) {
        this.contents = contents;
        this.writes = writes;
    }

    long operations() {
        return (writes.size() + WRITES - 1) / WRITES;
    }

    @Override
    public String name() {
        return "fill";
    }

    @Override
    public Session session(int client, int clients, long seed) {
        return new Session() {
            private List<Write> batch = List.of();

            @Override
            public Method method() {
                return Method.TXN;
            }

            @Override
            public void writeTo(ByteBuf out) {
                batch = writes.subList(sent, Math.min(sent + WRITES, writes.size()));
                sent += batch.size();
                batch.forEach(write -> Txns.write(out, contents, write, 0));
            }

            @Override
            public boolean answer(ByteBuf in, int offset, int length) {
                long revision = Txns.revisionIfSucceeded(new WireReader().reset(in, offset, length));
                batch.forEach(write -> write.object().modRevision = revision);
                return revision != 0;
            }
        };
    }
}
