// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.bounds;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicContainer;
import org.junit.jupiter.api.DynamicTest;

/**
 * Combines engines, data shapes, operations and consumers. A case has a name such as
 * {@code bbolt/large/grpc/Range.keys_only/slow}. {@code -Dkvorum.cases=REGEX} selects cases instead of the sample, and
 * {@code -Dkvorum.cases.every=N} one in N of them. The nightly jobs divide the groups into shards.
 */
final class Search {
    static final List<String> ENGINES = List.of("bbolt", "xodus", "rocksdb");

    record Case(String name, Operation operation, Consumers consumers) {}

    /** The cases that share a data directory. */
    record Group(String engine, Shape shape, List<Case> cases) {}

    private Search() {}

    /** Returns the selected cases for these consumers. The sample consists of regular expressions. */
    static List<Group> select(List<Consumers> consumers, List<String> sample) throws IOException {
        var wanted = Pattern.compile(System.getProperty("kvorum.cases", String.join("|", sample)));
        var operations =
                Stream.concat(Calls.all().stream(), Tasks.all().stream()).toList();
        var groups = new ArrayList<Group>();
        for (var engine : ENGINES) {
            for (var shape : Shape.values()) {
                var cases = operations.stream()
                        .flatMap(operation -> operation.consumers().stream()
                                .filter(consumers::contains)
                                .map(each -> new Case(
                                        String.join("/", engine, name(shape), operation.name(), name(each)),
                                        operation,
                                        each)))
                        .filter(test -> wanted.matcher(test.name()).matches() && isDrawn(test))
                        .toList();
                if (!cases.isEmpty()) {
                    groups.add(new Group(engine, shape, cases));
                }
            }
        }
        assertThat(groups).as("the cases that match %s", wanted).isNotEmpty();
        return IntStream.range(0, groups.size())
                .filter(i ->
                        i % Integer.getInteger("kvorum.cases.shards", 1) == Integer.getInteger("kvorum.cases.shard", 0))
                .mapToObj(groups::get)
                .toList();
    }

    private static boolean isDrawn(Case test) {
        return new SplittableRandom(test.name().hashCode()).nextInt(Integer.getInteger("kvorum.cases.every", 1)) == 0;
    }

    static String name(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns a test for each case, which prints its outcome, and closes the fixtures after the last one. */
    static DynamicContainer tests(Group group, Function<Case, String> check, Fixture... fixtures) {
        var tests = group.cases().stream()
                .map(test -> DynamicTest.dynamicTest(
                        test.name(), () -> System.out.println(test.name() + ": " + check.apply(test))))
                .onClose(() -> Stream.of(fixtures).forEach(Fixture::close));
        return DynamicContainer.dynamicContainer(group.engine() + "/" + name(group.shape()), tests);
    }
}
