// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.state;

import org.kvorum.command.ClusterVersionSet;
import org.kvorum.command.Command;
import org.kvorum.raft.Snapshot;

/**
 * Keeps the state on disk in step with the applied entries, and replaces it by a snapshot of the leader. Apply loop.
 */
public record Persistence(
        V2Keys v2Keys,
        SnapshotInstaller installer,
        Snapshots snapshots,
        EngineSwitch engineSwitch,
        StorageVersion storageVersion) {
    /** Handles the effects of a command that only an etcd on the same data directory would notice. */
    public void beforeApplying(Command command) {
        v2Keys.refuseIn(command);
        if (command instanceof ClusterVersionSet set) {
            storageVersion.setting(set.version());
        }
    }

    /** Called when all entries up to the index are visible; {@code bytes} is their size since the last call. */
    public void applied(long index, long term, long bytes) {
        snapshots.applied(index, term, bytes);
        storageVersion.applied();
    }

    /** Replaces the state with that of the snapshot, then runs the task on the apply loop. */
    public void install(Snapshot snapshot, Runnable accessChanged, Runnable installed) {
        v2Keys.refuseIn(snapshot.data());
        engineSwitch.installBegins();
        installer.install(snapshot, accessChanged, gone -> {
            engineSwitch.installed(gone);
            snapshots.installed(snapshot.index(), snapshot.term());
            installed.run();
        });
    }
}
