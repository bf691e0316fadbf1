// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.history;

import com.google.protobuf.ByteString;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.kvorum.admin.AdminException;
import org.kvorum.api.backup.RecoveryTarget;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.KvorumException;
import org.kvorum.proto.etcdserverpb.RangeResponse;
import org.kvorum.proto.mvccpb.KeyValue;

/** The pairs of a range at one revision, sorted by key. Each iteration reads them in pages. Not thread-safe. */
final class KeysAt implements Iterable<KeyValue> {
    private static final int FIRST_PAGE_PAIRS = 16;
    private static final int PAGE_PAIRS_MAX = 2000;

    /** A range can be limited only by its number of pairs. That number follows their size. */
    private static final long PAGE_BYTES = 2 << 20;

    private static final int GROWTH_MAX = 4;
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private final HistoryReader past;
    private final long revision;
    private Source source;

    /**
     * Where the pages come from. A member restores one point in time at a time, so only one of two views may use the
     * backup.
     */
    enum Source {
        /** The member's history; a compaction is an error. */
        HISTORY,
        /** Its backup. */
        BACKUP,
        /** Its history, and its backup as soon as the revision is compacted. */
        EITHER
    }

    /** Creates the view; it reads nothing yet. */
    KeysAt(HistoryReader past, long revision, Source source) {
        this.past = past;
        this.revision = revision;
        this.source = source;
    }

    long revision() {
        return revision;
    }

    /** Returns whether the last page has come from the backup. */
    boolean isInBackup() {
        return source == Source.BACKUP;
    }

    /** Returns the limit for the page after one with so many pairs and bytes. */
    static long nextLimit(long pairs, long bytes) {
        long fitting = pairs * PAGE_BYTES / Math.max(1, bytes);
        return Math.max(1, Math.min(fitting, Math.min(GROWTH_MAX * pairs, PAGE_PAIRS_MAX)));
    }

    @Override
    public Iterator<KeyValue> iterator() {
        return new Iterator<>() {
            private RangeResponse page = read(past.firstKey(), FIRST_PAGE_PAIRS);
            private int next;

            @Override
            public boolean hasNext() {
                if (next == page.getKvsCount() && page.getMore()) {
                    var from = page.getKvs(next - 1).getKey().concat(ZERO);
                    page = read(from, nextLimit(next, page.getSerializedSize()));
                    next = 0;
                }
                return next < page.getKvsCount();
            }

            @Override
            public KeyValue next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                return page.getKvs(next++);
            }
        };
    }

    private RangeResponse read(ByteString from, long limit) {
        if (source != Source.BACKUP) {
            var page = past.inHistory(revision, from, limit);
            if (page.isPresent()) {
                return page.get();
            }
            if (source == Source.HISTORY) {
                throw new AdminException("revision " + revision + " was compacted during the operation");
            }
            source = Source.BACKUP;
            past.announceBackup("Revision " + revision + " is compacted.");
        }
        var obstacle = "this member has no backup (--backup-to)";
        try {
            var page = past.inBackup(new RecoveryTarget.Revision(revision), from, limit);
            if (page.isPresent()) {
                return page.get();
            }
        } catch (KvorumException refusal) {
            if (refusal.code() != ErrorCode.PERMISSION_DENIED) {
                throw refusal;
            }
            obstacle = "reading a backup needs the root role";
        }
        throw new AdminException("revision " + revision + " is compacted, and " + obstacle
                + "; the oldest revision available is " + past.compactRevision());
    }
}
