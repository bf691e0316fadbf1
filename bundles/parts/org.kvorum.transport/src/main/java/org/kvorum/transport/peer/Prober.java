// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.peer;

import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.regex.Pattern;
import org.kvorum.sockets.UnexpectedErrors;
import org.kvorum.transport.net.HttpReply;
import org.kvorum.transport.net.PeerErrors;
import org.kvorum.transport.net.PeerUrls;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Requests a peer's time at intervals, to measure the round-trip time and the clock skew. */
final class Prober {
    private static final Logger LOG = LoggerFactory.getLogger(Prober.class);
    private static final Pattern NOW = Pattern.compile("\"Now\":\"([^\"]*)\"");
    private static final Duration CLOCK_DIFFERENCE_MAX = Duration.ofSeconds(1);

    private static final int FAILURES_MIN = 2;

    private final long peerId;
    private final TransportContext local;
    private final PeerUrls urls;
    private final Activity activity;

    /** The latest round-trip times in seconds; NaN for a probe that has failed or was not sent yet. */
    private final double[] recent = {Double.NaN, Double.NaN, Double.NaN};

    /** The consecutive probes that have failed although the peer was active all the time. */
    private int failures;

    private boolean asked;
    private boolean asking;
    private boolean closed;
    /** The round-trip time of the last successful probe. */
    private Duration roundTrip = Duration.ZERO;

    Prober(long peerId, TransportContext local, PeerUrls urls, Activity activity) {
        this.peerId = peerId;
        this.local = local;
        this.urls = urls;
        this.activity = activity;
    }

    /**
     * Sends the first probe early. Its code is slow the first time, and would stop the consensus while clients are
     * served.
     */
    void probeIfNew() {
        if (!asked) {
            probe();
        }
    }

    /** Probes the new URLs. Open streams continue, as in etcd, so nothing else shows that a URL is wrong. */
    void urlsChanged() {
        setFailures(0);
        probe();
    }

    void probe() {
        if (asking) {
            return;
        }
        asked = true;
        asking = true;
        long begun = local.environment().ticker().nanos();
        var sent = local.environment().clock().instant();
        var request = new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/raft/probing");
        local.headers().stamp(request.headers());
        var url = urls.inUse();
        var activeSince = activity.sinceNanos();
        var _ = local.requests()
                .send(url, request, local.options().readTimeout())
                .whenComplete(UnexpectedErrors.logged((reply, failure) -> {
                    asking = false;
                    if (failure == null && reply.status() == 200) {
                        answered(reply, sent, local.environment().ticker().nanos() - begun);
                    } else if (!closed) {
                        publish(Double.NaN);
                        // Streams and requests notice this, too, but operators look for this log message.
                        LOG.atWarn()
                                .addKeyValue("round-tripper-name", "ROUND_TRIPPER_RAFT_MESSAGE")
                                .addKeyValue("remote-peer-id", Long.toHexString(peerId))
                                .addKeyValue("rtt", roundTrip)
                                .addKeyValue(
                                        "error",
                                        failure == null ? "status " + reply.status() : PeerErrors.text(url, failure))
                                .log("prober detected unhealthy status");
                        boolean connected = activeSince.isPresent() && activeSince.equals(activity.sinceNanos());
                        setFailures(connected ? Math.min(failures + 1, FAILURES_MIN) : 0);
                        if (failures == 1) {
                            probe();
                        }
                    }
                }));
    }

    void close() {
        closed = true;
        if (asked) {
            publish(Double.NaN);
            setFailures(0);
        }
    }

    private void setFailures(int count) {
        failures = count;
        local.traffic().urlFailing(peerId, count == FAILURES_MIN);
    }

    /** A busy thread delays some probes, but a slow network delays all. So the shortest time is that of the network. */
    private void publish(double seconds) {
        System.arraycopy(recent, 0, recent, 1, recent.length - 1);
        recent[0] = seconds;
        local.traffic().recentRoundTrip(peerId, Math.min(recent[0], Math.min(recent[1], recent[2])));
    }

    /**
     * Returns the least difference of the clocks that explains a response. The peer has read its clock at an unknown
     * time during the round trip, because a pause of either process may delay only one direction.
     */
    static Duration drift(Instant sent, Instant theirs, Instant received) {
        if (theirs.isBefore(sent)) {
            return Duration.between(theirs, sent);
        }
        return theirs.isAfter(received) ? Duration.between(received, theirs) : Duration.ZERO;
    }

    private void answered(HttpReply reply, Instant sent, long nanos) {
        roundTrip = Duration.ofNanos(nanos);
        local.traffic().roundTrip(peerId, nanos);
        publish(nanos / 1e9);
        setFailures(0);
        var now = NOW.matcher(reply.text());
        if (!now.find()) {
            return;
        }
        try {
            var difference = drift(
                    sent,
                    Instant.parse(now.group(1)),
                    local.environment().clock().instant());
            if (difference.compareTo(CLOCK_DIFFERENCE_MAX) > 0) {
                LOG.atWarn()
                        .addKeyValue("round-tripper-name", "ROUND_TRIPPER_RAFT_MESSAGE")
                        .addKeyValue("remote-peer-id", Long.toHexString(peerId))
                        .addKeyValue("clock-drift", difference)
                        .addKeyValue("rtt", roundTrip)
                        .log("prober found high clock drift");
            }
        } catch (DateTimeParseException e) {
            LOG.atDebug()
                    .addKeyValue("remote-peer-id", Long.toHexString(peerId))
                    .addKeyValue("now", now.group(1))
                    .log("peer sent an invalid timestamp");
        }
    }
}
