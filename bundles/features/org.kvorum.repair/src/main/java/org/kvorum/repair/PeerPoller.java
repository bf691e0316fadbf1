// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.cluster.InitialCluster;
import org.kvorum.api.extension.RecoveringMember;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.transport.PeerCall;
import org.kvorum.api.transport.PeerObservation;
import org.kvorum.concurrent.Futures;
import org.kvorum.settings.Setting;

/** Finds the other members for a recovering member, and polls them in rounds. Loop of the recovery. */
final class PeerPoller {
    /** Running members try to connect at least once a second. */
    static final Duration LISTENING = Duration.ofMillis(1500);

    private static final Duration CALL_MEMORY = Duration.ofSeconds(5);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final RepairContext context;
    private final RecoveringMember member;
    private final long begunNanos;
    private final Map<PeerCall, Long> calls = new LinkedHashMap<>();
    private List<PeerObservation> peers = List.of();
    private Map<List<String>, Throwable> failures = Map.of();
    private @Nullable CompletableFuture<InitialCluster> discovery;

    PeerPoller(RepairContext context, RecoveringMember member) {
        this.context = context;
        this.member = member;
        this.begunNanos = context.nanos();
    }

    Duration waited() {
        return Duration.ofNanos(context.nanos() - begunNanos);
    }

    /** Runs the discovery, once. */
    CompletableFuture<InitialCluster> discover() {
        if (discovery == null) {
            discovery = member.initialMembers().toCompletableFuture();
        }
        return discovery;
    }

    /**
     * Returns the result of the discovery, or throws its failure if there is no peer either. The initial members in the
     * flags may be long gone, and a member that has bootstrapped its cluster alone has no other. So a search first
     * listens for a cluster that expects this member.
     */
    @Nullable
    InitialCluster initialMembers() {
        boolean listened = LISTENING.compareTo(waited()) < 0;
        var result = listened && peers.stream().noneMatch(PeerObservation::current) ? discover() : discovery;
        boolean alone = listened && calls().isEmpty() && peers.isEmpty();
        return result != null && result.isDone() && (alone || !result.isCompletedExceptionally())
                ? result.join()
                : null;
    }

    /** Returns why peers have not responded in the last round. */
    Map<List<String>, Throwable> failures() {
        return failures;
    }

    List<PeerCall> calls() {
        long now = context.nanos();
        member.takeCalls().forEach(call -> calls.put(call, now));
        calls.values().removeIf(nanos -> CALL_MEMORY.toNanos() < now - nanos);
        return List.copyOf(calls.keySet());
    }

    /** Polls all addresses that are known so far, and those of the listed members; completes on the loop. */
    CompletableFuture<List<PeerObservation>> ask(List<MemberInfo> listed, @Nullable InitialCluster initialMembers) {
        var callers = calls();

        var name = context.settings().get(Setting.NAME);
        var configured = Stream.concat(
                        listed.stream(), initialMembers == null ? Stream.empty() : initialMembers.members().stream())
                .filter(other -> !other.name().equals(name));
        var known = peers.stream()
                .flatMap(peer -> Stream.concat(
                        peer.members().stream(),
                        Stream.ofNullable(peer.report())
                                .flatMap(report -> report.cluster().pendingReplacements().stream())))
                .filter(other -> callers.stream().noneMatch(call -> call.to() == other.id()));
        var seen = new HashSet<>(context.settings().get(Setting.INITIAL_ADVERTISE_PEER_URLS));
        var addresses = new ArrayList<List<String>>();
        Stream.concat(
                        Stream.concat(known, configured).map(MemberInfo::peerUrls),
                        callers.stream().map(PeerCall::urls))
                .forEach(urls -> {
                    if (Collections.disjoint(seen, urls) && seen.addAll(urls)) {
                        addresses.add(urls);
                    }
                });
        var errors = new ConcurrentHashMap<List<String>, Throwable>();
        return PeerQueries.of(
                        addresses,
                        urls -> PeerObservation.ask(member.peers(), urls, TIMEOUT, true)
                                .thenApply(Optional::of)
                                .exceptionally(error -> {
                                    errors.put(urls, Futures.unwrap(error));
                                    return Optional.empty();
                                }))
                .thenApplyAsync(
                        responses -> {
                            failures = errors;
                            peers = List.copyOf(responses.values());
                            return peers;
                        },
                        member.loop());
    }
}
