// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.settings;

import java.util.List;
import java.util.regex.Pattern;
import org.kvorum.api.member.StartException;
import org.kvorum.bytes.Bytes;
import org.kvorum.raft.Entry;
import org.kvorum.raft.EntryType;
import org.kvorum.settings.Setting;

/** Committed entries of the log that the operator has told the member not to apply. */
public record SkippedEntries(List<Interval> intervals) {
    public static final String FLAG = Setting.UNSAFE_SKIP_ENTRIES.flag();

    private static final Pattern INTERVAL = Pattern.compile("([0-9]{1,18})(?:-([0-9]{1,18}))?");

    /** Indexes from the first to the last, both included. */
    record Interval(long first, long last) {}

    /**
     * Parses the values of the flag.
     *
     * @throws StartException if one is neither an index nor a range
     */
    public static SkippedEntries parse(List<String> told) {
        return new SkippedEntries(told.stream().map(SkippedEntries::interval).toList());
    }

    private static Interval interval(String told) {
        var found = INTERVAL.matcher(told);
        if (!found.matches()) {
            throw new StartException("--" + FLAG + ": \"" + told
                    + "\" is neither the index of a log entry, such as 17, nor a range, such as 20-25");
        }
        long first = Long.parseLong(found.group(1));
        return new Interval(first, found.group(2) == null ? first : Long.parseLong(found.group(2)));
    }

    /**
     * Checks the flag on a new leader, because all entries after the first one of its term are new.
     *
     * @throws StartException if the flag contains this index or a later one
     */
    public void requireOlderThan(long index) {
        for (var interval : intervals) {
            if (index <= interval.last()) {
                throw new StartException(
                        "--" + FLAG + ": the log ended at index " + (index - 1)
                                + " when this member became the leader; do not list later entries, because new writes of clients would be skipped");
            }
        }
    }

    /** Returns the entry, but without its data if it is a command that is skipped. */
    public Entry asApplied(Entry entry) {
        return entry.type() == EntryType.NORMAL && contains(entry.index())
                ? new Entry(entry.term(), entry.index(), entry.type(), Bytes.EMPTY)
                : entry;
    }

    public boolean contains(long index) {
        for (var interval : intervals) {
            if (interval.first() <= index && index <= interval.last()) {
                return true;
            }
        }
        return false;
    }
}
