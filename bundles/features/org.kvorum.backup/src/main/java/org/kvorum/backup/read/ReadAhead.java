// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.read;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.kvorum.api.env.Environment;
import org.kvorum.api.env.MemoryBudget.Share;
import org.kvorum.backup.format.Chunk;
import org.kvorum.backup.format.ChunkName;
import org.kvorum.concurrent.EventLoop;

/**
 * Reads chunks in order, and the next ones meanwhile: an hour of the log is thousands of objects, and each takes a
 * round trip. The caller reads a chunk itself if no other thread has begun, so it never waits for a task in a queue.
 */
final class ReadAhead implements AutoCloseable {
    private static final int THREADS = 8;
    private static final long BYTES_MAX = 16 << 20;

    interface Reader {
        Chunk read(ChunkName name) throws IOException;
    }

    private final List<ChunkName> names;
    private final Reader reader;
    private final Environment environment;
    private final List<EventLoop> loops = new ArrayList<>();
    private final Deque<FutureTask<Chunk>> ahead = new ArrayDeque<>();
    private int taken;
    private long bytesAhead;

    ReadAhead(List<ChunkName> names, Reader reader, Environment environment) {
        this.names = names;
        this.reader = reader;
        this.environment = environment;
    }

    Chunk next() throws IOException {
        long bytesMax = Math.min(BYTES_MAX, environment.memory().bytes(Share.LARGE_RESPONSES));
        for (int i = taken + ahead.size(); i < names.size() && ahead.size() < THREADS && bytesAhead < bytesMax; i++) {
            var name = names.get(i);
            var task = new FutureTask<>(() -> reader.read(name));
            if (loops.size() < THREADS) {
                // The task keeps its exception, so the loop cannot fail.
                loops.add(environment.newEventLoop("kvorum-backup-fetch", _ -> {}));
            }
            loops.get(i % THREADS).execute(task);
            ahead.add(task);
            bytesAhead += name.bufferBytes();
        }
        var task = ahead.remove();
        bytesAhead -= names.get(taken++).bufferBytes();
        task.run();
        try {
            return task.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while reading the backup");
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
        }
    }

    @Override
    public void close() {
        ahead.forEach(task -> task.cancel(false));
        loops.forEach(EventLoop::close);
    }
}
