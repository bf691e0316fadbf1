// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft;

import java.util.ArrayList;
import java.util.List;

/**
 * The first log entries of every initial member of a cluster: one for each member, already committed. All initial
 * members must create them from the same list in the same order.
 *
 * @param entries one for each member
 * @param hardState the hard state for these entries
 */
public record BootstrapEntries(List<Entry> entries, HardState hardState) {
    /** The empty start of a member that joins an existing cluster. */
    public static final BootstrapEntries NONE = new BootstrapEntries(List.of(), HardState.EMPTY);

    private static final long TERM = 1;

    public BootstrapEntries {
        entries = List.copyOf(entries);
    }

    /** Returns the first entries of a cluster with these members. */
    public static BootstrapEntries of(List<ConfChange> members) {
        var entries = new ArrayList<Entry>();
        for (var member : members) {
            entries.add(new Entry(TERM, entries.size() + 1, EntryType.CONF_CHANGE, RaftCodec.encode(member)));
        }
        return new BootstrapEntries(entries, new HardState(TERM, 0, entries.size()));
    }
}
