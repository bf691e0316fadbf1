// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import java.util.ArrayList;
import java.util.List;

/**
 * The first log entries of every founder of a cluster: one for each member, already committed. All founders must create
 * them from the same list in the same order.
 *
 * @param entries one for each member
 * @param hardState the hard state for these entries
 */
public record Founding(List<Entry> entries, HardState hardState) {
    /** The empty start of a member that joins an existing cluster. */
    public static final Founding NONE = new Founding(List.of(), HardState.EMPTY);

    private static final long TERM = 1;

    public Founding {
        entries = List.copyOf(entries);
    }

    /** Returns the first entries of a cluster with these members. */
    public static Founding of(List<ConfChange> members) {
        var entries = new ArrayList<Entry>();
        for (var member : members) {
            entries.add(new Entry(TERM, entries.size() + 1, EntryType.CONF_CHANGE, RaftCodec.encode(member)));
        }
        return new Founding(entries, new HardState(TERM, 0, entries.size()));
    }
}
