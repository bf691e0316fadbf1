// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.log;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.wal.CorruptWalException;
import org.kvorum.api.wal.Wal;
import org.kvorum.raft.Entry;
import org.kvorum.raft.MemoryLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the evicted entries that Raft wants from the WAL, on another loop, one piece at a time. Raft loop. */
public final class LogReads {
    private static final Logger LOG = LoggerFactory.getLogger(LogReads.class);

    private final MemoryLog log;
    private final Wal wal;
    private final Executor reader;
    private final Consumer<Throwable> failure;

    private long retained = Long.MAX_VALUE;
    private boolean reading;
    /** Whether the last read had no result, so that the next one waits for a tick. */
    private boolean paused;

    private boolean warned;

    /**
     * Creates an idle object.
     *
     * @param reader runs the reads, which block
     * @param failure called if an entry is corrupt that no snapshot replaces
     */
    public LogReads(MemoryLog log, Wal wal, Executor reader, Consumer<Throwable> failure) {
        this.log = log;
        this.wal = wal;
        this.reader = reader;
        this.failure = failure;
    }

    void tick() {
        paused = false;
    }

    /**
     * Keeps the evicted entries in the WAL, and starts a read if one is wanted.
     *
     * @param use runs on the Raft loop while the log has the entries
     */
    void poll(Executor raftLoop, Runnable use) {
        long first = log.firstIndex() < log.firstInMemory() ? log.firstIndex() : Long.MAX_VALUE;
        if (first != retained) {
            retained = first;
            wal.retain(first);
        }
        long index = log.wanted();
        if (index == 0 || reading || paused) {
            return;
        }
        reading = true;
        reader.execute(() -> {
            try {
                var entries = wal.read(index);
                raftLoop.execute(() -> done(index, entries, null, use));
            } catch (IOException e) {
                raftLoop.execute(() -> done(index, List.of(), e, use));
            }
        });
    }

    private void done(long index, List<Entry> entries, @Nullable IOException error, Runnable use) {
        reading = false;
        if (!entries.isEmpty()) {
            warned = false;
        } else if (log.firstIndex() <= index) {
            missed(index, error);
        }
        log.lend(index, entries, use);
    }

    private void missed(long index, @Nullable IOException error) {
        paused = true;
        if (index <= log.snapshot().index()) {
            LOG.atWarn()
                    .addKeyValue("log-index", index)
                    .addKeyValue("error", error == null ? "the WAL file was purged" : error.getMessage())
                    .log("cannot read old entries for a slow follower; it will receive a snapshot instead");
            log.compact(log.snapshot().index());
        } else if (error instanceof CorruptWalException) {
            failure.accept(error);
        } else if (error != null && !warned) {
            warned = true;
            LOG.atWarn()
                    .addKeyValue("log-index", index)
                    .setCause(error)
                    .log("failed to read the WAL; retrying; check the disk");
        }
    }
}
