// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import java.util.concurrent.CompletableFuture;
import org.osgi.annotation.versioning.ProviderType;

/**
 * A member from its start until it is closed. Thread-safe, but must not be called on the member's own loops (deadlock).
 */
@ProviderType
public interface StartedMember extends AutoCloseable {
    /**
     * Completes when the member has {@linkplain KvorumMember#joined joined} its cluster, or has tried that for five
     * seconds. Fails with an explanation if it cannot start, and with a
     * {@link java.util.concurrent.CancellationException} if it was closed first. Completes on one of the member's
     * loops.
     */
    CompletableFuture<KvorumMember> ready();

    /**
     * Transfers leadership if this member is the leader, and declines it from now on. Blocks until that is done or has
     * failed. Call it while clients are still served.
     */
    void stepDown();

    /**
     * Closes this member, and starts it again with its repair. For the owner of a member that has failed with a
     * {@link RestartException}. Blocks like {@link MemberFactory#start}.
     */
    StartedMember restart();

    /** Transfers leadership if this member is the leader, stops, and closes all files. Blocks until that is done. */
    @Override
    void close();

    /**
     * Stops as if the process had crashed: does not transfer leadership or notify the peers. Returns when all files are
     * closed, so that the member can be started again.
     */
    void abort();
}
