// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.kubernetes;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import org.kvorum.bench.h2.Link;
import org.kvorum.bench.h2.Method;
import org.kvorum.bench.load.Exchange;
import org.kvorum.bench.load.Wire;
import org.kvorum.bench.load.WireReader;

/** Compacts as an API server does: to the revision of its previous turn. Belongs to the event loop. */
final class Compactor {

    private static final byte[] KEY = "compact_rev_key".getBytes(StandardCharsets.US_ASCII);

    private final Link link;
    private CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
    private long version;
    private long previousRevision;

    Compactor(Link link) {
        this.link = link;
    }

    /** Takes a turn, after the previous one has ended. The first turn only notes the revision. */
    CompletableFuture<Void> turn() {
        return turn(false);
    }

    /** Compacts all history; completes when it is removed, so that it is no work for the run that follows. */
    CompletableFuture<Void> compactAll() {
        return turn(false).thenCompose(noted -> turn(true));
    }

    private CompletableFuture<Void> turn(boolean physical) {
        last = last.thenCompose(done -> {
            long target = previousRevision;
            byte[] value = Long.toString(target).getBytes(StandardCharsets.US_ASCII);
            return Exchange.start(link, Method.TXN, out -> Txns.putIfVersion(out, KEY, version, value), this::claimed)
                    .thenCompose(claimed -> target == 0
                            ? CompletableFuture.<Void>completedFuture(null)
                            : Exchange.start(
                                    link, Method.COMPACT, out -> write(out, target, physical), response -> {}));
        });
        return last;
    }

    /** Writes a CompactionRequest. */
    static void write(ByteBuf out, long revision, boolean physical) {
        Wire.number(out, 1, revision);
        Wire.number(out, 2, physical ? 1 : 0);
    }

    private void claimed(WireReader response) {
        previousRevision = Txns.revisionIfSucceeded(response);
        if (previousRevision == 0) {
            throw new IllegalStateException("the compare of compact_rev_key did not hold");
        }
        version++;
    }
}
