// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.doctor;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.kvorum.admin.AdminException;
import org.kvorum.admin.BlockingRpc;
import org.kvorum.admin.diagnosis.ClusterObservations;
import org.kvorum.admin.diagnosis.Diagnosis;
import org.kvorum.admin.diagnosis.Observation;
import org.kvorum.admin.diagnosis.Verdict;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.kv.KvHash;
import org.kvorum.bytes.Bytes;
import org.kvorum.client.net.HttpGetResponse;
import org.kvorum.proto.etcdserverpb.HashKVRequest;
import org.kvorum.proto.etcdserverpb.HashKVResponse;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Collects the facts about a cluster. It probes the given endpoints, then the other members that these name, and after
 * an interval again all that have responded. The probes of each round run at the same time.
 */
public final class Doctor implements AutoCloseable {
    /** The time in which a member must apply what is committed, and over which its WAL fsyncs are measured. */
    private static final Duration PAUSE = Duration.ofSeconds(1);

    /** A leadership transfer is no fault, so a member without a leader is queried again after this time. */
    private static final Duration TRANSFER = Duration.ofMillis(250);

    private final List<String> endpoints;
    private final ParallelRequests requests;
    private final Members members;

    /**
     * The access to the members. Thread-safe; its methods may block. A failure is an {@link IOException} that says why.
     */
    @ConsumerType
    public interface Members {
        /** Calls a method at an endpoint, and returns its encoded response. */
        Future<Bytes> call(String endpoint, ApiMethod method, Bytes request);

        /** Returns the response to an HTTP GET request to an endpoint. */
        HttpGetResponse page(String endpoint, String path) throws IOException;

        /** Returns whether a call reaches the endpoint without a connection, also if its port is closed. */
        default boolean isLocal(String endpoint) {
            return false;
        }

        /** Returns why a running member has not opened this endpoint; empty if no such member is known. */
        default Optional<String> waitReason(String endpoint) {
            return Optional.empty();
        }

        /** Waits for a time. Returns true immediately if the check is stopped, or the thread is interrupted. */
        default boolean awaitStop(Duration time) {
            try {
                return new CountDownLatch(1).await(time.toNanos(), TimeUnit.NANOSECONDS);
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                return true;
            }
        }
    }

    /** The failure of a call that cannot reach its member. */
    public static final class NotAskedException extends IOException {
        private static final long serialVersionUID = 1;

        /** Creates an exception that says why the member is unreachable. */
        public NotAskedException(String reason) {
            super(reason);
        }
    }

    /**
     * Creates a doctor. The caller closes it.
     *
     * @param endpoints where each check begins
     * @param timeout of each request
     * @param clock must not jump
     */
    public Doctor(Members members, List<String> endpoints, Duration timeout, InstantSource clock) {
        this.members = members;
        this.endpoints = List.copyOf(endpoints);
        this.requests = new ParallelRequests(members, timeout, clock);
    }

    /**
     * Queries one endpoint once; empty if it does not respond.
     *
     * @throws AdminException if the thread is interrupted
     */
    public Optional<Observation> observe(String endpoint) {
        return EndpointProbe.of(requests, endpoint, Optional.empty()).observation();
    }

    /**
     * Queries all members. Blocks for more than a second.
     *
     * @param withHashes whether to request the hashes of the voters, for which each reads all of its data
     * @throws AdminException if it is stopped, or if a member that responds rejects its hash
     */
    public ClusterObservations examine(boolean withHashes) {
        var visits = new LinkedHashMap<String, EndpointProbe>();
        visit(endpoints, visits);
        visit(unvisited(visits), visits);
        var earlier = observations(visits);
        if (!earlier.isEmpty() && members.awaitStop(PAUSE)) {
            throw AdminException.canceled();
        }
        visit(earlier.stream().map(Observation::endpoint).toList(), visits);
        if (!observations(visits).stream().allMatch(Observation::hasLeader) && !members.awaitStop(TRANSFER)) {
            visit(observations(visits).stream().map(Observation::endpoint).toList(), visits);
        }
        // A member that was busy or behind may name others only now.
        visit(unvisited(visits), visits);

        var facts = new ClusterObservations(
                observations(visits),
                visits.values().stream()
                        .filter(visit -> visit.observation().isEmpty())
                        .collect(Collectors.toMap(
                                EndpointProbe::endpoint,
                                visit -> visit.failure().orElseThrow())),
                earlier.stream()
                        .collect(Collectors.toMap(
                                Observation::id, seen -> seen.status().committedIndex(), Math::max)),
                Map.of());
        return withHashes
                ? new ClusterObservations(facts.observations(), facts.failures(), facts.earlierCommits(), hashes(facts))
                : facts;
    }

    private void visit(List<String> targets, Map<String, EndpointProbe> visits) {
        var running = targets.stream()
                .distinct()
                .map(endpoint -> {
                    var earlier = Optional.ofNullable(visits.get(endpoint)).flatMap(EndpointProbe::scrape);
                    return requests.start(() -> EndpointProbe.of(requests, endpoint, earlier));
                })
                .toList();
        for (var each : running) {
            var reply = ProbeResult.of(each);
            var visit = reply.value().orElseThrow(() -> new AdminException(reply.error()));
            visits.put(visit.endpoint(), visit);
        }
    }

    /** Returns the client URLs of the members that have not responded yet. */
    private static List<String> unvisited(Map<String, EndpointProbe> visits) {
        var seen = observations(visits);
        return seen.stream()
                .flatMap(observation -> observation.members().stream())
                .filter(member -> seen.stream().noneMatch(observation -> observation.id() == member.id()))
                .flatMap(member -> member.clientUrls().stream())
                .filter(url -> !visits.containsKey(url))
                .toList();
    }

    private static List<Observation> observations(Map<String, EndpointProbe> visits) {
        return visits.values().stream()
                .flatMap(visit -> visit.observation().stream())
                .toList();
    }

    /**
     * Requests the hashes at the latest revision that all voters have. Learners reject that, members with a fault are
     * reported anyway, and members of another cluster have unrelated revisions.
     */
    private Map<Long, KvHash.Value> hashes(ClusterObservations facts) {
        var voters = Diagnosis.of(facts).members().stream()
                .flatMap(member -> member.observation().stream())
                .filter(seen -> !seen.status().learner() && seen.fault().isEmpty())
                .toList();
        if (voters.isEmpty() && Diagnosis.of(facts).verdict() == Verdict.HEALTHY) {
            throw new AdminException("cannot compare hashes: no voting member is reachable; name them in --endpoints");
        }
        long revision = voters.stream()
                .mapToLong(seen -> seen.status().revision())
                .min()
                .orElse(0);
        var request = BlockingRpc.encode(
                HashKVRequest.newBuilder().setRevision(revision).build());
        var running = new LinkedHashMap<Observation, CompletableFuture<HashKVResponse>>();
        voters.forEach(seen -> running.put(
                seen,
                requests.ask(
                        seen.endpoint(),
                        ApiMethod.HASH_KV,
                        request,
                        got -> BlockingRpc.parse(HashKVResponse.parser(), got))));
        var hashes = new HashMap<Long, KvHash.Value>();
        running.forEach((seen, response) -> {
            var reply = ProbeResult.of(response);
            var hash = reply.value()
                    .orElseThrow(() ->
                            new AdminException("cannot get the hash of " + seen.endpoint() + ": " + reply.error()));
            hashes.put(
                    seen.id(),
                    new KvHash.Value(
                            hash.getHash(),
                            hash.getCompactRevision(),
                            revision,
                            hash.getHeader().getRevision()));
        });
        return hashes;
    }

    @Override
    public void close() {
        requests.close();
    }
}
