// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.keys;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.kvorum.api.kv.KeyIndex;
import org.kvorum.api.kv.KeyUsage;
import org.kvorum.api.member.AdmissionRequest;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.command.KeyAccess;
import org.kvorum.command.RequestText;
import org.kvorum.console.request.Query;

/**
 * The keys in a range that a caller may read.
 *
 * @param asked the requested range
 * @param ranges its readable parts, sorted, with a gap between any two; none is in the form of a single key
 */
record VisibleKeys(KeyRange asked, List<KeyRange> ranges) {
    /** Returns the keys with a prefix that the caller of a query may read. */
    static VisibleKeys of(KvorumMember member, Query query, Bytes prefix) {
        var readable = member.users().auth().readable(query.caller());
        return new VisibleKeys(KeyRange.prefix(Bytes.EMPTY), readable).below(prefix);
    }

    /** Admits a query that reads these keys, and runs its job outside of the event loops. */
    <T> CompletableFuture<T> read(KvorumMember member, Query query, Function<KeyIndex, T> job) {
        return member.keys().browse(request(query), query.caller(), job);
    }

    private AdmissionRequest request(Query query) {
        var touches = ranges.stream().map(KeyAccess::read).toList();
        return new AdmissionRequest(query.method(), touches, () -> RequestText.of(asked));
    }

    /** Returns whether the caller may not read the whole range. */
    boolean partly() {
        return !covers(asked);
    }

    /** Returns whether the caller may read all these keys. */
    boolean covers(KeyRange keys) {
        int found = Collections.binarySearch(ranges, keys, Comparator.comparing(KeyRange::key));
        int before = found < 0 ? -found - 2 : found;
        return 0 <= before && ranges.get(before).covers(keys);
    }

    /** Returns those of the keys that have a prefix. */
    VisibleKeys below(Bytes prefix) {
        return within(KeyRange.prefix(prefix));
    }

    /** Returns the keys from one on; all for an empty one. */
    VisibleKeys from(Bytes first) {
        return first.compareTo(asked.key()) <= 0 ? this : within(new KeyRange(first, asked.rangeEnd()));
    }

    private VisibleKeys within(KeyRange part) {
        var common = ranges.stream().filter(part::overlaps).map(range -> intersection(range, part));
        return new VisibleKeys(part, common.toList());
    }

    private static KeyRange intersection(KeyRange one, KeyRange other) {
        boolean endsFirst = other.isOpen() || (!one.isOpen() && one.rangeEnd().compareTo(other.rangeEnd()) < 0);
        return new KeyRange(
                one.key().compareTo(other.key()) < 0 ? other.key() : one.key(),
                endsFirst ? one.rangeEnd() : other.rangeEnd());
    }

    /** Visits the existing keys in their order, while the visitor returns {@code true}. Reads only the index. */
    void visit(KeyIndex store, Predicate<Bytes> visitor) {
        for (var range : ranges) {
            if (!store.visitKeys(range, visitor)) {
                return;
            }
        }
    }

    /** Returns the first existing key. */
    Optional<Bytes> first(KeyIndex store) {
        var first = new ArrayList<Bytes>();
        visit(store, key -> {
            first.add(key);
            return false;
        });
        return first.stream().findFirst();
    }

    /** Returns the number and the size of the existing keys. */
    KeyUsage usage(KeyIndex store) {
        return ranges.stream()
                .map(store::usage)
                .reduce(
                        new KeyUsage(0, 0),
                        (sum, part) -> new KeyUsage(sum.keys() + part.keys(), sum.bytes() + part.bytes()));
    }
}
