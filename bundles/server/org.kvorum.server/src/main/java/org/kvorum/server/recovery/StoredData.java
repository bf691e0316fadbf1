// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.recovery;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.kvorum.api.env.UnsupportedFormatException;
import org.kvorum.api.member.Corruption;
import org.kvorum.api.member.DataSummary;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RevisionTimes;
import org.kvorum.api.transport.LogDigest;
import org.kvorum.api.wal.WalException;
import org.kvorum.api.wal.WalSnapshot;
import org.kvorum.server.offline.Maintenance;
import org.kvorum.server.settings.ServerSettings;
import org.kvorum.server.start.MemberParts;
import org.kvorum.server.start.WalMetadata;
import org.kvorum.server.times.TimesFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What can be read from the data directory of a member that waits for its recovery. */
record StoredData(boolean hasWal, LogDigest log, DataSummary summary, List<MemberInfo> members) {
    static final StoredData NONE = new StoredData(false, LogDigest.NONE, DataSummary.NONE, List.of());

    private static final Logger LOG = LoggerFactory.getLogger(StoredData.class);

    /** The digest goes back over this many snapshots, as far as the entries that running members keep by default. */
    private static final int SNAPSHOTS_MAX = 16;

    private static final int ENTRIES_WANTED = 5000;

    /**
     * Reads the directory. Blocks.
     *
     * @param log the result of {@link #digest}, if the WAL is readable
     */
    static StoredData read(MemberParts parts, ServerSettings options, Corruption corruption, LogDigest log)
            throws IOException {
        var disk = parts.environment().disk();
        var store = new Maintenance.Stored(0, 0, 0, List.of());
        var times = RevisionTimes.NONE;
        if (corruption.intact() && corruption.part() != Corruption.Part.STORE) {
            try {
                store = new Maintenance(parts).stored(options.config());
            } catch (IOException e) {
                LOG.atWarn().addKeyValue("error", e.getMessage()).log("cannot read the database; its keys are unknown");
            }
            if (log.clusterId() != 0) {
                times = new TimesFile(disk, options.ownDirectory(), log.clusterId(), false).read();
            }
        }
        var summary = new DataSummary(
                log.clusterId(),
                log.memberId(),
                log.lastIndex(),
                store.index(),
                store.keys(),
                times.upTo(store.revision()));
        return new StoredData(parts.wals().exists(disk, options.wal()), log, summary, store.members());
    }

    /** Reads the end of the WAL. Blocks. */
    static LogDigest digest(MemberParts parts, ServerSettings options) throws IOException {
        var newest = digest(parts, options, Long.MAX_VALUE);
        var longest = newest;
        for (int i = 0; i < SNAPSHOTS_MAX && longest.mayGrow(); i++) {
            try {
                var longer = digest(parts, options, longest.log().firstIndex() - 1);
                // A snapshot from a leader has replaced the entries before it.
                if (longer.log().lastIndex() != newest.log().lastIndex()
                        || longer.log().firstDifference(longest.log()) != Long.MAX_VALUE) {
                    break;
                }
                longest = longer;
            } catch (WalException | UnsupportedFormatException purgedOrUnused) {
                break;
            }
        }
        return longest.log();
    }

    private record Read(LogDigest log, boolean mayGrow) {}

    private static Read digest(MemberParts parts, ServerSettings options, long startMax) throws IOException {
        var disk = parts.environment().disk();
        var start = parts.wals().newestSnapshot(disk, options.wal(), startMax).orElse(WalSnapshot.START);
        var content = parts.wals().open(disk, options.wal(), start);
        content.wal().close();
        var identity = WalMetadata.decode(content.metadata());
        var entries = new ArrayList<>(List.of(LogDigest.fingerprint(start.term(), 0)));
        var all = content.entries();
        if (LogDigest.ENTRIES_MAX <= all.size()) {
            entries.clear();
        }
        long bytes = 0;
        try {
            for (var entry : all.subList(Math.max(0, all.size() - LogDigest.ENTRIES_MAX), all.size())) {
                entries.add(LogDigest.fingerprint(entry));
                bytes += entry.data().length();
            }
        } catch (UncheckedIOException e) {
            throw Objects.requireNonNull(e.getCause());
        }
        return new Read(
                LogDigest.of(
                        identity.clusterId(),
                        identity.memberId(),
                        content.hardState().commit(),
                        start.index() + all.size() + 1 - entries.size(),
                        entries),
                0 < start.index()
                        && entries.size() < ENTRIES_WANTED
                        && bytes < parts.environment().memory().heapBytes() / 32);
    }
}
