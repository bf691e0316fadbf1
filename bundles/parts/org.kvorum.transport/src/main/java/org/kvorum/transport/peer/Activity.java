// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.peer;

import java.util.OptionalLong;
import org.kvorum.concurrent.Ticker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks whether a peer is active: from the first success after a failure until the next failure. Changed on the loop,
 * read on any thread.
 */
public final class Activity {
    private static final Logger LOG = LoggerFactory.getLogger(Activity.class);

    private final long id;
    private final Ticker ticker;
    private final Traffic traffic;
    private volatile OptionalLong sinceNanos = OptionalLong.empty();

    Activity(long id, Ticker ticker, Traffic traffic) {
        this.id = id;
        this.ticker = ticker;
        this.traffic = traffic;
    }

    /** Returns the time since when the peer is active, or empty if it is not. */
    public OptionalLong sinceNanos() {
        return sinceNanos;
    }

    void succeeded() {
        if (sinceNanos.isEmpty()) {
            sinceNanos = OptionalLong.of(ticker.nanos());
            traffic.activated(id);
            LOG.atInfo().addKeyValue("peer-id", Long.toHexString(id)).log("peer became active");
        }
    }

    void failed(String what) {
        if (sinceNanos.isPresent()) {
            closed();
            LOG.atWarn()
                    .addKeyValue("peer-id", Long.toHexString(id))
                    .addKeyValue("error", what)
                    .log("peer became inactive (message send to peer failed)");
        }
    }

    /** Marks the peer as inactive without a warning, because its connections are closed on purpose. */
    void closed() {
        if (sinceNanos.isPresent()) {
            sinceNanos = OptionalLong.empty();
            traffic.deactivated(id);
        }
    }
}
