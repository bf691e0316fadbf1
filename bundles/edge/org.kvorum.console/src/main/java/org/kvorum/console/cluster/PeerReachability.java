// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.cluster;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import org.kvorum.api.member.MemberEvent;
import org.kvorum.api.member.MemberInfo;

/** Turns the loss and the return of connections to peers into events. Not thread-safe. */
final class PeerReachability {
    /** A connection also ends just before a removal is applied here, and when this member stops. */
    private static final int POLLS_UNTIL_UNREACHABLE = 3;

    /** If a leader hangs, it is replaced some seconds before its connection times out. */
    private static final long LEADER_NANOS = Duration.ofSeconds(10).toNanos();

    /** Only the peers that have been connected: of the others, the time of the failure is unknown. */
    private final Map<Long, Peer> peers = new HashMap<>();

    private static final class Peer {
        boolean wasLeader;
        long ledNanos;
        int failedPolls;
        long lostMillis;
    }

    /** Returns what has changed since the last poll. */
    List<MemberEvent> poll(List<MemberInfo> members, LongPredicate connected, long leader, long millis, long nanos) {
        peers.keySet().retainAll(members.stream().map(MemberInfo::id).toList());
        var events = new ArrayList<MemberEvent>();
        for (var member : members) {
            var peer = peers.get(member.id());
            if (connected.test(member.id())) {
                peer = peers.computeIfAbsent(member.id(), id -> new Peer());
                if (POLLS_UNTIL_UNREACHABLE <= peer.failedPolls) {
                    events.add(event(millis, Events.CONNECTION, member, true, " is reachable again."));
                }
                peer.failedPolls = 0;
                if (leader == member.id()) {
                    peer.wasLeader = true;
                    peer.ledNanos = nanos;
                } else if (LEADER_NANOS < nanos - peer.ledNanos) {
                    peer.wasLeader = false;
                }
            } else if (peer != null && ++peer.failedPolls == 1) {
                peer.lostMillis = millis;
            } else if (peer != null && peer.failedPolls == POLLS_UNTIL_UNREACHABLE) {
                events.add(
                        peer.wasLeader
                                ? event(
                                        peer.lostMillis,
                                        MemberEvent.LEADER,
                                        member,
                                        false,
                                        ", the leader, became unreachable.")
                                : event(peer.lostMillis, Events.CONNECTION, member, false, " became unreachable."));
            }
        }
        return events;
    }

    private static MemberEvent event(long millis, String kind, MemberInfo peer, boolean reachable, String text) {
        return new MemberEvent(
                Instant.ofEpochMilli(millis),
                kind,
                MemberEvent.reachability(peer.id(), reachable),
                peer.label() + text,
                !reachable);
    }
}
