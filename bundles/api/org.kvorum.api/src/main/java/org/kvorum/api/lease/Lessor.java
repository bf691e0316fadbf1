// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.lease;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.kv.KvStore;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.LeaseCheckpoint;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The leases of a member. {@link #grant}, {@link #revoke}, {@link #checkpoint} and the methods of
 * {@link KvStore.LeaseBook} are called on the apply loop and write to the backend; the other methods are thread-safe.
 * Nothing blocks.
 *
 * <p>Only the primary lessor, which is that of the leader, counts time; on other members leases never expire.
 */
@ProviderType
public interface Lessor extends LeaseView, KvStore.LeaseBook {
    /** Creates a lease. A TTL below the minimum is raised to the minimum. */
    Grant grant(long id, long ttlSeconds);

    /**
     * Removes a lease and returns the keys that were attached, sorted; {@code null} if there is no such lease. The
     * caller deletes the keys.
     */
    @Nullable
    List<Bytes> revoke(long id);

    /**
     * Replaces all leases by those in the backend; the store then attaches their keys again. Called on the apply loop.
     */
    void restore();

    /** Records the remaining seconds of leases; ignores unknown leases. */
    void checkpoint(List<LeaseCheckpoint> checkpoints);

    /**
     * Makes this lessor the primary: it starts to count time, and every lease gets its remaining time plus
     * {@code extension}.
     */
    void promote(Duration extension);

    /** Makes this lessor secondary: it stops counting time, and pending renewals fail. */
    void demote();

    /** Returns whether this lessor is the primary. */
    boolean isPrimary();

    /**
     * Renews a lease. Call it only on the primary, and only after the member has confirmed its leadership.
     *
     * @return {@code RENEWED}; {@code NOT_FOUND}; or {@code EXPIRED}: the lease has expired and will be revoked, so
     *     retry after that
     */
    Renewal renew(long id);

    /**
     * Returns up to {@code max} expired leases, without those already returned within {@code retryAfter}. The caller
     * proposes to revoke them. Primary only.
     */
    List<Long> takeExpired(int max, Duration retryAfter);

    /**
     * Returns the checkpoints that are due, at most {@code max}; empty unless checkpointing is enabled. Primary only.
     */
    List<LeaseCheckpoint> takeDueCheckpoints(int max);

    /** Returns the part of {@link #allocatedBytes()} that the key index has not charged. */
    long heapBytes();

    /** The result of a grant. */
    @ProviderType
    sealed interface Grant {
        /** The lease exists now, with the seconds granted. */
        record Granted(long id, long ttlSeconds) implements Grant {}

        /** The grant was rejected. */
        record Refused(ErrorCode error) implements Grant {}
    }

    /**
     * The result of a renewal.
     *
     * @param state the outcome
     * @param ttlSeconds the new TTL, if renewed
     * @param hadCheckpoint whether the lease has a checkpointed remaining time, which the caller must clear through the
     *     log
     */
    record Renewal(State state, long ttlSeconds, boolean hadCheckpoint) {
        /** The outcome of a renewal. */
        public enum State {
            /** The lease has its full TTL again. */
            RENEWED,
            /** There is no such lease. */
            NOT_FOUND,
            /** The lease has expired and will be revoked. */
            EXPIRED,
            /** This lessor is not the primary. */
            NOT_PRIMARY
        }
    }

    /**
     * The state of a lease.
     *
     * @param id the lease
     * @param grantedTtlSeconds the granted TTL
     * @param remainingSeconds whole seconds left
     * @param keys the attached keys
     */
    record LeaseInfo(long id, long grantedTtlSeconds, long remainingSeconds, List<Bytes> keys) {}
}
