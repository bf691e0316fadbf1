// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.kv;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The hashes of the keys of several members, grouped by their value. Only hashes of the same revision and the same
 * compaction can be compared.
 *
 * @param byMember the hashes by the id of the member
 */
public record HashComparison(Map<Long, KvHash.Value> byMember) {
    /** Copies the map. */
    public HashComparison {
        byMember = Collections.unmodifiableMap(new TreeMap<>(byMember));
    }

    /** Returns the comparison of only these members. */
    public HashComparison among(Collection<Long> ids) {
        var kept = new TreeMap<>(byMember);
        kept.keySet().retainAll(ids);
        return new HashComparison(kept);
    }

    /** Returns the members whose hash must equal that of one member, but does not. */
    public Set<Long> differentFrom(long id) {
        var different = comparableWith(id);
        different.removeAll(equalTo(id));
        return different;
    }

    /** Returns the largest group of members with the same hash. */
    public Set<Long> largestGroup() {
        return byMember.keySet().stream()
                .map(this::equalTo)
                .max(Comparator.comparingInt(Set::size))
                .orElse(Set.of());
    }

    /** Returns the members that have the hash of one member, itself included. */
    public Set<Long> equalTo(long id) {
        return comparableWith(id).stream()
                .filter(other -> hashOf(other) == hashOf(id))
                .collect(Collectors.toSet());
    }

    /** Returns the members whose hash must equal that of one member, itself included. */
    public Set<Long> comparableWith(long id) {
        var one = byMember.get(id);
        var found = new TreeSet<Long>();
        byMember.forEach((other, hash) -> {
            if (one != null
                    && hash.compactRevision() == one.compactRevision()
                    && hash.hashRevision() == one.hashRevision()) {
                found.add(other);
            }
        });
        return found;
    }

    private int hashOf(long id) {
        return Objects.requireNonNull(byMember.get(id)).hash();
    }
}
