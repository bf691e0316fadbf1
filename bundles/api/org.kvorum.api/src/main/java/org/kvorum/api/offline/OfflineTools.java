// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.offline;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongUnaryOperator;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.settings.MemberSettings;
import org.osgi.annotation.versioning.ProviderType;

/** Opens and creates the files of members that do not run. Thread-safe; every call blocks. */
@ProviderType
public interface OfflineTools {
    /**
     * The name of the database in a data directory while it is being restored. A member without a WAL refuses to start
     * beside this file, so that an interrupted restore does not become an empty cluster.
     */
    String RESTORING = "restoring.db";

    /** The file in {@link MemberSettings#ownDirectory()} that names the timeline from which a member descends. */
    String TIMELINE_FILE = "timeline";

    /**
     * Opens a database file in etcd's format, without the digest of a snapshot, as a state machine. The file is changed
     * in place. Creates no thread that outlives the result, and no other file that remains.
     *
     * @throws IOException if the file cannot be read, is corrupt, or its index does not fit in the free heap
     */
    OfflineState open(Path database) throws IOException;

    /**
     * Creates the data directory of a member of a new cluster, as {@code etcdutl snapshot restore} does. After a crash,
     * the directory has no log, or is complete.
     *
     * @param database a database file without a digest, on the file system of the data directory. It is moved there
     * @param member its name, directories, peer URLs, initial cluster and token
     * @param bump returns how much to add to the revision of the database; if not 0, all history before is marked as
     *     compacted. It may throw, to refuse the restore
     * @param bumpInClusterId whether the cluster ID depends on that amount, unlike etcdutl's. Members that were
     *     restored with different amounts then reject each other
     * @throws IOException if the member has data already, or a file cannot be written
     */
    RestoredCluster restore(Path database, MemberSettings member, LongUnaryOperator bump, boolean bumpInClusterId)
            throws IOException;

    /**
     * Like {@link #restore}, but with a cluster ID that differs from the one that etcd computes, so that members of the
     * old cluster are rejected even if the flags are the same. Drops the alarms, whose members no longer exist.
     *
     * @param salt the same for all members of the new cluster
     * @param timeline the content of {@link #TIMELINE_FILE}
     * @return the alarms that were dropped, as in {@code NOSPACE of member 8e9e05c52164694d}
     */
    List<String> restoreAsNewHistory(
            Path database, MemberSettings member, long bumpRevision, long salt, String timeline) throws IOException;

    /**
     * The cluster that a restored member belongs to.
     *
     * @param revision that of the database before the bump
     */
    record RestoredCluster(long clusterId, List<MemberInfo> members, long revision, long bump) {
        public RestoredCluster {
            members = List.copyOf(members);
        }
    }
}
