// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.health;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import org.kvorum.api.member.MemberHealth.Link;
import org.kvorum.api.member.MemberHealth.Quality;

/**
 * Decides when to probe one peer, and derives the quality of the link from the results. Does no I/O.
 *
 * <p>A probe is larger than a packet in both directions, like the entries that heartbeats do not test. TCP turns a lost
 * packet into a delay of at least 200 ms, so loss shows as late probes. Silence is counted in ticks, so that a pause of
 * this member is not a fault of the link.
 */
final class LinkProbes {
    static final int TICKS_PER_TIMEOUT = 10;
    static final int INTERVAL_TICKS = 5;

    private static final int FRAME_BYTES = 1500;
    private static final int JUMBO_FRAME_BYTES = 9216;

    /** The interval of the jumbo probes, and of the small ones that keep their connection open. */
    private static final int RARE_TICKS = 50;

    private static final int PENDING_MAX = 2;
    private static final int ROUND_TRIPS = 12;
    private static final int OVERDUE_TICKS = 3;

    /** Of the last 32 probes, so many late ones make a link lossy. It stays so until at most one is left. */
    private static final int LATE_MIN = 4;

    /** So many small probes must pass while no large one does. */
    private static final int SMALL_MIN = 3;

    private final long tickNanos;
    private final Deque<Long> roundTrips = new ArrayDeque<>();
    private long shortestNanos;
    private long ticks;
    private long sentTick = -INTERVAL_TICKS;
    private long heardTick;
    private long unknownUntilTick;

    /** The ticks since the first large probe after the last response to one; -1 if there is none. */
    private long silence = -1;

    /** When the latest large probe with a response was sent. */
    private long answeredTick = -1;

    private long jumboTick;
    private int pending;
    private boolean smallPending;
    private int smallResponses;

    /** One bit for each of the last probes. */
    private int late;

    private boolean lossy;

    /** A probe with so much padding, sent at a tick. A small one has none. */
    record Probe(int paddingBytes, long tick) {}

    LinkProbes(long tickNanos) {
        this.tickNanos = tickNanos;
    }

    /** Returns the probes to send now. With {@code alert}, a link is probed at each tick. */
    List<Probe> tick(boolean alert) {
        ticks++;
        silence += silence < 0 ? 0 : 1;
        var probes = new ArrayList<Probe>();
        boolean overdue = OVERDUE_TICKS <= silence;
        boolean often = !isDown() && (alert || overdue);
        // The probes must not fill a slow link.
        if (pending < PENDING_MAX
                && (INTERVAL_TICKS <= ticks - sentTick
                        || (often && 4 * shortestNanos <= (ticks - sentTick) * tickNanos))) {
            pending++;
            sentTick = ticks;
            silence = Math.max(0, silence);
            // A jumbo probe is repeated until it has a response. On a lossy link, that would take too long.
            probes.add(new Probe(jumboTick <= ticks && late == 0 ? JUMBO_FRAME_BYTES : FRAME_BYTES, ticks));
        }
        int smallInterval = !overdue || !isCurrent() ? RARE_TICKS : isDown() ? INTERVAL_TICKS : 1;
        if (!smallPending && (ticks - TICKS_PER_TIMEOUT) % smallInterval == 0) {
            smallPending = true;
            probes.add(new Probe(0, ticks));
        }
        return probes;
    }

    /** Records a response. It is not {@code timed} if one of the members may have delayed it. */
    void responded(Probe probe, long nanos, boolean timed) {
        heardTick = ticks;
        if (probe.paddingBytes == 0) {
            smallPending = false;
            smallResponses = Math.min(smallResponses + 1, SMALL_MIN);
            return;
        }
        if (isDown()) {
            // A peer that returns reaches the members at different times.
            unknownUntilTick = ticks + 2 * TICKS_PER_TIMEOUT;
        }
        pending--;
        silence = -1;
        smallResponses = 0;
        answeredTick = Math.max(answeredTick, probe.tick);
        if (probe.paddingBytes == JUMBO_FRAME_BYTES) {
            jumboTick = ticks + RARE_TICKS;
        } else if (timed) {
            roundTrips.addLast(nanos);
            if (ROUND_TRIPS < roundTrips.size()) {
                roundTrips.removeFirst();
            }
            shortestNanos = Collections.min(roundTrips);
        }
        // A pause of a member that is as long as this margin makes it busy: it delays a tick by half its length.
        long expected = 2 * shortestNanos * (probe.paddingBytes / FRAME_BYTES);
        count(timed && !roundTrips.isEmpty() && expected + tickNanos * 3 / 2 < nanos);
    }

    /** Records that a probe of the peer has arrived. */
    void heard() {
        heardTick = ticks;
    }

    void failed(Probe probe) {
        if (probe.paddingBytes == 0) {
            smallPending = false;
            smallResponses = 0;
        } else {
            pending--;
            if (probe.tick < answeredTick) {
                count(true);
            }
        }
    }

    private void count(boolean isLate) {
        late = (late << 1) | (isLate ? 1 : 0);
        lossy = (lossy ? 2 : LATE_MIN) <= Integer.bitCount(late);
    }

    boolean isDown() {
        return TICKS_PER_TIMEOUT <= silence;
    }

    /** Returns whether the peer's last report still describes it. */
    boolean isCurrent() {
        return !isDown() || ticks - heardTick < TICKS_PER_TIMEOUT;
    }

    Link link() {
        return new Link(quality(), shortestNanos / 1_000_000);
    }

    private Quality quality() {
        // Heavy loss causes gaps, especially in the large probes.
        if (isDown() && isCurrent() && 2 <= Integer.bitCount(late) && silence < RARE_TICKS) {
            return Quality.LOSSY;
        }
        if (isDown()) {
            return isCurrent() && smallResponses == SMALL_MIN ? Quality.DROPS_LARGE : Quality.DOWN;
        }
        if (lossy) {
            return Quality.LOSSY;
        }
        if (answeredTick < 0 || ticks < unknownUntilTick || INTERVAL_TICKS <= silence) {
            return Quality.UNKNOWN;
        }
        return late == 0 ? Quality.GOOD : Quality.UNSTABLE;
    }
}
