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
import org.kvorum.api.env.Futures;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.Setting;
import org.kvorum.api.repair.IdleMember;
import org.kvorum.api.transport.PeerCall;

/** Finds the other members for an idle member, and asks them in rounds. Loop of the recovery. */
final class Survey {
    /** Running members try to connect at least once a second. */
    private static final Duration LISTENING = Duration.ofMillis(1500);

    private static final Duration CALL_MEMORY = Duration.ofSeconds(5);

    private final Context context;
    private final IdleMember member;
    private final Consumer<Throwable> failure;
    private final long begunNanos;
    private final Map<PeerCall, Long> calls = new LinkedHashMap<>();
    private List<Peer> peers = List.of();
    private boolean discovering;
    private @Nullable InitialCluster founders;
    private @Nullable Throwable undiscovered;

    /** Creates the survey; {@code failure} is called if the discovery fails and no member calls. */
    Survey(Context context, IdleMember member, Consumer<Throwable> failure) {
        this.context = context;
        this.member = member;
        this.failure = failure;
        this.begunNanos = context.nanos();
    }

    Duration waited() {
        return Duration.ofNanos(context.nanos() - begunNanos);
    }

    @Nullable
    InitialCluster founders() {
        return founders;
    }

    List<PeerCall> calls() {
        long now = context.nanos();
        member.takeCalls().forEach(call -> calls.put(call, now));
        calls.values().removeIf(nanos -> CALL_MEMORY.toNanos() < now - nanos);
        return List.copyOf(calls.keySet());
    }

    /** Asks all addresses that are known so far, and those of the listed members; completes on the loop. */
    CompletableFuture<List<Peer>> ask(List<MemberInfo> listed) {
        var callers = calls();
        discover(callers.isEmpty());
        var name = context.settings().get(Setting.NAME);
        var configured = Stream.concat(listed.stream(), founders == null ? Stream.empty() : founders.members().stream())
                .filter(other -> !other.name().equals(name));
        var known = peers.stream()
                .flatMap(peer -> Stream.concat(
                        peer.members().stream(),
                        Stream.ofNullable(peer.report()).flatMap(report -> report.cluster().vacancies().stream())))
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
        return Answers.of(addresses, urls -> Peer.ask(member.peers(), urls))
                .thenApplyAsync(
                        answers -> {
                            peers = List.copyOf(answers.values());
                            return peers;
                        },
                        member.loop());
    }

    /**
     * The founders in the flags may be long gone, and a member that has founded its cluster alone has no other. So a
     * member first listens for a cluster that expects it.
     */
    private void discover(boolean nobodyCalls) {
        if (undiscovered != null && nobodyCalls && peers.isEmpty()) {
            failure.accept(undiscovered);
        } else if (!discovering
                && LISTENING.compareTo(waited()) < 0
                && peers.stream().noneMatch(Peer::current)) {
            discovering = true;
            var unused = member.founders()
                    .whenCompleteAsync(
                            (found, error) -> {
                                founders = found;
                                undiscovered = error == null ? null : Futures.unwrap(error);
                            },
                            member.loop());
        }
    }
}
