// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.offline;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.cluster.InitialCluster;
import org.kvorum.api.env.Disk;
import org.kvorum.api.env.MemoryBudget.Share;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.offline.OfflineState;
import org.kvorum.api.offline.OfflineTools;
import org.kvorum.api.storage.Hints;
import org.kvorum.server.start.MemberParts;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.kvorum.spi.storage.Store;

/**
 * The tools for files of members that do not run, made of the parts of a running one.
 *
 * @param initialMembers for {@code --restore-if-empty}: the cluster that a lone restored member waits for; otherwise
 *     {@code null}
 */
public record Offline(MemberParts parts, @Nullable InitialCluster initialMembers) implements OfflineTools {
    /** Creates the tools that restore each member of a cluster on its own. */
    public Offline(MemberParts parts) {
        this(parts, null);
    }

    @Override
    public OfflineState open(Path database) throws IOException {
        var disk = parts.environment().disk();
        var store = openStore(parts, database, Hints.NONE);
        try {
            return new LogReplay(parts, store, database.toString(), () -> sync(disk, database));
        } catch (RuntimeException e) {
            throw new IOException("cannot open the database " + database + ": " + e.getMessage(), e);
        }
    }

    @Override
    public RestoredCluster restore(
            Path database, MemberSettings member, LongUnaryOperator bump, boolean bumpInClusterId) throws IOException {
        var restored = new NewMember(parts, member);
        var cluster = restored.cluster();
        return restored.restore(
                        database,
                        bump,
                        amount -> bumpInClusterId ? cluster.newClusterId(amount) : cluster.clusterId(),
                        null)
                .cluster();
    }

    @Override
    public List<String> restoreAsNewHistory(
            Path database, MemberSettings member, long bumpRevision, long salt, String timeline) throws IOException {
        var restored = new NewMember(parts, member);
        // A lone member that is emptied again restores the same state, but must not meet its earlier learners.
        long clusterId = initialMembers == null
                ? restored.cluster().newClusterId(salt)
                : initialMembers.newClusterId(parts.environment().random().nextLong());
        var others = initialMembers == null
                ? List.<MemberInfo>of()
                : initialMembers.members().stream()
                        .filter(initialMember -> !initialMember.name().equals(member.get(Setting.NAME)))
                        .toList();
        return restored.restore(database, _ -> bumpRevision, _ -> clusterId, new NewMember.NewHistory(timeline, others))
                .droppedAlarms();
    }

    /** Opens a database with a small cache, which fits beside those of a running member. */
    static Store openStore(MemberParts parts, Path database, Hints hints) throws IOException {
        var environment = parts.environment();
        return parts.databases()
                .open(environment.disk(), database, environment.memory().part(Share.RECORD_CACHE), hints);
    }

    static void sync(Disk disk, Path path) throws IOException {
        try (var file = disk.openForWriting(path)) {
            file.sync();
        }
    }
}
