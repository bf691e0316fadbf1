// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Sequences of operator actions, and the check of one sequence. An action is a text without commas. */
interface Search {
    /** Returns the actions that may follow, without those that are symmetric to another one or have no effect. */
    List<String> next(List<String> before);

    /** Runs a sequence from the beginning, and returns the violation. Deterministic. */
    Optional<String> check(List<String> sequence);

    /** Returns all sequences of a length. */
    default Stream<List<String>> all(int length) {
        return length == 0
                ? Stream.of(List.of())
                : all(length - 1).flatMap(before -> next(before).stream().map(action -> plus(before, action)));
    }

    /** Returns all sequences up to a length, in an order that depends on the seed. */
    default List<List<String>> shuffled(long seed, int depth) {
        var sequences = new ArrayList<List<String>>();
        for (int length = 1; length <= depth; length++) {
            all(length).forEach(sequences::add);
        }
        Collections.shuffle(sequences, new Random(seed));
        return sequences;
    }

    /** Returns an endless stream of random sequences, one for each seed. */
    default Stream<List<String>> random(long firstSeed, int length) {
        return LongStream.iterate(firstSeed, seed -> seed + 1).mapToObj(seed -> {
            var dice = new Dice(seed, "search");
            var sequence = List.<String>of();
            while (sequence.size() < length) {
                sequence = plus(sequence, dice.oneOf(next(sequence)));
            }
            return sequence;
        });
    }

    /** Checks a sequence, and shrinks one that fails for as long as the violation, up to its colon, stays the same. */
    default Optional<String> failure(List<String> sequence) {
        return check(sequence).map(violation -> shrink(sequence, violation));
    }

    private String shrink(List<String> sequence, String violation) {
        for (int i = sequence.size() - 1; 0 <= i; i--) {
            var shorter = new ArrayList<>(sequence);
            shorter.remove(i);
            var same = Optional.of(shorter)
                    .filter(this::isValid)
                    .flatMap(this::check)
                    .filter(text -> text.startsWith(violation.split(":", 2)[0]));
            if (same.isPresent()) {
                return shrink(shorter, same.get());
            }
        }
        return "'" + String.join(",", sequence) + "': " + violation;
    }

    /** Returns whether {@link #check} can run a sequence. */
    default boolean isValid(List<String> sequence) {
        for (int i = 0; i < sequence.size(); i++) {
            if (!next(sequence.subList(0, i)).contains(sequence.get(i))) {
                return false;
            }
        }
        return true;
    }

    private static List<String> plus(List<String> before, String action) {
        return Stream.concat(before.stream(), Stream.of(action)).toList();
    }
}
