// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The state of one member's Raft node.
 *
 * @param id the member
 * @param hardState term, vote and commit index; possibly not on disk yet
 * @param softState leader and role
 * @param applied the highest applied index
 * @param firstIndex the first index of the log
 * @param lastIndex the last index of the log; possibly not on disk yet
 * @param lastTerm the term at that index
 * @param transferee the target of a running leadership transfer, 0 for none
 * @param confState the membership
 * @param peers the leader's view of each member, including itself, by id; empty if this member does not lead
 */
public record RaftStatus(
        long id,
        HardState hardState,
        SoftState softState,
        long applied,
        long firstIndex,
        long lastIndex,
        long lastTerm,
        long transferee,
        ConfState confState,
        SortedMap<Long, PeerStatus> peers) {
    public RaftStatus {
        peers = Collections.unmodifiableSortedMap(new TreeMap<>(peers));
    }
}
