// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.log;

import java.io.IOException;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.wal.CorruptWalException;
import org.kvorum.api.wal.Wal;
import org.kvorum.raft.Entry;
import org.kvorum.raft.RaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the evicted entries that Raft wants from the WAL, on another loop, one piece at a time. Raft loop. */
public final class LogReads {
    private static final Logger LOG = LoggerFactory.getLogger(LogReads.class);

    /** How often an entry is read, once a tick, before an I/O error counts as permanent. */
    static final int ATTEMPTS_MAX = 100;

    private final RaftLog log;
    private final Wal wal;
    private final Executor reader;
    private final Consumer<Throwable> failure;

    private long retained = Long.MAX_VALUE;
    private boolean reading;
    /** Whether the last read had no result, so that the next one waits for a tick. */
    private boolean paused;

    /** The number of failed reads, by index. */
    private final TreeMap<Long, Integer> failures = new TreeMap<>();

    /**
     * Creates an idle object.
     *
     * @param reader runs the reads, which block
     * @param failure called if an entry cannot be read, and no snapshot replaces it
     */
    public LogReads(RaftLog log, Wal wal, Executor reader, Consumer<Throwable> failure) {
        this.log = log;
        this.wal = wal;
        this.reader = reader;
        this.failure = failure;
    }

    void tick() {
        paused = false;
        failures.headMap(log.firstIndex()).clear();
    }

    /** Keeps the evicted entries in the WAL. Returns whether it has released any. */
    boolean retain() {
        long before = retained;
        retained = log.firstIndex() < log.firstInMemory() ? log.firstIndex() : Long.MAX_VALUE;
        if (retained != before) {
            wal.retain(retained);
        }
        return before < retained;
    }

    /**
     * Starts a read if one is wanted.
     *
     * @param use runs on the Raft loop while the log has the entries
     * @param replace begins a snapshot that includes an index, and returns whether that is possible
     */
    void poll(Executor raftLoop, Runnable use, LongPredicate replace) {
        long index = log.wanted();
        if (index == 0 || reading || paused) {
            return;
        }
        reading = true;
        reader.execute(() -> {
            try {
                var entries = wal.read(index);
                raftLoop.execute(() -> done(index, entries, null, use, replace));
            } catch (IOException e) {
                raftLoop.execute(() -> done(index, List.of(), e, use, replace));
            }
        });
    }

    private void done(
            long index, List<Entry> entries, @Nullable IOException error, Runnable use, LongPredicate replace) {
        reading = false;
        if (!entries.isEmpty()) {
            failures.remove(index);
        } else if (log.firstIndex() <= index) {
            missed(index, error, replace);
        }
        log.lend(index, entries, use);
    }

    private void missed(long index, @Nullable IOException error, LongPredicate replace) {
        paused = true;
        int attempts = error == null ? 0 : failures.merge(index, 1, Integer::sum);
        boolean permanent = error == null || error instanceof CorruptWalException || ATTEMPTS_MAX <= attempts;
        if (permanent && index <= log.snapshot().index()) {
            LOG.atWarn()
                    .addKeyValue("log-index", index)
                    .addKeyValue("error", error == null ? "the WAL file was purged" : error.getMessage())
                    .log("cannot read old entries for a slow follower; it will receive a snapshot instead");
            log.compact(log.snapshot().index());
        } else if (error instanceof CorruptWalException) {
            failure.accept(error);
        } else if (error != null && attempts % ATTEMPTS_MAX == 0 && !replace.test(index)) {
            failure.accept(new IOException(
                    "cannot read entry " + index + " from the WAL (" + error.getMessage()
                            + "); check the disk, then restart the member",
                    error));
        } else if (attempts == 1) {
            LOG.atWarn()
                    .addKeyValue("log-index", index)
                    .setCause(error)
                    .log("failed to read the WAL; retrying; check the disk");
        }
    }
}
