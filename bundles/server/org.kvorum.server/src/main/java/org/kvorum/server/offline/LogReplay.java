// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.offline;

import java.io.Closeable;
import java.io.IOException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.MemoryBudget.Share;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.offline.OfflineState;
import org.kvorum.api.storage.Backend;
import org.kvorum.api.storage.BackendOptions;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.raft.Entry;
import org.kvorum.server.settings.HeapUse;
import org.kvorum.server.start.MemberParts;
import org.kvorum.spi.storage.StorageException;
import org.kvorum.spi.storage.Store;
import org.slf4j.MDC;

/**
 * Applies log entries to a store, in batches, within a limit for the heap.
 *
 * <p>A compaction reads the whole store, and a log may have hundreds. So they wait until the log has added a part of
 * the store's size, and only the last one runs.
 */
final class LogReplay implements OfflineState {
    private static final int BATCH_ENTRIES = 4096;
    private static final long BATCH_BYTES_MAX = 4L << 20;

    /** Compactions wait until the entries have this part of the store's size. */
    private static final int GROWTH_DIVISOR = 4;

    /** Reading the index again takes about as long as this number of compactions. */
    private static final int COMPACTIONS_PER_REOPENING = 2;

    /** Marks the log lines of a replay, so that they are not mistaken for changes of a running member. */
    private static final String LOG_FIELD = "replay-of";

    private static final int MIB = 1 << 20;

    private final MemberParts parts;
    private final String name;
    private final InlineLoop commits = new InlineLoop();
    private final Backend backend;
    private final Closeable sync;
    private final LongSupplier heapBytesMax;
    private final long batchBytesMax;

    /** {@code null} after {@link #close}, and while it is opened again: two indexes may not fit in the heap. */
    private @Nullable OfflineMachine machine;

    private long index;
    private int batchEntries;
    private long batchBytes;
    private long bytesSinceCompaction;
    private int waitingCompactions;

    /** Reads the state, within the heap that the members of this process leave free. */
    LogReplay(MemberParts parts, Store store, String name, Closeable sync) {
        this(parts, store, name, sync, () -> freeHeapBytes(parts));
    }

    /**
     * Reads the state. Closes the store with this object, or if it fails.
     *
     * @param name of the store, for messages
     * @param sync runs after the store is closed
     * @param heapBytesMax returns the limit for the index of the keys
     */
    LogReplay(MemberParts parts, Store store, String name, Closeable sync, LongSupplier heapBytesMax) {
        this.heapBytesMax = heapBytesMax;
        this.parts = parts;
        this.name = name;
        this.sync = sync;
        this.backend = openBackend(parts, store, commits);
        this.batchBytesMax =
                Math.min(BATCH_BYTES_MAX, parts.environment().memory().bytes(Share.RECORD_CACHE));
        this.index = backend.consistentIndex();
        try {
            machine = new OfflineMachine(parts, backend, index, heapBytesMax.getAsLong());
        } catch (RuntimeException e) {
            backend.close();
            throw e;
        }
    }

    /** Opens a backend that records no metrics. */
    static Backend openBackend(MemberParts parts, Store store, InlineLoop commits) {
        return parts.backends()
                .measuredBy(Metrics.none(), parts.environment())
                .open(store, true, BackendOptions.DEFAULT, commits);
    }

    static long freeHeapBytes(MemberParts parts) {
        var heap = new HeapUse(parts.environment().memory());
        return Math.max(0, heap.limit() - heap.bytes());
    }

    private OfflineMachine machine() {
        if (machine == null) {
            throw new IllegalStateException(name + " is closed");
        }
        return machine;
    }

    Backend backend() {
        return backend;
    }

    @Override
    public long index() {
        return index;
    }

    @Override
    public long revision() {
        return machine().store().writtenRevision();
    }

    @Override
    public void apply(Entry entry) throws IOException {
        if (entry.index() != index + 1) {
            throw new IOException("the log entry " + entry.index() + " does not follow " + index + " in " + name);
        }
        MDC.put(LOG_FIELD, name);
        try {
            machine().applier().applyEntry(entry);
            index++;
            batchBytes += entry.data().length();
            if (++batchEntries == BATCH_ENTRIES || batchBytesMax <= batchBytes) {
                endBatch();
            }
        } catch (RuntimeException e) {
            throw new IOException(
                    "cannot apply the log entry " + entry.index() + " to " + name + ": " + e.getMessage(), e);
        } finally {
            MDC.remove(LOG_FIELD);
        }
    }

    private void endBatch() throws IOException {
        publish();
        commits.drain();
        bytesSinceCompaction += batchBytes;
        batchBytes = 0;
        batchEntries = 0;
        boolean grown = backend.sizeInUseBytes() / GROWTH_DIVISOR < bytesSinceCompaction;
        if (isHeapFull() || (grown && 0 < waitingCompactions)) {
            compact();
        }
        if (isHeapFull()) {
            throw new IOException(
                    "the key index of " + name + " does not fit into the " + heapBytesMax.getAsLong() / MIB
                            + " MiB of free heap; use a larger heap, such as KVORUM_JAVA_OPTS=-Xmx4g");
        }
    }

    private boolean isHeapFull() {
        return heapBytesMax.getAsLong() < machine().heapBytes();
    }

    private void publish() {
        long before = machine().store().compactRevision();
        machine().applier().publish();
        if (before != machine().store().compactRevision()) {
            waitingCompactions++;
        }
    }

    private void compact() {
        if (COMPACTIONS_PER_REOPENING < waitingCompactions && !isHeapFull()) {
            // A store that is opened continues only with the last compaction.
            closeMachine();
            machine = new OfflineMachine(parts, backend, index, heapBytesMax.getAsLong());
        }
        machine().finishCompactions(commits);
        waitingCompactions = 0;
        bytesSinceCompaction = 0;
    }

    @Override
    public KvStore store() {
        publish();
        return machine().store();
    }

    private void closeMachine() {
        if (machine != null) {
            machine.close();
            machine = null;
        }
    }

    @Override
    public void close() throws IOException {
        try (backend) {
            closeMachine();
        } catch (StorageException e) {
            throw new IOException(e.getMessage(), e);
        }
        sync.close();
    }
}
