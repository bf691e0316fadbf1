// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.times;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.kvorum.api.member.RevisionTimes;
import org.kvorum.api.member.RevisionTimes.Gap;
import org.kvorum.api.member.RevisionTimes.Span;

/**
 * The times of all revisions, in a bounded number of spans. A full table joins the neighbours that are shortest for
 * their age. So the newest times are exact, and so are the revisions around a pause of the writes. Pure; not
 * thread-safe. Times are in microseconds since the epoch.
 */
final class TimeTable {
    /** With steady writes for a year, this keeps a span shorter than a hundredth of its age. */
    static final int SPANS_MAX = 8192;

    /** Thinning frees a quarter, so that it is rare. */
    private static final int SPANS_AFTER_THINNING = SPANS_MAX / 4 * 3;

    /** The first length that thinning tries for a span, as a part of its age. */
    private static final double FINEST = 1.0 / 1024;

    /** A time further ahead of the clock is plainly wrong. To keep it would make all responses inexact until then. */
    private static final long AHEAD_MICROS_MAX = TimeUnit.HOURS.toMicros(1);

    private static final int GAPS_MAX = 256;

    private final List<Span> spans = new ArrayList<>();
    private final List<Gap> gaps = new ArrayList<>();

    /** When the member was last known to follow its cluster. */
    private long currentMicros;

    /** Replaces the content by that of an earlier run of the member. */
    void load(RevisionTimes saved, long now) {
        spans.clear();
        spans.addAll(saved.spans());
        gaps.clear();
        gaps.addAll(saved.gaps());
        currentMicros = gaps.isEmpty() ? 0 : gaps.removeLast().fromMicros();
        addGap(currentMicros, now);
        if (!spans.isEmpty() && now < last().toMicros()) {
            clockJumped(now - last().toMicros(), now);
        }
    }

    /** Returns a copy of the content. */
    RevisionTimes times() {
        return new RevisionTimes(spans, gaps);
    }

    /** Returns the content for {@link #load}. Its last gap lasts until then. */
    RevisionTimes toSave() {
        var all = new ArrayList<>(gaps);
        all.add(new Gap(currentMicros, Long.MAX_VALUE));
        return new RevisionTimes(spans, all);
    }

    /** Records that the member has all revisions that were written until now. */
    void markCurrent(long now) {
        currentMicros = now;
    }

    /** Records that the member follows its cluster again. Meanwhile, the others may have lost writes that it missed. */
    void caughtUp(long now) {
        gaps.removeIf(gap -> gap.fromMicros() == currentMicros && gap.toMicros() <= now);
        addGap(currentMicros, now);
        markCurrent(now);
    }

    private void addGap(long from, long to) {
        gaps.add(new Gap(Math.min(from, to), to));
        if (GAPS_MAX < gaps.size()) {
            var oldest = gaps.remove(0);
            var next = gaps.get(0);
            gaps.set(
                    0,
                    new Gap(
                            Math.min(oldest.fromMicros(), next.fromMicros()),
                            Math.max(oldest.toMicros(), next.toMicros())));
        }
    }

    /** Returns the last revision that has a time; 0 for none. */
    long revision() {
        return spans.isEmpty() ? 0 : last().lastRevision();
    }

    /** Adds the revisions up to this one, which were written just now. */
    void add(long revision, long now) {
        add(new Span(revision, now, now));
    }

    /** Adds the revisions up to this one, of which it is only known that they came after the earlier ones. */
    void addLate(long revision, long now) {
        add(new Span(revision, spans.isEmpty() ? 0 : Math.min(last().fromMicros(), now), now));
    }

    private void add(Span span) {
        assert revision() < span.lastRevision();
        if (SPANS_MAX <= spans.size()) {
            for (double part = FINEST; SPANS_AFTER_THINNING < spans.size(); part *= 2) {
                thin(part, span.toMicros());
            }
        }
        spans.add(span);
    }

    /** Joins neighbours as long as the result is not longer than a part of its age. */
    private void thin(double part, long now) {
        int kept = 0;
        for (int i = 1; i < spans.size(); i++) {
            var earlier = spans.get(kept);
            var later = spans.get(i);
            long from = Math.min(earlier.fromMicros(), later.fromMicros());
            long to = Math.max(earlier.toMicros(), later.toMicros());
            if (to - from <= part * Math.max(1, now - to)) {
                spans.set(kept, new Span(later.lastRevision(), from, to));
            } else {
                spans.set(++kept, later);
            }
        }
        spans.subList(kept + 1, spans.size()).clear();
    }

    /** Forgets the revisions after this one: the cluster has lost them, and will use their numbers again. */
    void forgetAfter(long revision, long now) {
        if (revision < revision()) {
            addGap(times().of(revision + 1).orElseThrow().fromMicros(), now);
        }
        while (revision < revision()) {
            var lost = spans.removeLast();
            if (revision() < revision) {
                spans.add(new Span(revision, lost.fromMicros(), lost.toMicros()));
            }
        }
    }

    /**
     * Widens all spans, so that they hold by the clock before the jump and by the clock after it. Nobody knows which of
     * the two an operator means.
     *
     * @param jump negative if the clock has gone back
     */
    void clockJumped(long jump, long now) {
        gaps.replaceAll(gap -> new Gap(
                Math.max(0, gap.fromMicros() + Math.min(0, jump)), Math.min(gap.toMicros() + Math.max(0, jump), now)));
        if (0 < jump) {
            // A virtual machine may have resumed from a snapshot.
            addGap(now - jump, now);
        }
        spans.replaceAll(span -> {
            long to = Math.min(span.toMicros() + Math.max(0, jump), now + AHEAD_MICROS_MAX);
            long from = Math.max(0, span.fromMicros() + Math.min(0, jump));
            return new Span(span.lastRevision(), Math.min(from, to), to);
        });
    }

    private Span last() {
        return spans.getLast();
    }
}
