// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.kvorum.api.kv.KvHash;
import org.kvorum.api.member.MemberInfo;

/**
 * The hashes of the keys of several members, grouped by their value. Only hashes of the same revision and the same
 * compaction can be compared.
 *
 * @param byMember the hashes by the id of the member
 */
record Hashes(Map<Long, KvHash.Value> byMember) {
    /**
     * Asks all members at once. Never fails.
     *
     * @param revision one that all have; 0 to find one, which takes a second pass if the members are being written to
     */
    static CompletableFuture<Hashes> ask(
            List<MemberInfo> members, long revision, BiFunction<MemberInfo, Long, CompletionStage<KvHash>> question) {
        return PeerQueries.of(members, member -> question.apply(member, revision)
                        .thenApply(hash -> Optional.ofNullable(hash instanceof KvHash.Value value ? value : null)))
                .thenCompose(answers -> {
                    var revisions = answers.values().stream()
                            .mapToLong(KvHash.Value::hashRevision)
                            .summaryStatistics();
                    if (revision == 0 && 0 < revisions.getMin() && revisions.getMin() < revisions.getMax()) {
                        return ask(members, revisions.getMin(), question);
                    }
                    var byMember = new TreeMap<Long, KvHash.Value>();
                    answers.forEach((member, hash) -> byMember.put(member.id(), hash));
                    return CompletableFuture.completedFuture(new Hashes(byMember));
                });
    }

    /** Returns the largest group of members with the same hash. */
    Set<Long> largestGroup() {
        return byMember.keySet().stream()
                .map(this::equalTo)
                .max(Comparator.comparingInt(Set::size))
                .orElse(Set.of());
    }

    /** Returns the members that have the hash of one member, itself included. */
    Set<Long> equalTo(long id) {
        return comparableWith(id).stream()
                .filter(other -> hashOf(other) == hashOf(id))
                .collect(Collectors.toSet());
    }

    /** Returns the members whose hash must equal that of one member, itself included. */
    Set<Long> comparableWith(long id) {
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
