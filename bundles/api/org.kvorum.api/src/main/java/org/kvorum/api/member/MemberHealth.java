// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import java.util.Map;
import java.util.Optional;
import org.kvorum.bytes.Bytes;

/**
 * What a member has measured about its progress and its links: the message {@code Health} of {@code kvorum.proto}.
 * {@link ClusterHealth} combines the reports of all members. Times are in milliseconds.
 *
 * @param leader the leader that it knows, 0 for none
 * @param priority its {@code --leader-priority}, or {@link MemberStatus#CANNOT_LEAD}
 * @param deferring whether it should lead only if connectivity requires that: it was recently too slow as the leader,
 *     or is defragmenting or being repaired
 * @param busy whether its Raft loop has just been late, so that a late probe says nothing about the network
 * @param elections the leaders that it has seen in the last minute, without its first one and those of transfers
 * @param transfers the leadership transfers for links or speed that it has begun in the last day, unless it was cut off
 * @param links by the ID of the peer
 * @param repair its last report as a healthy member with {@code --auto-repair}
 */
public record MemberHealth(
        long memberId,
        long clusterId,
        long term,
        long leader,
        long priority,
        boolean deferring,
        boolean busy,
        long elections,
        long transfers,
        Progress progress,
        Map<Long, Link> links,
        Optional<RepairReport> repair) {
    /** Copies the map. */
    public MemberHealth {
        links = Map.copyOf(links);
    }

    /**
     * The progress of a member's log.
     *
     * @param lagMillis how long it has known of a committed entry that it has not applied
     * @param commitWaitMillis how long it has had entries as the leader without committing any
     * @param writeMillis how long it took to write or to apply the latest entries
     * @param slowMillis for how long that has always been 100 ms or more
     * @param timeoutMillis its election timeout; 0 if nothing was measured
     */
    public record Progress(
            long lastIndex,
            long commitIndex,
            long lagMillis,
            long commitWaitMillis,
            long writeMillis,
            long slowMillis,
            long timeoutMillis) {
        /** The progress of a member that does not report it. */
        public static final Progress UNKNOWN = new Progress(0, 0, 0, 0, 0, 0, 0);

        /** Returns whether it lags, or waits for its disk, for more than two election timeouts. */
        public boolean isBehind() {
            return 2 * timeoutMillis < Math.max(lagMillis, writeMillis);
        }

        /** Returns whether it leads, and has failed to commit for more than two election timeouts. */
        public boolean isCommitStalled() {
            return 2 * timeoutMillis < commitWaitMillis;
        }
    }

    /**
     * The result of the probes between two members.
     *
     * @param roundTripMillis the shortest recent round-trip time
     */
    public record Link(Quality quality, long roundTripMillis) {
        /** A link without evidence. */
        public static final Link UNKNOWN = new Link(Quality.UNKNOWN, 0);
    }

    /** The quality of a link, from best to worst. */
    public enum Quality {
        /** All recent probes were on time. */
        GOOD,
        /** A few recent probes were late or lost. That is not a fault yet. */
        UNSTABLE,
        /** It is not measured, has just recovered, or its two ends disagree. */
        UNKNOWN,
        /** Many probes are late or lost, as with packet loss or congestion. */
        LOSSY,
        /** No probe has had a response for an election timeout. */
        DOWN,
        /** Only small probes have a response, as with a wrong MTU. */
        DROPS_LARGE;

        /** Returns whether the link is known to be lossy or worse. */
        public boolean isFaulty() {
            return this == LOSSY || isBroken();
        }

        /** Returns whether the link is known not to carry entries. */
        public boolean isBroken() {
            return this == DOWN || this == DROPS_LARGE;
        }
    }

    /** Returns the report for a running member that measures nothing, such as an etcd member. */
    public static MemberHealth unmeasured(long memberId, long clusterId, long priority) {
        return new MemberHealth(
                memberId, clusterId, 0, 0, priority, false, false, 0, 0, Progress.UNKNOWN, Map.of(), Optional.empty());
    }

    /** Returns whether it is more than {@link #unmeasured}. */
    public boolean isMeasured() {
        return progress.timeoutMillis() != 0;
    }

    /** Returns the report in the wire format of protobuf, with this many bytes of padding. */
    public Bytes encode(int paddingBytes) {
        return InspectionCodec.encode(this, paddingBytes);
    }

    /**
     * Reads a report.
     *
     * @throws org.kvorum.bytes.wire.WireFormatException if it is malformed
     */
    public static MemberHealth decode(Bytes message) {
        return InspectionCodec.health(message);
    }
}
