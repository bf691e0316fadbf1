// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.kubernetes;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.kvorum.bench.h2.Link;
import org.kvorum.bench.h2.Method;
import org.kvorum.bench.load.Exchange;
import org.kvorum.bench.load.Ticks;
import org.kvorum.bench.load.Wire;

/** The etcd lease that new events share, for a minute or for 1,000 keys. Belongs to the event loop. */
final class EventLeases {

    private static final long TTL_SECONDS = 3_660;
    private static final long SHARED_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int SHARED_KEYS = 1_000;

    private final Run run;
    private final Link link;
    private long id;
    private long askedNanos;
    private int keys;

    EventLeases(Run run, Link link) {
        this.run = run;
        this.link = link;
    }

    /** Asks for a new lease. The old one is used until the response is there. */
    CompletableFuture<Void> grant() {
        askedNanos = Ticks.nanos();
        keys = 0;
        return Exchange.start(
                link,
                Method.LEASE_GRANT,
                out -> Wire.number(out, 1, TTL_SECONDS),
                response -> id = response.findNumber(2));
    }

    /** Returns the ID of the lease for one more event. */
    long next() {
        if (++keys >= SHARED_KEYS || Ticks.nanos() - askedNanos >= SHARED_NANOS) {
            run.track(grant());
        }
        return id;
    }
}
