// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.cluster.InitialCluster;
import org.kvorum.api.extension.RecoveringMember;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.transport.PeerCall;
import org.kvorum.concurrent.Futures;
import org.kvorum.settings.Setting;

/** Finds the other members for a recovering member, and polls them in rounds. Loop of the recovery. */
final class PeerPoller {
    /** Running members try to connect at least once a second. */
    static final Duration LISTENING = Duration.ofMillis(1500);

    private static final Duration CALL_MEMORY = Duration.ofSeconds(5);

    private final RepairContext context;
    private final RecoveringMember member;
    private final Consumer<Throwable> failure;
    private final long begunNanos;
    private final Map<PeerCall, Long> calls = new LinkedHashMap<>();
    private List<PeerObservation> peers = List.of();
    private boolean discovering;
    private @Nullable InitialCluster initialMembers;
    private @Nullable Throwable undiscovered;

    /** Creates the poller; {@code failure} is called if the discovery fails and no peer connects. */
    PeerPoller(RepairContext context, RecoveringMember member, Consumer<Throwable> failure) {
        this.context = context;
        this.member = member;
        this.failure = failure;
        this.begunNanos = context.nanos();
    }

    Duration waited() {
        return Duration.ofNanos(context.nanos() - begunNanos);
    }

    @Nullable
    InitialCluster initialMembers() {
        return initialMembers;
    }

    List<PeerCall> calls() {
        long now = context.nanos();
        member.takeCalls().forEach(call -> calls.put(call, now));
        calls.values().removeIf(nanos -> CALL_MEMORY.toNanos() < now - nanos);
        return List.copyOf(calls.keySet());
    }

    /** Polls all addresses that are known so far, and those of the listed members; completes on the loop. */
    CompletableFuture<List<PeerObservation>> ask(List<MemberInfo> listed) {
        var callers = calls();
        discover(callers.isEmpty());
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
        return PeerQueries.of(addresses, urls -> PeerObservation.ask(member.peers(), urls))
                .thenApplyAsync(
                        responses -> {
                            peers = List.copyOf(responses.values());
                            return peers;
                        },
                        member.loop());
    }

    /**
     * The initial members in the flags may be long gone, and a member that has bootstrapped its cluster alone has no
     * other. So a member first listens for a cluster that expects it.
     */
    private void discover(boolean nobodyCalls) {
        if (undiscovered != null && nobodyCalls && peers.isEmpty()) {
            failure.accept(undiscovered);
        } else if (!discovering
                && LISTENING.compareTo(waited()) < 0
                && peers.stream().noneMatch(PeerObservation::current)) {
            discovering = true;
            var unused = member.initialMembers()
                    .whenCompleteAsync(
                            (found, error) -> {
                                initialMembers = found;
                                undiscovered = error == null ? null : Futures.unwrap(error);
                            },
                            member.loop());
        }
    }
}
