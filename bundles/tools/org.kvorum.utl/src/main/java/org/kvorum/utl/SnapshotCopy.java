// SPDX-License-Identifier: Apache-2.0
package org.kvorum.utl;

import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.TerminalProgress;
import org.kvorum.text.Digests;
import org.kvorum.text.PortableFiles;

/** Copies the database out of a snapshot file, and compares it with the SHA-256 at the end of that file. */
final class SnapshotCopy {
    private static final int SECTOR_BYTES = 512;
    private static final int DIGEST_BYTES = 32;
    private static final int BUFFER_BYTES = 1 << 20;
    private static final int SYNC_BYTES = 32 << 20;

    private SnapshotCopy() {}

    /** @param verified whether the digest must exist and match */
    static void copy(Invocation call, Path snapshot, Path database, boolean verified) throws IOException {
        if (Files.notExists(snapshot)) {
            throw new IOException("open " + snapshot + ": no such file or directory");
        }
        long size = Files.size(snapshot);
        boolean hasDigest = size % SECTOR_BYTES == DIGEST_BYTES;
        if (verified && !hasDigest) {
            throw new IOException("snapshot missing hash but --skip-hash-check=false");
        }
        long length = hasDigest ? size - DIGEST_BYTES : size;
        var digest = Digests.sha256();
        Files.createFile(database, PortableFiles.privateFile(database));
        try (var in = FileChannel.open(snapshot);
                var out = FileChannel.open(database, StandardOpenOption.WRITE);
                var helpers = Executors.newFixedThreadPool(2);
                var bar = TerminalProgress.ofBytes(call, length)) {
            var buffer = ByteBuffer.allocate(BUFFER_BYTES);
            Future<?> syncing = CompletableFuture.completedFuture(null);
            for (long done = 0; done < length; done += buffer.limit()) {
                fill(buffer.clear().limit((int) Math.min(BUFFER_BYTES, length - done)), in, snapshot);
                var hashed = buffer.slice(0, verified ? buffer.limit() : 0);
                var hashing = helpers.submit(() -> digest.update(hashed));
                while (buffer.hasRemaining()) {
                    out.write(buffer);
                }
                await(hashing);
                if (done % SYNC_BYTES == 0 && 0 < done && syncing.isDone()) {
                    // The disk works meanwhile, which shortens the fsync at the end of the restore.
                    await(syncing);
                    syncing = helpers.submit(() -> {
                        out.force(false);
                        return null;
                    });
                }
                bar.show(done + buffer.limit());
            }
            // Linux reports the failure of an fsync only once.
            await(syncing);
            var expected = new byte[hasDigest ? DIGEST_BYTES : 0];
            fill(ByteBuffer.wrap(expected), in, snapshot);
            var found = digest.digest();
            if (verified && !Arrays.equals(expected, found)) {
                throw new IOException("expected sha256 " + text(expected) + ", got " + text(found));
            }
        }
    }

    private static void fill(ByteBuffer buffer, FileChannel in, Path snapshot) throws IOException {
        while (buffer.hasRemaining()) {
            if (in.read(buffer) < 0) {
                throw new EOFException(snapshot + " was truncated while it was being read");
            }
        }
        buffer.flip();
    }

    private static void await(Future<?> task) throws IOException {
        try {
            task.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the copy was interrupted");
        }
    }

    /** Returns bytes as Go prints them. */
    private static String text(byte[] bytes) {
        return IntStream.range(0, bytes.length)
                .mapToObj(i -> Integer.toString(Byte.toUnsignedInt(bytes[i])))
                .collect(Collectors.joining(" ", "[", "]"));
    }
}
