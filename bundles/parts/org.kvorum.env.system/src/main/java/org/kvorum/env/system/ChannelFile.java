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
        disk.requireNotReplaced(identity);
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
