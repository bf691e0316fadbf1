// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.offline;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.member.StartException;
import org.kvorum.api.offline.OfflineMaintenance.Finding;
import org.kvorum.api.offline.OfflineMaintenance.Verdict;
import org.kvorum.api.snapshot.SnapshotException;
import org.kvorum.api.storage.Backend;
import org.kvorum.api.storage.ScrubPass;
import org.kvorum.api.wal.WalException;
import org.kvorum.bytes.wire.WireFormatException;
import org.kvorum.server.start.MemberParts;
import org.kvorum.server.start.StoppedMember;
import org.kvorum.spi.storage.CorruptStoreException;
import org.kvorum.spi.storage.StorageException;

/** Verifies the files of a stopped member: all that its start reads, and all that its scrub reads. Used once. */
final class FileCheck {
    private static final String LOG = "log";
    private static final String SNAPSHOT = "snapshot";
    private static final String STORE = "store";
    private static final String CONSISTENCY = "consistency";
    private static final long STEP_BYTES = 4 << 20;

    private final MemberParts parts;
    private final StoppedMember member;
    private final List<Finding> findings = new ArrayList<>();

    FileCheck(MemberParts parts, StoppedMember member) {
        this.parts = parts;
        this.member = member;
    }

    List<Finding> run() throws IOException {
        boolean wholeLog = checkLog();
        if (wholeLog) {
            checkSnapshot();
        }
        if (wholeLog || member.files().engine().durable()) {
            checkStore(wholeLog);
        } else {
            add(STORE, Verdict.SKIPPED, "the WAL is required to determine from which snapshot the engine is loaded");
        }
        return findings;
    }

    private boolean checkLog() throws IOException {
        try {
            var log = member.log();
            finish(log.wal()
                    .scrub(old ->
                            add(LOG, Verdict.WARNING, "in a file that is not read at startup: " + old.getMessage())));
            add(
                    LOG,
                    Verdict.OK,
                    "committed up to index " + log.hardState().commit() + ", in term "
                            + log.hardState().term());
            return true;
        } catch (WalException | StartException e) {
            add(LOG, Verdict.CORRUPT, e.getMessage());
            return false;
        }
    }

    /** Only a member of a cluster up to version 3.5 needs this file; the consistency check reports that. */
    private void checkSnapshot() throws IOException {
        try {
            member.readSnapshot().ifPresent(found -> add(SNAPSHOT, Verdict.OK, "at log index " + found.index()));
        } catch (WalException e) {
            add(SNAPSHOT, Verdict.WARNING, e.getMessage());
        }
    }

    private void checkStore(boolean wholeLog) throws IOException {
        var files = member.files();
        try (var state =
                new LogReplay(parts, member.openStore(), files.stores().place().toString(), () -> {})) {
            state.backend().holdCommits();
            finish(
                    files.engine().durable()
                            ? state.backend().scrub()
                            : files.snapshot().scrub());
            add(
                    STORE,
                    Verdict.OK,
                    "engine " + files.engine().name() + ", " + state.store().keys() + " keys at revision "
                            + state.revision() + " and log index " + state.index());
            if (wholeLog) {
                checkConsistency(state.backend());
            }
        } catch (CorruptStoreException | SnapshotException | WireFormatException e) {
            add(STORE, Verdict.CORRUPT, e.getMessage());
        } catch (StorageException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private void checkConsistency(Backend backend) throws IOException {
        try {
            member.requireContinued(backend);
            add(CONSISTENCY, Verdict.OK, "the WAL and the database are consistent");
        } catch (WalException | StartException e) {
            add(CONSISTENCY, Verdict.CORRUPT, e.getMessage());
        }
    }

    private static void finish(ScrubPass pass) throws IOException {
        while (!pass.isDone()) {
            pass.step(STEP_BYTES);
        }
    }

    private void add(String part, Verdict verdict, @Nullable String text) {
        findings.add(new Finding(part, verdict, String.valueOf(text)));
    }
}
