// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.kubernetes;

import io.netty.buffer.ByteBuf;
import java.util.Locale;
import org.kvorum.bench.h2.Method;
import org.kvorum.bench.load.Load;
import org.kvorum.bench.load.Session;
import org.kvorum.bench.load.WireReader;

/** Writes new pods with all their versions, by puts without compares. For an engine with one event loop. */
final class HistoryFill implements Load {

    /** Larger transactions would be faster, but would stay in the server's log and count as its memory. */
    private static final int PUTS = 4;

    /** The number of pods that get their next version in turn, so that the versions of one are megabytes apart. */
    private static final int GROUP = 400;

    private static final int GROUP_WRITES = GROUP * History.VERSIONS;

    private final Contents contents;
    private final History history;
    private final long groups;
    private final long firstPod;
    private long sent;

    /** Plans at least this number of versions. */
    HistoryFill(Contents contents, History history, long versions) {
        this.contents = contents;
        this.history = history;
        this.groups = (versions + GROUP_WRITES - 1) / GROUP_WRITES;
        this.firstPod = history.newPods(groups * GROUP);
    }

    long operations() {
        return groups * GROUP_WRITES / PUTS;
    }

    @Override
    public String name() {
        return String.format(Locale.ROOT, "fill (%,d transactions)", operations());
    }

    @Override
    public Session session(int client, int clients, long seed) {
        return new Session() {
            @Override
            public Method method() {
                return Method.TXN;
            }

            @Override
            public void writeTo(ByteBuf out) {
                for (int i = 0; i < PUTS; i++, sent++) {
                    long pod = firstPod + sent / GROUP_WRITES * GROUP + sent % GROUP;
                    int version = (int) (sent % GROUP_WRITES / GROUP) + 1;
                    Txns.put(out, contents.key(Resource.PODS, pod), contents.value(Resource.PODS, pod, version), 0);
                }
            }

            @Override
            public boolean respond(ByteBuf in, int offset, int length) {
                long revision = Txns.revisionIfSucceeded(new WireReader().reset(in, offset, length));
                history.written(revision, PUTS);
                return revision != 0;
            }
        };
    }
}
