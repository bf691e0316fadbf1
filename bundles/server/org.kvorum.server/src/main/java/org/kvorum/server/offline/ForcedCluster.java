// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.offline;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.kvorum.api.env.Disk;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.StartException;
import org.kvorum.api.offline.RevisionBump;
import org.kvorum.api.storage.Backend;
import org.kvorum.api.storage.Hints;
import org.kvorum.bytes.Bytes;
import org.kvorum.raft.Entry;
import org.kvorum.raft.HardState;
import org.kvorum.raft.Snapshot;
import org.kvorum.server.settings.ServerSettings;
import org.kvorum.server.start.Bootstrap;
import org.kvorum.server.start.FindingFile;
import org.kvorum.server.start.ForcedFile;
import org.kvorum.server.start.MemberParts;
import org.kvorum.server.start.StoppedMember;
import org.kvorum.server.state.ReceivedDatabases;
import org.kvorum.settings.Setting;
import org.kvorum.spi.storage.StorageException;
import org.kvorum.support.Fork;
import org.kvorum.text.FileFailure;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a member the only one of its cluster ({@code --force-new-cluster}), after the others are lost. It applies the
 * whole log to a copy of the database, also the entries after the commit index, which etcd discards. Then it removes
 * the other members, and raises the revision above those of the writes that it lacks.
 *
 * <p>The member gets the copy like a leader's snapshot, one index after its log. So no entry is overwritten, and
 * neither a member that joins later nor a rebuild from the WAL can replay the log without the bump. All methods block.
 */
public final class ForcedCluster {
    private static final Logger LOG = LoggerFactory.getLogger(ForcedCluster.class);

    private final MemberParts parts;
    private final ServerSettings options;
    private final Disk disk;
    private final Path copy;
    private final MemberInfo own;

    public ForcedCluster(MemberParts parts, ServerSettings options, long memberId) {
        this.parts = parts;
        this.options = options;
        this.disk = parts.environment().disk();
        this.copy = options.ownDirectory().resolve("forcing.db");
        this.own = new MemberInfo(
                memberId, options.name(), options.get(Setting.INITIAL_ADVERTISE_PEER_URLS), List.of(), false);
    }

    /** Copies the state of a member that is open, but does not run. */
    public void copy(Backend backend) {
        step(() -> {
            disk.delete(copy);
            Maintenance.export(parts, backend, copy);
        });
    }

    /** Makes the copy the state of the member, which is closed by now. */
    public void install() {
        step(() -> {
            try (var member = new StoppedMember(parts, options.config())) {
                var last = applyLog(member);
                var saved = member.log().hardState();
                // A crash can leave entries without the hard state of their term.
                long term = Math.max(saved.term(), last.term());
                var snapshot = rewrite(last.index(), term, last.index() - 1 - saved.commit());
                Offline.sync(disk, copy);
                var files = new ForcedFile(disk, options);
                files.begin();
                last.write(disk, options.ownDirectory());
                disk.rename(copy, options.snapDirectory().resolve(ReceivedDatabases.name(snapshot.index())));
                disk.syncDirectory(options.snapDirectory());
                var wal = member.log().wal();
                wal.saveSnapshot(snapshot);
                wal.append(List.of(), new HardState(term, term == saved.term() ? saved.vote() : 0, snapshot.index()));
                wal.sync();
                new FindingFile(disk, options).delete();
                files.finish();
            }
        });
    }

    private interface Step {
        void run() throws IOException;
    }

    private void step(Step step) {
        try {
            step.run();
        } catch (IOException | StorageException e) {
            var text = "cannot use --force-new-cluster, which makes a copy of the database in " + copy + ": "
                    + (e instanceof IOException failure ? FileFailure.text(failure) : e.getMessage());
            try {
                if (new ForcedFile(disk, options).isUnfinished()) {
                    text += "; the next start completes it, even without the flag";
                }
                disk.delete(copy);
            } catch (IOException later) {
                e.addSuppressed(later);
            }
            throw new StartException(text, e);
        }
    }

    private Fork applyLog(StoppedMember member) throws IOException {
        // The new cluster needs this member. The start was refused if its removal is committed.
        Maintenance.applyWholeLog(
                parts,
                member,
                copy,
                // The limit of a start, which is above the one for clients.
                options.store(parts.environment().memory(), Hints.NONE).indexBytesMax(),
                entry -> Bootstrap.removes(entry, own.id())
                        ? Entry.normal(entry.term(), entry.index(), Bytes.EMPTY)
                        : options.skippedEntries().asApplied(entry));
        var entries = member.log().entries();
        return new Fork(
                member.start().index() + entries.size() + 1,
                entries.isEmpty() ? member.start().term() : entries.getLast().term());
    }

    private Snapshot rewrite(long index, long term, long uncommitted) throws IOException {
        try (var backend = LogReplay.openBackend(parts, Offline.openStore(parts, copy, Hints.NONE), new InlineLoop())) {
            var memberships = parts.memberships();
            var membership = memberships.open(backend, Integer.MAX_VALUE);
            for (var member : membership.members()) {
                if (member.id() != own.id()) {
                    membership.apply(memberships.forcedRemoval(member.id()));
                } else if (member.learner()) {
                    membership.apply(memberships.promotion(0, own.id()));
                }
            }
            if (membership.members().isEmpty()) {
                membership.apply(memberships.bootstrapChange(own));
            }
            long revision = parts.stores().revision(backend);
            long bump =
                    RevisionBump.byClock(revision, parts.environment().clock().instant());
            parts.stores().bumpRevision(backend, bump);
            backend.applied(index, term);
            LOG.atWarn()
                    .addKeyValue("local-member-id", Long.toHexString(own.id()))
                    .addKeyValue("kept-uncommitted-entries", uncommitted)
                    .addKeyValue("latest-revision", revision)
                    .addKeyValue("new-latest-revision", revision + bump)
                    .log("forcing a new cluster with only this member");
            return new Snapshot(index, term, membership.confState(), membership.legacyStore());
        }
    }
}
