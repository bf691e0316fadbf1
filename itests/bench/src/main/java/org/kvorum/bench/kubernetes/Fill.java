// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.kubernetes;

import io.netty.buffer.ByteBuf;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.kvorum.bench.h2.Method;
import org.kvorum.bench.load.Load;
import org.kvorum.bench.load.Session;
import org.kvorum.bench.load.WireReader;

/**
 * Sends writes of different objects quickly. Each has its own transaction, because larger entries would stay in the
 * server's log and count as its memory.
 */
final class Fill implements Load {

    private final Contents contents;
    private final Iterator<Write> writes;

    Fill(Contents contents, List<Write> writes) {
        this.contents = contents;
        this.writes = writes.iterator();
    }

    @Override
    public String name() {
        return "fill";
    }

    @Override
    public Session session(int client, int clients, long seed) {
        return new Session() {
            private @Nullable Write write;

            @Override
            public Method method() {
                return Method.TXN;
            }

            @Override
            public void writeTo(ByteBuf out) {
                write = writes.next();
                Txns.write(out, contents, write, 0);
            }

            @Override
            public boolean respond(ByteBuf in, int offset, int length) {
                long revision = Txns.revisionIfSucceeded(new WireReader().reset(in, offset, length));
                Objects.requireNonNull(write).object().modRevision = revision;
                return revision != 0;
            }
        };
    }
}
