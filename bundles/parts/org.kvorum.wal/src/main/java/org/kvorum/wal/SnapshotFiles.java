// SPDX-License-Identifier: Apache-2.0
package org.kvorum.wal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.kvorum.api.env.Disk;
import org.kvorum.api.wal.CorruptWalException;
import org.kvorum.api.wal.WalSnapshot;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.Castagnoli;
import org.kvorum.bytes.wire.WireFormatException;
import org.kvorum.bytes.wire.WireReader;
import org.kvorum.bytes.wire.WireWriter;
import org.kvorum.raft.RaftCodec;
import org.kvorum.raft.Snapshot;

/**
 * The {@code .snap} files: {@code snappb.snapshot}, a checksum and a {@code raftpb.Snapshot}.
 *
 * <p>The format is that of etcd's package {@code snap}.
 */
final class SnapshotFiles {
    private static final String SUFFIX = ".snap";

    private final Disk disk;
    private final Path directory;
    private final boolean fsync;
    private final WalSeries series;

    SnapshotFiles(Disk disk, Path directory, boolean fsync, WalSeries series) {
        this.series = series;
        this.disk = disk;
        this.directory = directory;
        this.fsync = fsync;
    }

    /** Writes the file, durably. After a crash there is either the complete file or none with this name. */
    void save(Snapshot snapshot) throws IOException {
        long start = series.now();
        var encoded = encode(snapshot);
        series.snapshotEncoded(start);
        disk.createDirectories(directory);
        var name = name(snapshot.term(), snapshot.index());
        // Files whose names start with tmp are deleted at the next startup.
        var temporary = directory.resolve("tmp" + name);
        disk.delete(temporary);
        try (var file = disk.openForWriting(temporary)) {
            file.write(ByteBuffer.wrap(encoded.toByteArray()), 0);
            if (fsync) {
                long written = series.now();
                file.sync();
                series.snapshotSynced(written);
            }
        }
        disk.rename(temporary, directory.resolve(name + SUFFIX));
        if (fsync) {
            disk.syncDirectory(directory);
        }
        series.snapshotSaved(start);
    }

    private static String name(long term, long index) {
        return HexFormat.of().toHexDigits(term) + "-" + HexFormat.of().toHexDigits(index);
    }

    /** Reads and checks the file of a snapshot record; empty if there is none. */
    Optional<Snapshot> read(WalSnapshot record) throws IOException {
        var path = directory.resolve(name(record.term(), record.index()) + SUFFIX);
        if (!disk.exists(path)) {
            return Optional.empty();
        }
        try (var file = disk.openForReading(path)) {
            var content = ByteBuffer.allocate(Math.toIntExact(file.size()));
            int count = 0;
            while (content.hasRemaining() && count >= 0) {
                count = file.read(content, content.position());
            }
            var snapshot = decode(Bytes.wrap(content.array()));
            if (snapshot.index() != record.index() || snapshot.term() != record.term()) {
                throw new WireFormatException("it holds index " + snapshot.index() + " of term " + snapshot.term());
            }
            return Optional.of(snapshot);
        } catch (WireFormatException e) {
            var failure = new CorruptWalException("snapshot file " + path + " is corrupt: " + e.getMessage());
            failure.initCause(e);
            throw failure;
        }
    }

    private static Snapshot decode(Bytes content) {
        long crc = 0;
        var data = Bytes.EMPTY;
        var in = new WireReader(content);
        while (in.next()) {
            switch (in.tag()) {
                case WireReader.VARINT + 1 -> crc = in.varint();
                case WireReader.BYTES + 2 -> data = in.bytes();
                default -> in.skip();
            }
        }
        if (crc != Integer.toUnsignedLong(Castagnoli.update(0, data))) {
            throw new WireFormatException("checksum mismatch");
        }
        return RaftCodec.decodeSnapshot(data);
    }

    private static Bytes encode(Snapshot snapshot) {
        var data = RaftCodec.encode(snapshot);
        long crc = Integer.toUnsignedLong(Castagnoli.update(0, data));
        return new WireWriter(data.length() + 16)
                .varintPresent(1, crc)
                .bytesPresent(2, data)
                .toBytes();
    }

    /** Deletes the oldest files, except for the number to keep. */
    int purge(int keep) throws IOException {
        List<String> names = disk.list(directory).stream()
                .filter(name -> name.endsWith(SUFFIX))
                .toList();
        int surplus = keep == 0 ? 0 : Math.max(0, names.size() - keep);
        for (var name : names.subList(0, surplus)) {
            disk.delete(directory.resolve(name));
        }
        return surplus;
    }
}
