// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.kvorum.api.member.Corruption;
import org.kvorum.api.member.StartException;
import org.kvorum.api.wal.WalFactory;
import org.kvorum.server.runtime.MemberRuntime;
import org.kvorum.server.runtime.Watchdog;
import org.kvorum.server.state.EngineStores;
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

    /** The directories in use, by their user and path. The disk itself notices if a locked file is replaced. */
    private final Map<List<Object>, Object> identities = new HashMap<>();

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
        boolean missing = files.isStoreMissing();
        if (missing && storeWasMissing) {
            lost(Corruption.Part.STORE, stores.place());
        }
        storeWasMissing = missing;
        requireNotReplaced(wals, options.wal().walDirectory());
        // A second store is still being filled, and may be created again.
        var paths = stores.paths();
        if (paths.size() == 1 && !paths.contains(EngineStores.databaseOfEtcd(options.ownDirectory()))) {
            requireNotReplaced(stores, paths.get(0));
        }
        disk.syncDirectory(options.memberDirectory());
    }

    private void requireNotReplaced(Object user, Path directory) throws IOException {
        var found = runtime.environment().disk().identity(directory);
        if (!found.equals(identities.computeIfAbsent(List.of(user, directory), first -> found))) {
            runtime.fail(new IOException(directory + " was replaced while it was in use; restart the member"));
        }
    }

    private void lost(Corruption.Part part, Path path) {
        runtime.watchdog()
                .corrupt(
                        new StartException(part, path + " was deleted or moved", "restore it, or replace this member"));
    }
}
