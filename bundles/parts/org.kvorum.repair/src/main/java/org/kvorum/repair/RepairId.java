// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.kvorum.api.member.MemberInfo;

/**
 * The id that a member gives itself when it joins. It carries what a repair must not forget, because the member list is
 * the only place that outlasts a lost disk and that etcd keeps too.
 *
 * <p>From the highest bit on: 27 bits that tell it from other ids, the vote, 4 bits for the repairs, and 32 for the
 * time.
 *
 * @param votes whether the learner is to become a voter
 * @param repairs how many repairs in a row have led to this id
 * @param time when it was made, in whole seconds
 */
record RepairId(boolean votes, int repairs, Instant time) {
    private static final int REPAIRS_MAX = 15;
    private static final int CONTENT_BITS = 37;
    private static final long CONTENT = (1L << CONTENT_BITS) - 1;

    /** Returns the content of an id; empty if no repair has made it. */
    static Optional<RepairId> of(long id, long clusterId) {
        var read = new RepairId(
                (id >>> 36 & 1) == 1, (int) (id >>> 32 & REPAIRS_MAX), Instant.ofEpochSecond(id & 0xffff_ffffL));
        return read.toId(clusterId) == id ? Optional.of(read) : Optional.empty();
    }

    /** Returns whether a member has a vote, or is on its way to one. */
    static boolean isToVote(MemberInfo member, long clusterId) {
        return !member.learner()
                || of(member.id(), clusterId).filter(RepairId::votes).isPresent();
    }

    long toId(long clusterId) {
        long content = (votes ? 1L << 36 : 0)
                | (long) Math.min(repairs, REPAIRS_MAX) << 32
                | (time.getEpochSecond() & 0xffff_ffffL);
        var check = new CRC32C();
        check.update(ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(clusterId)
                .putLong(content)
                .flip());
        return (check.getValue() << CONTENT_BITS) | (content & CONTENT);
    }
}
