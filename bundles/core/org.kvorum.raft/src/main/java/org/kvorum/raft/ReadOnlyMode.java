// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

/** How a leader confirms that it still leads before it responds to a linearizable read. */
public enum ReadOnlyMode {
    /** It sends a heartbeat to a quorum; safe with any clocks. */
    SAFE,
    /**
     * It relies on responses from a quorum within the last election timeout. Clocks that run at different speeds can
     * cause stale reads (thesis, section 6.4.1). Needs {@code checkQuorum}.
     */
    LEASE_BASED
}
