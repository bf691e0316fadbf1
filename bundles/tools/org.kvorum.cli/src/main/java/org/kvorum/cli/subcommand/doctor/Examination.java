// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.doctor;

import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.kv.KvHash;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.Doctor;
import org.kvorum.cli.Stop;
import org.kvorum.cli.command.BlockingClient;
import org.kvorum.cli.command.GoStatus;
import org.kvorum.client.diagnosis.ClusterObservations;
import org.kvorum.client.diagnosis.Observation;
import org.kvorum.proto.etcdserverpb.HashKVRequest;
import org.kvorum.proto.etcdserverpb.HashKVResponse;

/**
 * Collects the facts about a cluster. It visits the given endpoints, then the other members that these name, and after
 * a pause again all that have answered. The visits of each round run at the same time.
 */
public final class Examination {
    /** The time in which a member must apply what is committed, and over which its syncs are measured. */
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final List<String> endpoints;
    private final ParallelRequests requests;
    private final Predicate<Duration> stopped;

    /**
     * Creates an examination.
     *
     * @param stopped waits for a time, and returns whether the examination was stopped meanwhile
     */
    Examination(List<String> endpoints, ParallelRequests requests, Predicate<Duration> stopped) {
        this.endpoints = endpoints;
        this.requests = requests;
        this.stopped = stopped;
    }

    /** See {@link Doctor#examine}. */
    public static ClusterObservations facts(
            Doctor.Members members, List<String> endpoints, Duration timeout, InstantSource clock) {
        try (var requests = new ParallelRequests(members, timeout, clock)) {
            return new Examination(endpoints, requests, new Stop()::await).facts(false);
        }
    }

    ParallelRequests requests() {
        return requests;
    }

    /**
     * Returns the facts.
     *
     * @throws CommandFailure if hashes are wanted, and a member that answers refuses its own
     */
    ClusterObservations facts(boolean withHashes) {
        var visits = new LinkedHashMap<String, EndpointProbe>();
        visit(endpoints, visits);
        visit(unvisited(visits), visits);
        var earlier = observations(visits);
        if (!earlier.isEmpty() && stopped.test(PAUSE)) {
            throw new CommandFailure(CommandFailure.INTERRUPTED, GoStatus.CANCELED);
        }
        visit(earlier.stream().map(Observation::endpoint).toList(), visits);

        var observations = observations(visits);
        return new ClusterObservations(
                observations,
                visits.values().stream()
                        .filter(visit -> visit.observation().isEmpty())
                        .collect(Collectors.toMap(EndpointProbe::endpoint, visit -> visit.failure()
                                .orElseThrow())),
                earlier.stream()
                        .collect(Collectors.toMap(
                                Observation::id, seen -> seen.status().committedIndex(), Math::max)),
                withHashes ? hashes(observations) : Map.of());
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
            var answer = ProbeResult.of(each);
            var visit = answer.value().orElseThrow(() -> new CommandFailure(CommandFailure.ERROR, answer.error()));
            visits.put(visit.endpoint(), visit);
        }
    }

    /** Returns the client URLs of the members that have not answered yet. */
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

    /** Hashes at the latest revision that all have. Learners refuse that, and members with a fault are known. */
    private Map<Long, KvHash.Value> hashes(List<Observation> observations) {
        var members = observations.stream()
                .filter(seen -> !seen.status().learner() && seen.fault().isEmpty())
                .toList();
        long revision = members.stream()
                .mapToLong(seen -> seen.status().revision())
                .min()
                .orElse(0);
        var request = BlockingClient.encode(
                HashKVRequest.newBuilder().setRevision(revision).build());
        var running = new LinkedHashMap<Observation, CompletableFuture<HashKVResponse>>();
        members.forEach(seen -> running.put(
                seen,
                requests.ask(
                        seen.endpoint(),
                        ApiMethod.HASH_KV,
                        request,
                        got -> BlockingClient.parse(HashKVResponse.parser(), got))));
        var hashes = new HashMap<Long, KvHash.Value>();
        running.forEach((seen, response) -> {
            var answer = ProbeResult.of(response);
            var hash = answer.value()
                    .orElseThrow(() -> new CommandFailure(
                            CommandFailure.ERROR, "cannot get the hash of " + seen.endpoint() + ": " + answer.error()));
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
}
