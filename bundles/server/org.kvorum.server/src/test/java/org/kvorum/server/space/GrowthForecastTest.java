// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.space;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.data.Percentage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.kvorum.api.member.SpaceStatus.Forecast;

/** Feeds courses of a size, in MB by the second, into the forecast for a limit of 1000 MB. */
final class GrowthForecastTest {
    private static final long MB = 1 << 20;
    private static final int HOUR = 3600;

    private static Arguments row(String name, IntToDoubleFunction megabytes, int... numbers) {
        return Arguments.of(name, megabytes, numbers[0], numbers[1]);
    }

    /** The course, the time of the question, and the right answer. */
    static Stream<Arguments> filling() {
        return Stream.of(
                row("fast from the start", t -> 2.0 * t, 20, 480),
                row("fast after a quiet hour", t -> 100 + 1.5 * Math.max(0, t - HOUR), HOUR + 25, 575),
                row("slow", t -> t / 100.0, 2 * HOUR, 92_800),
                row("a batch each minute", t -> Math.floorDiv(t, 60), HOUR, 56_400),
                row("rising teeth", t -> t / 50.0 + t % 60, 2 * HOUR + 30, 39_800),
                row(
                        "a tooth that outgrows the others",
                        t -> t < HOUR ? t % 600 / 6.0 : 3.0 * (t - HOUR),
                        HOUR + 30,
                        303),
                row("teeth that have ended", t -> t < HOUR ? t % 300 / 3.0 : (t - HOUR) / 3.0, HOUR + 420, 2580),
                row("again after a clean-up", t -> t < HOUR ? t / 4.0 : 2.0 * (t - HOUR), HOUR + 30, 470));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource
    void filling(String name, IntToDoubleFunction megabytes, int now, int seconds) {
        assertThat(forecasts(megabytes, now)[now]).as(name).isCloseTo(seconds, Percentage.withPercentage(15));
    }

    /** The course, and the times between which there must be no forecast. */
    static Stream<Arguments> notFilling() {
        return Stream.of(
                row("constant", t -> 900, 0, HOUR),
                row("shrinking", t -> 900 - t / 10.0, 0, HOUR),
                row("one step", t -> t < 100 ? 10 : 700, 0, HOUR),
                row("a burst of five seconds", t -> 100 * Math.min(5, Math.max(0, t - 101)), 0, HOUR),
                row("after a long load", t -> Math.min(t, 300), 500, HOUR),
                row("noise", t -> 900 + new Random(t * 7919L).nextDouble() / 10, 0, HOUR),
                row("small teeth", t -> 100 + t % 7 * 50, 0, HOUR),
                row("teeth of five minutes", t -> 100 + t % 300 * 2, 300, 4 * HOUR),
                row("teeth with ripples", t -> 100 + t % 300 * 2 - t % 2 * 3, 305, 4 * HOUR),
                row("teeth that fall slowly", t -> Math.min(t % 300, (300 - t % 300) * 9), 300, 4 * HOUR),
                row("hourly teeth", t -> 100 + t % HOUR / 8.0, HOUR, 12 * HOUR),
                row("after a clean-up", t -> t < HOUR ? t / 4.0 : 50, HOUR, 3 * HOUR));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource
    void notFilling(String name, IntToDoubleFunction megabytes, int from, int to) {
        var forecasts = forecasts(megabytes, to);
        assertThat(IntStream.rangeClosed(from, to)
                        .filter(t -> forecasts[t] != Forecast.NEVER)
                        .mapToObj(t -> forecasts[t] + " s at " + t)
                        .findFirst())
                .as(name)
                .isEmpty();
    }

    @Test
    void aReachedLimitHasNoTimeLeft() {
        assertThat(forecasts(t -> 1000, 0)[0]).isZero();
    }

    private static long[] forecasts(IntToDoubleFunction megabytes, int last) {
        var forecasts = new long[last + 1];
        GrowthForecast growth = null;
        for (int t = 0; t <= last; t++) {
            var point = new GrowthForecast.Point(t, (long) (megabytes.applyAsDouble(t) * MB));
            growth = growth == null ? GrowthForecast.from(point) : growth.with(point);
            forecasts[t] = growth.secondsUntil(1000 * MB);
        }
        return forecasts;
    }
}
