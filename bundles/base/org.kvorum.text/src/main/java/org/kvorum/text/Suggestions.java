// SPDX-License-Identifier: Apache-2.0
package org.kvorum.text;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** Finds the names that a misspelt word may stand for. */
public final class Suggestions {
    private static final int DISTANCE_MAX = 2;

    private Suggestions() {}

    /**
     * Returns {@code ", did you mean X or Y?"} with the names that begin with the word, or else with the nearest ones;
     * empty if none is near.
     *
     * @param dashes stand before each name
     */
    public static String of(String word, Collection<String> names, String dashes) {
        String question = question(word, names, dashes);
        return question.isEmpty() ? "" : ", " + question;
    }

    /** Like {@link #of}, without the comma and the space. */
    public static String question(String word, Collection<String> names, String dashes) {
        String typed = word.toLowerCase(Locale.ROOT);
        List<String> longer = names.stream()
                .filter(name -> name.toLowerCase(Locale.ROOT).startsWith(typed))
                .sorted()
                .toList();
        List<String> near = longer.isEmpty() ? nearest(typed, names) : longer;
        return near.isEmpty() ? "" : "did you mean " + dashes + String.join(" or " + dashes, near) + "?";
    }

    /** Returns the names that differ least from a word, in at most two letters; ignores case. Sorted. */
    public static List<String> nearest(String word, Collection<String> names) {
        String typed = word.toLowerCase(Locale.ROOT);
        int least = names.stream()
                .map(name -> distance(typed, name.toLowerCase(Locale.ROOT)))
                .min(Comparator.naturalOrder())
                .orElse(Integer.MAX_VALUE);
        return least > Math.min(DISTANCE_MAX, typed.length() - 1)
                ? List.of()
                : names.stream()
                        .filter(name -> distance(typed, name.toLowerCase(Locale.ROOT)) == least)
                        .sorted()
                        .toList();
    }

    /** Returns the Levenshtein distance: how many letters to add, delete or replace. */
    private static int distance(String one, String other) {
        int[] row = new int[other.length() + 1];
        for (int j = 0; j <= other.length(); j++) {
            row[j] = j;
        }
        for (int i = 1; i <= one.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= other.length(); j++) {
                int change = diagonal + (one.charAt(i - 1) == other.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(change, Math.min(row[j], row[j - 1]) + 1);
            }
        }
        return row[other.length()];
    }
}
