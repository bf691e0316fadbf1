// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.kvorum.api.kv.KvHash;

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

    /**
     * Queries the members in parallel. Never fails: a member without a hash is left out, so it neither agrees nor
     * differs.
     *
     * @param revision one that all have; 0 to find one, which takes a second pass if the members are being written to
     */
    public static CompletableFuture<HashComparison> collect(
            List<MemberInfo> members, long revision, BiFunction<MemberInfo, Long, CompletionStage<KvHash>> query) {
        var hashes = new ConcurrentHashMap<Long, KvHash.Value>();
        var queries = members.stream()
                .map(member -> query.apply(member, revision)
                        .handle((hash, failure) ->
                                hash instanceof KvHash.Value value ? hashes.put(member.id(), value) : null)
                        .toCompletableFuture());
        return CompletableFuture.allOf(queries.toArray(CompletableFuture<?>[]::new))
                .thenCompose(done -> {
                    var revisions = hashes.values().stream()
                            .mapToLong(KvHash.Value::hashRevision)
                            .summaryStatistics();
                    return revision == 0 && 0 < revisions.getMin() && revisions.getMin() < revisions.getMax()
                            ? collect(members, revisions.getMin(), query)
                            : CompletableFuture.completedFuture(new HashComparison(hashes));
                });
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
