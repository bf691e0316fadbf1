// SPDX-License-Identifier: Apache-2.0
package org.kvorum.mvcc;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kvorum.api.kv.PrefixSize;
import org.kvorum.bytes.Bytes;

/**
 * Groups keys by prefixes that show an operator where the space is used. A prefix is replaced by longer ones if a few
 * of them hold nearly all its bytes: {@code /registry/events/} says more than {@code /registry/}.
 */
final class Prefixes {
    private static final int DEPTH_MAX = 3;
    private static final int LENGTH_MAX = 128;
    private static final int FEW = 4;
    private static final double NEARLY_ALL = 0.8;

    private static final Comparator<PrefixSize> LARGEST_FIRST =
            Comparator.comparingLong(PrefixSize::bytes).reversed().thenComparing(PrefixSize::prefix);

    private Prefixes() {}

    /** Returns the largest prefixes of the keys, the largest first. No key is counted in two of them. */
    static List<PrefixSize> largest(List<PrefixSize> keys, int countMax) {
        return groups(keys, 0).entrySet().stream()
                .flatMap(group -> refined(group.getKey(), group.getValue(), 1))
                .sorted(LARGEST_FIRST)
                .limit(countMax)
                .toList();
    }

    private static Stream<PrefixSize> refined(Bytes prefix, List<PrefixSize> keys, int depth) {
        var whole = sum(prefix, keys);
        var groups = groups(keys, prefix.length());
        long inFew = groups.entrySet().stream()
                .filter(group -> prefix.length() < group.getKey().length())
                .map(group -> sum(group.getKey(), group.getValue()))
                .sorted(LARGEST_FIRST)
                .limit(FEW)
                .mapToLong(PrefixSize::bytes)
                .sum();
        if (depth == DEPTH_MAX || inFew < NEARLY_ALL * whole.bytes()) {
            return Stream.of(whole);
        }
        return groups.entrySet().stream().flatMap(group -> refined(group.getKey(), group.getValue(), depth + 1));
    }

    private static Map<Bytes, List<PrefixSize>> groups(List<PrefixSize> keys, int from) {
        return keys.stream().collect(Collectors.groupingBy(key -> prefixOf(key.prefix(), from)));
    }

    /**
     * Returns the key up to the next slash or colon after the position. A key without any has the prefix before its
     * first digit.
     */
    private static Bytes prefixOf(Bytes key, int from) {
        int length = Math.min(key.length(), LENGTH_MAX);
        for (int i = from + 1; i < length; i++) {
            if (key.at(i) == '/' || key.at(i) == ':') {
                return key.slice(0, i + 1);
            }
        }
        int end = from;
        while (from == 0 && end < length && !Character.isDigit(key.at(end))) {
            end++;
        }
        return key.slice(0, end);
    }

    private static PrefixSize sum(Bytes prefix, List<PrefixSize> keys) {
        return new PrefixSize(
                prefix.compact(),
                keys.stream().mapToLong(PrefixSize::bytes).sum(),
                keys.stream().mapToLong(PrefixSize::historyBytes).sum());
    }
}
