// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.bounds;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicContainer;
import org.junit.jupiter.api.DynamicTest;

/**
 * Combines engines, data shapes, operations and consumers. A case has a name such as
 * {@code bbolt/large/grpc/Range.keys_only/slow}. {@code -Dkvorum.cases=REGEX} selects cases instead of the sample. With
 * {@code -Dkvorum.cases.draw=N}, {@code -Dkvorum.seed} chooses one of their groups, and N cases in it.
 */
final class Search {
    static final List<String> ENGINES = List.of("bbolt", "xodus", "rocksdb");

    private static final int DRAWN = Integer.getInteger("kvorum.cases.draw", 0);
    private static final long SEED = Long.getLong("kvorum.seed", 1);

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
                        .filter(test -> wanted.matcher(test.name()).matches())
                        .toList();
                if (!cases.isEmpty()) {
                    groups.add(new Group(engine, shape, cases));
                }
            }
        }
        assertThat(groups).as("the cases that match %s", wanted).isNotEmpty();
        return draw(groups, group -> group.cases().size()).stream()
                .map(Search::drawCases)
                .toList();
    }

    /** Returns all groups, or the one that is drawn. Consecutive seeds go through all of them. */
    static <T> List<T> draw(List<T> groups, ToIntFunction<T> cases) {
        if (DRAWN == 0) {
            return groups;
        }
        System.out.println("drawing from " + groups.stream().mapToInt(cases).sum() + " cases");
        return List.of(shuffled(groups, 1).get(Math.floorMod(SEED, groups.size())));
    }

    static Group drawCases(Group group) {
        return DRAWN == 0
                ? group
                : new Group(
                        group.engine(),
                        group.shape(),
                        shuffled(group.cases(), SEED).stream().limit(DRAWN).toList());
    }

    private static <T> List<T> shuffled(List<T> list, long seed) {
        var copy = new ArrayList<>(list);
        Collections.shuffle(copy, new Random(seed));
        return copy;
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
