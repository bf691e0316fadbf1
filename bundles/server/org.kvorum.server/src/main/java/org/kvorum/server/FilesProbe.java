// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import org.kvorum.api.member.Corruption;
import org.kvorum.api.member.StartException;
import org.kvorum.api.wal.WalFactory;
import org.kvorum.server.runtime.MemberRuntime;
import org.kvorum.server.runtime.Watchdog;
import org.kvorum.server.state.StateFiles;
import org.kvorum.text.FileFailure;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Probes the disk of the database, and checks that the log and the store are still there. A deleted file that is open
 * continues working, but nothing in it is durable. One thread.
 */
final class FilesProbe implements Watchdog.Probe {
    private static final Logger LOG = LoggerFactory.getLogger(FilesProbe.class);

    private final MemberRuntime runtime;
    private final WalFactory wals;
    private final StateFiles files;

    /** A store may be missing briefly, while the engine is switched. */
    private boolean storeWasMissing;

    private boolean denied;

    FilesProbe(MemberRuntime runtime, WalFactory wals, StateFiles files) {
        this.runtime = runtime;
        this.wals = wals;
        this.files = files;
    }

    @Override
    public void run() throws IOException {
        try {
            check();
            denied = false;
        } catch (AccessDeniedException e) {
            // This says nothing about the files or the disk, and the open files still work.
            if (!denied) {
                LOG.atWarn()
                        .addKeyValue("error", FileFailure.text(e))
                        .log("cannot check the files of this member; correct the permissions of the data directory");
            }
            denied = true;
        }
    }

    private void check() throws IOException {
        var disk = runtime.environment().disk();
        var options = runtime.options();
        if (!wals.exists(disk, options.wal())) {
            lost(Corruption.Part.LOG, options.wal().walDirectory());
            return;
        }
        var stores = files.stores();
        boolean missing = files.engine().durable() && stores.paths().isEmpty();
        if (missing && storeWasMissing) {
            lost(Corruption.Part.STORE, stores.place());
        }
        storeWasMissing = missing;
        disk.syncDirectory(options.memberDirectory());
    }

    private void lost(Corruption.Part part, Path path) {
        runtime.watchdog()
                .corrupt(
                        new StartException(part, path + " was deleted or moved", "restore it, or replace this member"));
    }
}
