// SPDX-License-Identifier: Apache-2.0
package org.kvorum.env.system;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.concurrent.atomic.AtomicBoolean;
import org.kvorum.api.env.DiskFile;

/**
 * A file of the operating system. The JDK closes the channel of an interrupted thread, so the interrupt flag is cleared
 * during each operation, and set again afterwards.
 */
final class ChannelFile implements DiskFile {
    private static final int ZEROS_BYTES = 1 << 20;

    private final SystemDisk disk;
    private final Object identity;
    private final FileChannel channel;
    private final AtomicBoolean closed = new AtomicBoolean();

    ChannelFile(SystemDisk disk, Object identity, FileChannel channel) {
        this.disk = disk;
        this.identity = identity;
        this.channel = channel;
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        return (int) uninterrupted(() -> channel.read(target, position));
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
        uninterrupted(() -> {
            long at = position;
            while (source.hasRemaining()) {
                at += channel.write(source, at);
            }
            return at;
        });
    }

    /**
     * Writes zeros, because the JDK has no {@code fallocate}. Later writes then change neither the size nor the blocks
     * of the file, which makes their sync faster.
     */
    @Override
    public void preallocate(long size) throws IOException {
        long before = size();
        var zeros = ByteBuffer.allocateDirect((int) Math.max(0, Math.min(ZEROS_BYTES, size - before)));
        try {
            for (long at = before; at < size; at += zeros.limit()) {
                zeros.clear().limit((int) Math.min(zeros.capacity(), size - at));
                write(zeros, at);
            }
        } catch (IOException e) {
            truncate(before);
            throw e;
        }
    }

    @Override
    public void truncate(long size) throws IOException {
        uninterrupted(() -> {
            channel.truncate(size);
            return size;
        });
    }

    @Override
    public long size() throws IOException {
        return uninterrupted(channel::size);
    }

    @Override
    public void sync() throws IOException {
        uninterrupted(() -> {
            channel.force(false);
            return 0;
        });
    }

    @Override
    public void close() throws IOException {
        // Only once: the channel may belong to another file object afterwards.
        if (closed.compareAndSet(false, true)) {
            disk.close(identity, channel);
        }
    }

    private interface Operation {
        long run() throws IOException;
    }

    private static long uninterrupted(Operation operation) throws IOException {
        boolean interrupted = Thread.interrupted();
        try {
            return operation.run();
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
