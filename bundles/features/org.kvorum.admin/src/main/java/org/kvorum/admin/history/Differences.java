// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.history;

import com.google.protobuf.ByteString;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.proto.mvccpb.KeyValue;

/** Compares two states while it reads them, with one pair of each in memory. Both must be sorted by key. */
final class Differences {
    private static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();

    private final Iterator<KeyValue> firsts;
    private final Iterator<KeyValue> seconds;
    private @Nullable KeyValue first;
    private @Nullable KeyValue second;

    private Differences(Iterator<KeyValue> firsts, Iterator<KeyValue> seconds) {
        this.firsts = firsts;
        this.seconds = seconds;
    }

    /** Returns the differences, sorted by key. */
    static Stream<Difference> between(Iterator<KeyValue> first, Iterator<KeyValue> second) {
        var all = new Differences(first, second);
        return Stream.iterate(all.next(), Optional::isPresent, last -> all.next())
                .map(Optional::orElseThrow);
    }

    private Optional<Difference> next() {
        while (true) {
            var left = first == null && firsts.hasNext() ? firsts.next() : first;
            var right = second == null && seconds.hasNext() ? seconds.next() : second;
            first = null;
            second = null;
            if (left != null && (right == null || ORDER.compare(left.getKey(), right.getKey()) < 0)) {
                second = right;
                return Optional.of(new Difference(left.getKey(), left, null));
            }
            if (right == null) {
                return Optional.empty();
            }
            if (left == null || !left.getKey().equals(right.getKey())) {
                first = left;
                return Optional.of(new Difference(right.getKey(), null, right));
            }
            if (!left.getValue().equals(right.getValue()) || left.getLease() != right.getLease()) {
                return Optional.of(new Difference(left.getKey(), left, right));
            }
        }
    }
}
