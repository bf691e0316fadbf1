// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.bounds;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.DynamicContainer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Four times the data takes a member at most about four times the steps. {@link Search} has the cases. */
@Tag("full")
@Tag("gate")
@Order(4) // it takes a minute on one thread
final class LinearWorkTest {
    private static final List<String> SAMPLE = List.of(
            "bbolt/medium/grpc/(Range|RangeStream)(.revision|.keys_only|.sort_target=MOD)?/writing",
            "bbolt/medium/grpc/(Watch.prev_kv.past-writes|LeaseTimeToLive.keys|HashKV|Snapshot)/writing",
            "bbolt/medium/gateway/Watch.prev_kv.fragment.new-deletion/fast");

    private static final int COUNT = 150;
    private static final int LARGE_BYTES = 64_000;
    /** Quadratic work has up to 16. Linear work can have more than 4, because the caches hold less of the data. */
    private static final double RATIO_MAX = 6;

    @TestFactory
    @Execution(ExecutionMode.SAME_THREAD)
    List<DynamicContainer> stepsAreLinearInTheData(@TempDir Path directory) throws IOException {
        var tests = new ArrayList<DynamicContainer>();
        for (var group : Search.select(List.of(Consumers.FAST, Consumers.WRITING), SAMPLE)) {
            var small = fixture(directory, group, COUNT);
            var large = fixture(directory, group, 4 * COUNT);
            var larger = fixture(directory, group, 8 * COUNT);
            tests.add(Search.tests(group, test -> compare(test, small, large, larger), small, large, larger));
        }
        return tests;
    }

    /** The request limit is also the size of chunks and fragments, so little data gives many of them. */
    private static Fixture fixture(Path directory, Search.Group group, int count) throws IOException {
        var fixture = new Fixture(
                directory,
                group.engine(),
                new Data(group.shape(), count, LARGE_BYTES),
                "--max-request-bytes=" + (LARGE_BYTES + 8000),
                "--scrub-interval=0");
        // Other engines charge more for each key, so 128 MiB cannot hold three revisions of 60,000 keys.
        fixture.countSteps(group.shape() == Shape.TINY && !group.engine().equals("bbolt") ? 160 : 128);
        return fixture;
    }

    private static String compare(Search.Case test, Fixture small, Fixture large, Fixture larger) {
        long few = steps(test, small);
        long many = steps(test, large);
        var outcome = String.format(Locale.ROOT, "%,d and %,d steps, ratio %.1f", few, many, (double) many / few);
        if (many - large.idleSteps() >= RATIO_MAX * few) {
            // Above a memory limit, data is read from the store, at a higher cost for each key. Unlike quadratic work,
            // that does not grow further. Twice the data must meet the same exponent.
            long more = steps(test, larger);
            outcome += String.format(Locale.ROOT, "; then %,d steps, ratio %.1f", more, (double) more / many);
            assertThat(more - larger.idleSteps())
                    .as("%s: %s", test.name(), outcome)
                    .isLessThan((long) (Math.sqrt(RATIO_MAX) * many));
        }
        return outcome;
    }

    /** The first run also loads classes, so an operation that changes nothing runs twice. */
    private static long steps(Search.Case test, Fixture fixture) {
        fixture.run(test);
        long first = fixture.steps();
        if (fixture.isReusable()) {
            fixture.run(test);
        }
        return Math.min(first, fixture.steps());
    }
}
