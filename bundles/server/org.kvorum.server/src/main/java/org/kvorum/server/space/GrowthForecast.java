// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.space;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kvorum.api.member.SpaceStatus.Forecast;

/**
 * The history of a size over time, and the forecast that follows from it. Immutable, and of a bounded size.
 *
 * <p>It looks at the last 16 seconds, the last minute, and so on up to three days. Each such window has four parts. The
 * size grows if the peak of each part is above that of the part before; the smallest of these steps is the rate. So a
 * burst is not growth, and neither is a saw-tooth whose teeth fit into a part. Shorter windows see only the rising edge
 * of a tooth. They count only if the limit would be reached before the next drop.
 */
record GrowthForecast(Point last, List<Window> windows, Teeth teeth) {
    private static final int WINDOWS = 8;
    private static final long SHORTEST_PART_SECONDS = 4;
    private static final int PARTS = 4;

    /** A window says nothing about a time that is more than this many of its parts ahead. */
    private static final int HORIZON_PARTS = 240;

    /** A size at a time. */
    record Point(double seconds, long bytes) {}

    /** Returns the history that begins with a measurement. */
    static GrowthForecast from(Point first) {
        var windows = IntStream.range(0, WINDOWS)
                .mapToObj(i -> new Window(SHORTEST_PART_SECONDS << (2 * i), List.of(), first))
                .toList();
        return new GrowthForecast(first, windows, new Teeth(first, first.bytes(), 0, 0));
    }

    /** Returns the history with a later measurement. */
    GrowthForecast with(Point next) {
        return new GrowthForecast(
                next, windows.stream().map(each -> each.with(next)).toList(), teeth.with(next));
    }

    /** Returns when the size will reach the limit; {@link Forecast#NEVER} if it does not grow that far. */
    long secondsUntil(long limitBytes) {
        return limitBytes <= last.bytes()
                ? 0
                : windows.stream()
                        .mapToLong(window -> secondsUntil(limitBytes, window))
                        .min()
                        .orElseThrow();
    }

    private long secondsUntil(long limitBytes, Window window) {
        double rate = window.bytesPerSecond();
        if (rate <= 0) {
            return Forecast.NEVER;
        }
        long peak = window.peaks().get(PARTS - 1).bytes();
        boolean sawTooth = teeth.continueAt(last.seconds());
        boolean spansTeeth = sawTooth && teeth.periodSeconds() <= window.partSeconds();
        double seconds = Math.max(1, (limitBytes - (spansTeeth ? Math.max(peak, last.bytes()) : last.bytes())) / rate);
        boolean hasFallen = last.bytes() < peak - rate * window.partSeconds() - (spansTeeth ? teeth.height() : 0);
        boolean dropsBefore = sawTooth && !spansTeeth && teeth.secondsUntilDrop(last.seconds()) < seconds;
        return hasFallen || dropsBefore || HORIZON_PARTS * window.partSeconds() < seconds
                ? Forecast.NEVER
                : Math.round(seconds);
    }

    /**
     * The peaks of the latest parts of equal length.
     *
     * @param peaks the end and the largest size of each complete part, the oldest first
     * @param open the beginning and the largest size of the current part
     */
    record Window(long partSeconds, List<Point> peaks, Point open) {
        Window with(Point next) {
            long peak = Math.max(open.bytes(), next.bytes());
            if (next.seconds() - open.seconds() < partSeconds) {
                return new Window(partSeconds, peaks, new Point(open.seconds(), peak));
            }
            var kept = peaks.stream().skip(peaks.size() == PARTS ? 1 : 0);
            var closed = new Point(next.seconds(), peak);
            return new Window(
                    partSeconds, Stream.concat(kept, Stream.of(closed)).toList(), next);
        }

        double bytesPerSecond() {
            return peaks.size() < PARTS
                    ? 0
                    : IntStream.range(1, PARTS)
                            .mapToDouble(i -> slope(peaks.get(i - 1), peaks.get(i)))
                            .min()
                            .orElseThrow();
        }

        private static double slope(Point from, Point to) {
            return (to.bytes() - from.bytes()) / (to.seconds() - from.seconds());
        }
    }

    /**
     * The teeth that compactions leave. A tooth ends when the size has lost half of what it had gained.
     *
     * @param foot when the current tooth began, and its lowest size
     * @param top the largest size since that lowest one
     * @param periodSeconds how long the previous tooth lasted; 0 if there was none
     * @param height the gain of the previous tooth
     */
    record Teeth(Point foot, long top, double periodSeconds, long height) {
        /** A drop may be late by this share of the period. */
        private static final double TOLERANCE = 0.25;

        Teeth with(Point next) {
            long gain = top - foot.bytes();
            boolean ripple = continueAt(next.seconds()) && gain < height / 4;
            if (next.bytes() < top - gain / 2 && 0 < gain && !ripple) {
                return new Teeth(next, next.bytes(), next.seconds() - foot.seconds(), gain);
            }
            return next.bytes() < foot.bytes()
                    ? new Teeth(new Point(foot.seconds(), next.bytes()), next.bytes(), periodSeconds, height)
                    : new Teeth(foot, Math.max(top, next.bytes()), periodSeconds, height);
        }

        boolean continueAt(double seconds) {
            return seconds - foot.seconds() < (1 + TOLERANCE) * periodSeconds;
        }

        double secondsUntilDrop(double seconds) {
            return Math.max(0, foot.seconds() + periodSeconds - seconds) + TOLERANCE * periodSeconds;
        }
    }
}
