// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.times;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.kvorum.api.env.Disk;
import org.kvorum.api.member.RevisionTimes;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.Castagnoli;
import org.kvorum.bytes.wire.WireFormatException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code member/kvorum/times}: a checksum of eight bytes, then the encoded {@link RevisionTimes}. A member
 * works without it, so a failure is only a warning. All methods block. Not thread-safe.
 *
 * @param clusterId is a part of the checksum, because the revisions of another cluster have other times
 * @param fsync whether to sync the file before it replaces the old one
 */
public record TimesFile(Disk disk, Path ownDirectory, long clusterId, boolean fsync) {
    /** The name of the file. */
    public static final String NAME = "times";

    private static final Logger LOG = LoggerFactory.getLogger(TimesFile.class);

    /** More than the largest table needs. */
    private static final int BYTES_MAX = 1 << 20;

    /** Returns the table; an empty one if the file is missing or corrupt. */
    public RevisionTimes read() {
        try {
            return disk.exists(path()) ? RevisionTimes.decode(checked(content())) : RevisionTimes.NONE;
        } catch (IOException | WireFormatException e) {
            warn("failed to read the revision timestamps; those of earlier revisions are unknown", e);
            return RevisionTimes.NONE;
        }
    }

    private Bytes content() throws IOException {
        try (var file = disk.openForReading(path())) {
            var content = ByteBuffer.allocate((int) Math.min(file.size(), BYTES_MAX));
            while (content.hasRemaining()) {
                if (file.read(content, content.position()) < 0) {
                    throw new EOFException("the file is truncated");
                }
            }
            return Bytes.wrap(content.array());
        }
    }

    private Bytes checked(Bytes content) throws IOException {
        if (Long.BYTES <= content.length()) {
            var table = content.slice(Long.BYTES, content.length());
            if (content.startsWith(checksum(table))) {
                return table;
            }
        }
        throw new IOException("the file is corrupt, or belongs to another cluster");
    }

    /** Replaces the file. After a power failure, it may have its old content. */
    void write(RevisionTimes times) {
        var table = times.encode();
        var next = ownDirectory.resolve(NAME + ".tmp");
        try {
            try (var file = disk.openForWriting(next)) {
                file.truncate(0);
                file.write(checksum(table).concat(table).asByteBuffer(), 0);
                if (fsync) {
                    file.sync();
                }
            }
            disk.rename(next, path());
        } catch (IOException e) {
            warn("failed to save the revision timestamps", e);
        }
    }

    private Bytes checksum(Bytes table) {
        int ofCluster = Castagnoli.update(0, Bytes.bigEndian(clusterId));
        return Bytes.bigEndian(Integer.toUnsignedLong(Castagnoli.update(ofCluster, table)));
    }

    private Path path() {
        return ownDirectory.resolve(NAME);
    }

    private void warn(String message, Exception cause) {
        LOG.atWarn()
                .addKeyValue("path", path().toString())
                .addKeyValue("error", cause)
                .log(message);
    }
}
