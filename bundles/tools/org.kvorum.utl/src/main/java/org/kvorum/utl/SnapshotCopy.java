// SPDX-License-Identifier: Apache-2.0
package org.kvorum.utl;

import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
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
        try (var in = Files.newInputStream(snapshot);
                var out = Files.newOutputStream(database);
                var bar = TerminalProgress.ofBytes(call, length)) {
            var buffer = new byte[BUFFER_BYTES];
            for (long done = 0; done < length; ) {
                int count = in.readNBytes(buffer, 0, (int) Math.min(buffer.length, length - done));
                if (count == 0) {
                    throw new EOFException(snapshot + " was truncated while it was being read");
                }
                digest.update(buffer, 0, verified ? count : 0);
                out.write(buffer, 0, count);
                done += count;
                bar.show(done);
            }
            var expected = in.readNBytes(DIGEST_BYTES);
            var found = digest.digest();
            if (verified && !Arrays.equals(expected, found)) {
                throw new IOException("expected sha256 " + text(expected) + ", got " + text(found));
            }
        }
    }

    /** Returns bytes as Go prints them. */
    private static String text(byte[] bytes) {
        return IntStream.range(0, bytes.length)
                .mapToObj(i -> Integer.toString(Byte.toUnsignedInt(bytes[i])))
                .collect(Collectors.joining(" ", "[", "]"));
    }
}
