// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.diagnosis;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.kvorum.api.kv.KvHash;
import org.kvorum.api.member.MemberInfo;

/**
 * The known facts about a cluster.
 *
 * @param observations the latest one of each endpoint that has responded
 * @param failures why the other endpoints have not, by endpoint
 * @param earlierCommits the commit index of members at least a second before their observation, by id
 * @param hashes the hashes of members at one revision, by id; empty if they were not compared
 */
public record ClusterObservations(
        List<Observation> observations,
        Map<String, Failure> failures,
        Map<Long, Long> earlierCommits,
        Map<Long, KvHash.Value> hashes) {
    /**
     * Why an endpoint has not responded.
     *
     * @param queried false if the observer cannot query it, which does not indicate a failure
     * @param waiting whether its member runs, but has not opened the client port; the reason is then the member's
     */
    public record Failure(String reason, boolean queried, boolean waiting) {
        /** Creates the failure of a member that is not known to run. */
        public Failure(String reason, boolean queried) {
            this(reason, queried, false);
        }

        String statement() {
            return waiting ? "It is running, but does not serve clients yet" : "Unreachable";
        }

        /** Returns the advice if the cause is known. */
        Optional<String> advice() {
            if (reason.matches("(?s).*\\blookup \\S+: .*")) {
                return Optional.of(
                        "A DNS lookup failed. Check the host name and the DNS server; in Kubernetes, also the"
                                + " cluster domain, the network policies, and that the named pod exists."
                                + (waiting ? "" : " On the host of a member, use localhost in --endpoints."));
            }
            return waiting ? Optional.of("Fix what it is waiting for; see its log output.") : Optional.empty();
        }
    }

    /** Copies the collections. */
    public ClusterObservations {
        observations = List.copyOf(observations);
        failures = Collections.unmodifiableMap(new TreeMap<>(failures));
        earlierCommits = Map.copyOf(earlierCommits);
        hashes = Map.copyOf(hashes);
    }

    /** Returns whether a member serves only its own host, at loopback URLs that another member advertises too. */
    boolean isHostLocal(MemberInfo member) {
        return !member.clientUrls().isEmpty()
                && member.clientUrls().stream()
                        .allMatch(url -> url.matches("https?://(localhost|127[.\\d]+|\\[::1]):\\d+"))
                && observations.stream()
                        .flatMap(seen -> seen.members().stream())
                        .anyMatch(other ->
                                other.id() != member.id() && other.clientUrls().equals(member.clientUrls()));
    }

    /** Returns the failure at the first client URL of a member. */
    Optional<Failure> failureOf(MemberInfo member) {
        return member.clientUrls().stream().findFirst().map(failures::get);
    }
}
