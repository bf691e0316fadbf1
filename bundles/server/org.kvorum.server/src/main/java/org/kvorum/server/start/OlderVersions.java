// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.start;

import java.io.IOException;
import java.util.ArrayList;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.cluster.Membership;
import org.kvorum.api.member.StartException;
import org.kvorum.api.storage.Backend;
import org.kvorum.bytes.wire.WireFormatException;
import org.kvorum.command.ClusterMemberAttrSet;
import org.kvorum.command.ClusterVersionSet;
import org.kvorum.command.Command;
import org.kvorum.command.Envelope;
import org.kvorum.command.LegacyRequest;
import org.kvorum.raft.Entry;
import org.kvorum.raft.EntryType;
import org.kvorum.server.settings.ReleaseVersion;
import org.kvorum.server.settings.ServerSettings;
import org.kvorum.server.state.V2Keys;

/**
 * The part of a restart that depends on the cluster version. Only a cluster below this server's version has its entries
 * read for it.
 */
final class OlderVersions {
    /**
     * The first version that keeps everything in the database. Older ones keep the members, and perhaps keys, in the
     * snapshot file and the log.
     */
    private static final ReleaseVersion ONE_STORE = new ReleaseVersion(3, 6);

    private final ServerSettings options;
    private final Membership membership;
    private final Backend backend;
    private ReleaseVersion highest = ReleaseVersion.LOWEST;

    OlderVersions(ServerSettings options, Membership membership, Backend backend) {
        this.options = options;
        this.membership = membership;
        this.backend = backend;
    }

    /**
     * Corrects the members in the backend if they belong to etcd 3.4 or 3.5.
     *
     * @throws StartException if there are keys of the v2 store, or if the store does not belong to the log
     */
    void recover(RecoveredLog log) throws IOException {
        long applied = backend.consistentIndex();
        boolean twoStores = version(membership.clusterVersion()).compareTo(ONE_STORE) < 0;
        if (!twoStores) {
            // etcd 3.4 does not update the term.
            log.requireEntry(applied, backend.consistentTerm());
        }
        if (version(membership.clusterVersion()).equals(ReleaseVersion.own())) {
            return;
        }
        var v2Keys = new V2Keys(options, membership);
        var memberEntries = new ArrayList<Entry>();
        for (var entry : log.content().entries()) {
            var command = command(entry);
            if (twoStores && command != null) {
                v2Keys.refuseIn(command);
            }
            if (entry.index() <= applied
                    && (entry.type() == EntryType.CONF_CHANGE
                            || command instanceof LegacyRequest
                            || command instanceof ClusterMemberAttrSet
                            || command instanceof ClusterVersionSet)) {
                memberEntries.add(entry);
                if (command instanceof ClusterVersionSet set && highest.compareTo(version(set.version())) < 0) {
                    highest = version(set.version());
                }
            }
        }
        if (twoStores) {
            var snapshot = log.readSnapshotFile();
            v2Keys.refuseIn(snapshot);
            if (0 < applied && (log.start().index() == 0 || !snapshot.isEmpty())) {
                membership.recoverLegacy(snapshot, memberEntries);
                backend.applied(applied, backend.consistentTerm());
            }
        }
    }

    /**
     * Returns the highest cluster version that an applied entry of the log has set, if it is above the current one;
     * otherwise empty.
     */
    String versionInLog() {
        return version(membership.clusterVersion()).compareTo(highest) < 0 ? highest.toString() : "";
    }

    private static ReleaseVersion version(String text) {
        return ReleaseVersion.parse(text).orElse(ReleaseVersion.LOWEST);
    }

    private @Nullable Command command(Entry entry) {
        if (entry.type() != EntryType.NORMAL
                || entry.data().isEmpty()
                || options.skippedEntries().contains(entry.index())) {
            return null;
        }
        try {
            return Envelope.decode(entry.data()).command();
        } catch (WireFormatException e) {
            // The applier reports it if it is ever committed.
            return null;
        }
    }
}
