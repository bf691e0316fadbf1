// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.state;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.cluster.Membership;
import org.kvorum.api.env.Disk;
import org.kvorum.api.env.UnsupportedFormatException;
import org.kvorum.api.snapshot.SnapshotException;
import org.kvorum.api.snapshot.SnapshotFormat;
import org.kvorum.bytes.Bytes;
import org.kvorum.server.cluster.ClusterVersions;
import org.kvorum.server.settings.ReleaseVersion;
import org.kvorum.spi.storage.Bucket;
import org.kvorum.spi.storage.Store;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The oldest version of etcd that can start on the data directory. An etcd reads the entries after the last snapshot
 * again, and stops at one that sets a cluster version above its own. So when the cluster version falls, this takes a
 * snapshot, and the storage version follows when that is on disk.
 */
public final class StorageVersion {
    private static final Logger LOG = LoggerFactory.getLogger(StorageVersion.class);

    private static final Bytes KEY = Bytes.utf8("storageVersion");

    private final Membership membership;
    private final Supplier<CompletableFuture<Void>> snapshot;

    /** The version before a fall, until the snapshot is on disk; otherwise empty. */
    private volatile String fallenFrom;

    private boolean snapshotDue;

    /**
     * @param versionInLog the version before a fall whose snapshot was not taken before the member stopped; otherwise
     *     empty
     * @param snapshot takes a snapshot, and completes on the apply loop
     */
    public StorageVersion(Membership membership, String versionInLog, Supplier<CompletableFuture<Void>> snapshot) {
        this.membership = membership;
        this.snapshot = snapshot;
        this.fallenFrom = versionInLog;
        this.snapshotDue = !versionInLog.isEmpty();
    }

    /** Returns the store if this server supports its version; otherwise closes it. Reads no other record. Blocks. */
    public static Store requireSupported(Store store, Path place) throws UnsupportedFormatException {
        try (var view = store.view()) {
            requireSupported(view.get(Bucket.META, KEY), place);
        } catch (UnsupportedFormatException | RuntimeException e) {
            store.close();
            throw e;
        }
        return store;
    }

    /** Rejects a database file of a newer version, but not one that is missing or corrupt. Reads all of it. */
    public static void requireSupported(SnapshotFormat format, Disk disk, Path database) throws IOException {
        try {
            requireSupported(format.check(disk, database).meta().get(KEY), database);
        } catch (NoSuchFileException | SnapshotException e) {
            // It has no version.
        }
    }

    private static void requireSupported(@Nullable Bytes recorded, Path place) throws UnsupportedFormatException {
        var own = ReleaseVersion.own();
        if (recorded != null
                && ReleaseVersion.parse(recorded.toStringUtf8())
                        .filter(version -> version.compareTo(own) <= 0)
                        .isEmpty()) {
            throw new UnsupportedFormatException(
                    place,
                    "storage version \"" + recorded.toStringUtf8() + "\" is not supported (only up to " + own.brief()
                            + ")");
        }
    }

    /** Returns the version, or an empty string while the cluster has none; any thread. */
    public String current() {
        // Read this first: it falls after fallenFrom is set.
        var cluster = membership.clusterVersion();
        var before = fallenFrom;
        return ClusterVersions.storageVersion(before.isEmpty() ? cluster : before);
    }

    /** Called before an entry sets the cluster version. Apply loop. */
    void setting(String version) {
        var before = ReleaseVersion.parse(membership.clusterVersion()).orElse(ReleaseVersion.LOWEST);
        if (ReleaseVersion.parse(version)
                .filter(next -> next.compareTo(before) < 0)
                .isPresent()) {
            LOG.atInfo()
                    .addKeyValue("prev-cluster-version", before.toString())
                    .addKeyValue("new-cluster-version", version)
                    .log("Cluster version downgrade detected, forcing snapshot");
            fallenFrom = before.toString();
            snapshotDue = true;
        }
    }

    /** Called when the applied entries are visible. Apply loop. */
    void applied() {
        if (snapshotDue) {
            snapshotDue = false;
            var from = fallenFrom;
            var _ = snapshot.get().whenComplete((done, failure) -> {
                if (failure != null) {
                    snapshotDue = true;
                } else if (fallenFrom.equals(from)) {
                    fallenFrom = "";
                }
            });
        }
    }
}
