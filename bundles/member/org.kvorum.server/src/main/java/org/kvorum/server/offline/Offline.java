// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.offline;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.kvorum.api.env.Disk;
import org.kvorum.api.env.MemoryBudget.Share;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.MemberSettings;
import org.kvorum.api.offline.OfflineState;
import org.kvorum.api.offline.OfflineTools;
import org.kvorum.api.storage.Store;
import org.kvorum.server.start.Parts;

/**
 * The tools for files of members that do not run, made of the parts of a running one.
 *
 * @param vacancies members that a restored cluster waits for; with {@code --auto-repair}, they join by themselves
 */
public record Offline(Parts parts, List<MemberInfo> vacancies) implements OfflineTools {
    /** Creates the tools that restore clusters without vacancies. */
    public Offline(Parts parts) {
        this(parts, List.of());
    }

    @Override
    public OfflineState open(Path database) throws IOException {
        var disk = parts.environment().disk();
        var store = openStore(parts, database);
        try {
            return new Replay(parts, store, database.toString(), () -> sync(disk, database));
        } catch (RuntimeException e) {
            throw new IOException("cannot open the database " + database + ": " + e.getMessage(), e);
        }
    }

    @Override
    public void restore(Path database, MemberSettings member, long bumpRevision) throws IOException {
        new NewMember(parts, member).restore(database, bumpRevision, vacancies);
    }

    /** Opens a database with a small cache, which fits beside those of a running member. */
    static Store openStore(Parts parts, Path database) throws IOException {
        var environment = parts.environment();
        return parts.databases()
                .open(environment.disk(), database, environment.memory().part(Share.RECORD_CACHE));
    }

    static void sync(Disk disk, Path path) throws IOException {
        try (var file = disk.openForWriting(path)) {
            file.sync();
        }
    }
}
