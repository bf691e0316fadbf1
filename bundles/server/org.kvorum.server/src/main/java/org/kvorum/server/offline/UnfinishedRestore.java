// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.offline;

import java.io.IOException;
import java.nio.file.Path;
import org.kvorum.api.member.StartException;
import org.kvorum.api.offline.OfflineTools;
import org.kvorum.server.settings.ServerSettings;
import org.kvorum.server.start.MemberParts;
import org.kvorum.server.start.Quarantine;
import org.kvorum.server.state.EngineRecord;
import org.kvorum.server.state.EngineStores;
import org.kvorum.settings.Setting;
import org.kvorum.text.FileFailure;

/** The files of a restore that runs, or was interrupted. No member has ever run on them. All methods block. */
public record UnfinishedRestore(MemberParts parts, ServerSettings options) {
    /** Returns the directory in which a restore writes the WAL. It exists before the database gets its final name. */
    Path directory() {
        return options.wal().walDirectory().resolve("restore.tmp");
    }

    private Path database() {
        return options.dataDirectory().resolve(OfflineTools.RESTORING);
    }

    /** Returns whether a restore has begun, and the WAL does not have its final name yet. */
    public boolean exists() throws IOException {
        var disk = parts.environment().disk();
        return (disk.exists(database()) || disk.exists(directory()))
                && !parts.wals().exists(disk, options.wal());
    }

    /**
     * Lets a member start only if its data directory has no unfinished restore. With {@code --restore-if-empty}, it
     * deletes those files.
     *
     * @throws StartException if they stay
     */
    public void requireNone() {
        try {
            if (!exists()) {
                return;
            }
            if (!options.get(Setting.RESTORE_IF_EMPTY)) {
                throw new StartException("data directory " + options.dataDirectory() + " has an unfinished restore;"
                        + " wait until kvorumutl has finished, or empty the directory and restore again");
            }
            new Quarantine(parts.environment(), options).locked(() -> {
                discard();
                return true;
            });
        } catch (IOException e) {
            throw new StartException(
                    "cannot open --data-dir " + options.dataDirectory() + ": " + FileFailure.text(e), e);
        }
    }

    /**
     * Deletes the files, and last those that mark the restore as unfinished. Does nothing unless it {@link #exists}.
     */
    public void discard() throws IOException {
        var disk = parts.environment().disk();
        if (!exists()) {
            return;
        }
        if (disk.exists(directory())) {
            disk.delete(options.ownDirectory().resolve(OfflineTools.TIMELINE_FILE));
            disk.delete(new EngineRecord(disk, options.ownDirectory()).restoredMark());
            disk.syncDirectory(options.ownDirectory());
            EngineStores.deleteRecursively(disk, options.snapDirectory());
            disk.syncDirectory(options.memberDirectory());

            EngineStores.deleteRecursively(disk, directory());
            disk.syncDirectory(options.wal().walDirectory());
        }
        disk.delete(database());
        disk.syncDirectory(options.dataDirectory());
    }
}
