// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.log;

import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.ClientCall;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.bytes.Bytes;

/** A proposal. Its methods are called on the raft loop. */
public interface Proposal {
    /** Returns the entry's data. */
    Bytes data();

    /** Returns whether anyone still waits for its response; called each time before it is passed to Raft. */
    boolean isWanted();

    /**
     * Called when it was sent to the leader of the term, which may lose it.
     *
     * @param bound whether no other leader can append it
     */
    void proposed(long term, boolean bound);

    /** Called when it will not be proposed. */
    void dropped(ErrorCode error);

    /**
     * A proposal with a pending response on this member.
     *
     * @param call the RPC whose cancellation withdraws it
     * @param repeatable whether to propose it again after an election has lost it
     */
    record Tracked(
            Bytes data,
            long requestId,
            Proposals<?> proposals,
            @Nullable ClientCall call,
            boolean repeatable) implements Proposal {
        @Override
        public boolean isWanted() {
            return (call == null || !call.isCanceled()) && proposals.isWaiting(requestId);
        }

        @Override
        public void proposed(long term, boolean bound) {
            proposals.proposed(this, term, bound);
        }

        @Override
        public void dropped(ErrorCode error) {
            proposals.fail(requestId, error);
        }
    }

    /** A proposal of the member itself, without a pending response. If it is lost, the member makes it again. */
    record Untracked(Bytes data) implements Proposal {
        @Override
        public boolean isWanted() {
            return true;
        }

        @Override
        public void proposed(long term, boolean bound) {}

        @Override
        public void dropped(ErrorCode error) {}
    }
}
