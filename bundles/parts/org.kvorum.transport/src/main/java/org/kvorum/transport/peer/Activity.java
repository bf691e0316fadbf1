// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.peer;

import io.netty.handler.codec.http.HttpHeaders;
import java.util.OptionalLong;
import org.kvorum.concurrent.Ticker;
import org.kvorum.transport.net.PeerHeaders;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks whether a peer is active. It is while streams are open in both directions: a stream that receives nothing for
 * the read timeout is closed, so they are current evidence. Otherwise the last success or failure decides, and each
 * attempt to reconnect renews that. Changed on the loop, read on any thread.
 */
public final class Activity {
    private static final Logger LOG = LoggerFactory.getLogger(Activity.class);

    private final long id;
    private final Ticker ticker;
    private final Traffic traffic;
    private volatile OptionalLong sinceNanos = OptionalLong.empty();
    private volatile boolean acceptsBoundProposals;
    private int readers;
    private int writers;

    Activity(long id, Ticker ticker, Traffic traffic) {
        this.id = id;
        this.ticker = ticker;
        this.traffic = traffic;
    }

    /** Returns the time since when the peer is active, or empty if it is not. */
    public OptionalLong sinceNanos() {
        return sinceNanos;
    }

    /** Records what the peer's process supports, from the headers that precede its messages. */
    public void identify(HttpHeaders headers) {
        acceptsBoundProposals = headers.contains(PeerHeaders.BOUND_PROPOSALS);
    }

    /** Stays valid when the connections close: the proposals to a leader that has just died need it most. */
    public boolean acceptsBoundProposals() {
        return acceptsBoundProposals;
    }

    void readerOpened() {
        readers++;
        succeeded();
    }

    void readerLost(String what) {
        readers--;
        failed(what);
    }

    void readerReplaced() {
        readers--;
    }

    void writerOpened() {
        writers++;
        succeeded();
    }

    void writerLost(String what) {
        writers--;
        // Requests replace the stream, and show whether the peer still receives messages.
        if (readers == 0) {
            failed(what);
        }
    }

    /** Sets the metric again, because its registry may have been replaced. */
    void publish() {
        if (sinceNanos.isPresent()) {
            traffic.activated(id);
        }
    }

    void succeeded() {
        if (sinceNanos.isEmpty()) {
            sinceNanos = OptionalLong.of(ticker.nanos());
            traffic.activated(id);
            LOG.atInfo().addKeyValue("peer-id", Long.toHexString(id)).log("peer became active");
        }
    }

    void failed(String what) {
        // A request may have been sent before the streams were opened, and fail long after that.
        if (sinceNanos.isPresent() && (readers == 0 || writers == 0)) {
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
