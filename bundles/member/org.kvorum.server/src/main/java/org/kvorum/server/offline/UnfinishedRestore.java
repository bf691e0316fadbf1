// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.offline;

import java.io.IOException;
import java.nio.file.Path;
import org.kvorum.server.settings.ServerSettings;
import org.kvorum.server.start.Parts;
import org.kvorum.server.state.EngineStores;

/** The files of a restore that a crash has interrupted. No member has ever run on them. All methods block. */
public record UnfinishedRestore(Parts parts, ServerSettings options) {
    /** Returns the folder in which a restore writes the log. It is the sign of an unfinished restore. */
    Path folder() {
        return options.wal().walDirectory().resolve("restore.tmp");
    }

    public boolean exists() throws IOException {
        return parts.environment().disk().exists(folder());
    }

    /** Deletes the files, the sign last. If the log has its name already, the restore is whole, and stays. */
    public void discard() throws IOException {
        var disk = parts.environment().disk();
        if (!parts.wals().exists(disk, options.wal())) {
            EngineStores.deleteWhole(disk, options.snapDirectory());
            disk.syncDirectory(options.memberDirectory());
        }
        EngineStores.deleteWhole(disk, folder());
        disk.syncDirectory(options.wal().walDirectory());
    }
}
