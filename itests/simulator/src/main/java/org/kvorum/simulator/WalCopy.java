// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.kvorum.api.wal.WalFactory;
import org.kvorum.api.wal.WalOptions;
import org.kvorum.api.wal.WalSnapshot;
import org.kvorum.bytes.Bytes;
import org.kvorum.env.sim.MemoryDisk;
import org.kvorum.raft.Entry;
import org.kvorum.server.start.WalMetadata;
import org.kvorum.wal.FileWalFactory;

/**
 * What the WAL of a volume holds, read without the member.
 *
 * @param start the last snapshot
 * @param hasMembers whether the file of that snapshot is intact too
 */
record WalCopy(WalMetadata identity, WalSnapshot start, List<Entry> entries, long commit, boolean hasMembers) {
    private static final WalOptions OPTIONS =
            new WalOptions(Path.of("/data/member/wal"), Path.of("/data/member/snap"), 128 << 10, 0, 0, false);

    /** Returns the WAL outside the quarantine; empty if it is missing or corrupt. */
    static Optional<WalCopy> of(Map<Path, Bytes> files) {
        var disk = new MemoryDisk();
        files.forEach((path, content) -> {
            if (path.startsWith(OPTIONS.walDirectory()) || path.toString().endsWith(".snap")) {
                disk.setContent(path, content.toByteArray());
            }
        });
        var wals = new FileWalFactory();
        try {
            if (!wals.exists(disk, OPTIONS)) {
                return Optional.empty();
            }
            var start = wals.newestSnapshot(disk, OPTIONS, Long.MAX_VALUE).orElse(WalSnapshot.START);
            var content = wals.open(disk, OPTIONS, start);
            content.wal().close();
            long commit = content.hardState().commit();
            return start.index() + content.entries().size() < commit
                    ? Optional.empty()
                    : Optional.of(new WalCopy(
                            WalMetadata.decode(content.metadata()),
                            start,
                            List.copyOf(content.entries()),
                            commit,
                            hasMembers(wals, disk, start)));
        } catch (IOException corrupt) {
            return Optional.empty();
        }
    }

    private static boolean hasMembers(WalFactory wals, MemoryDisk disk, WalSnapshot start) {
        try {
            return start.index() == 0 || wals.readSnapshot(disk, OPTIONS, start).isPresent();
        } catch (IOException corrupt) {
            return false;
        }
    }

    /** Returns whether the two WALs have different entries with the same index and term, committed or not. */
    boolean breaksLogMatching(WalCopy other) {
        return entries.stream()
                .anyMatch(own -> other.entries.stream()
                        .anyMatch(entry ->
                                entry.index() == own.index() && entry.term() == own.term() && !entry.equals(own)));
    }

    /** Returns whether this WAL has all that is committed in another one. */
    boolean covers(WalCopy other) {
        return identity.clusterId() == other.identity.clusterId()
                && other.commit <= start.index() + entries.size()
                && (start.index() < other.start.index() || other.start.term() <= start.term())
                && other.entries.stream()
                        .filter(entry -> entry.index() <= other.commit)
                        // Of the entries in the snapshot, it is only known that none has a higher term.
                        .allMatch(entry -> entry.index() <= start.index()
                                ? entry.term() <= start.term()
                                : entry.equals(entries.get((int) (entry.index() - start.index() - 1))));
    }
}
