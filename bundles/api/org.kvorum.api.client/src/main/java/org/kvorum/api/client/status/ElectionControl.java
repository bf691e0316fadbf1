// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.client.status;

import java.time.Duration;
import org.osgi.annotation.versioning.ProviderType;

/** The part of this framework in one election of cluster singletons. */
@ProviderType
public interface ElectionControl {
    /** The state of an election in the cluster. Without candidates, the leader is empty and its fencing token is 0. */
    record Standing(String leader, long token, long candidates) {}

    /** Returns the name of the election. */
    String name();

    /** Returns the state of this framework and its problems, for an operator. Never blocks. */
    String role();

    /**
     * Reads the state from a quorum.
     *
     * @throws IllegalStateException with a message for the operator, if that fails or takes too long
     */
    Standing standing(Duration timeout);

    /**
     * Resigns, and returns the name of the next leader.
     *
     * @throws IllegalStateException with a message for the operator, if that is refused or takes too long
     */
    String transfer(Duration timeout);
}
