// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32C;
import org.kvorum.api.env.UnsupportedFormatException;
import org.kvorum.api.wal.WalException;
import org.kvorum.api.wal.WalOptions;
import org.kvorum.api.wal.WalRecovery;
import org.kvorum.api.wal.WalSnapshot;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireWriter;
import org.kvorum.env.sim.MemoryDisk;
import org.kvorum.raft.Entry;
import org.kvorum.raft.HardState;
import org.kvorum.raft.RaftCodec;
import org.kvorum.wal.FileWalFactory;

/**
 * Segments of the log. A search cannot guess checksums, so the input is a list of steps: add a record with the right
 * checksum, add other bytes, add zeros, change a byte, or begin the next segment. A log that opens must have the same
 * content when it is opened again.
 */
final class LogTarget implements FuzzTarget {
    private static final int BYTES = 0,
            METADATA = 1,
            ENTRY = 2,
            HARD_STATE = 3,
            CRC = 4,
            SNAPSHOT = 5,
            ZEROS = 6,
            CHANGE = 7,
            SEGMENT = 8;
    private static final int SEGMENTS_MAX = 3;
    private static final WalOptions OPTIONS = new WalOptions(Path.of("/wal"), Path.of("/snap"), 4096, 5, 5, true);

    @Override
    public void run(byte[] input) throws IOException {
        var in = new FuzzInput(input);
        var start = new WalSnapshot(in.u8(), in.u8(), WalSnapshot.START.confState());
        var disk = new MemoryDisk();
        disk.createDirectories(OPTIONS.walDirectory());
        var crc = new CRC32C();
        for (int number = 0; number < SEGMENTS_MAX && in.hasMore(); number++) {
            var name = HexFormat.of().toHexDigits((long) number) + "-"
                    + HexFormat.of().toHexDigits((long) in.u8()) + ".wal";
            try (var file = disk.openForWriting(OPTIONS.walDirectory().resolve(name))) {
                file.write(segment(in, crc).nioBuffer(), 0);
            }
        }
        var logs = new FileWalFactory();
        WalRecovery first;
        try {
            var unused = logs.newestSnapshot(disk, OPTIONS, Long.MAX_VALUE);
            first = logs.open(disk, OPTIONS, start);
        } catch (WalException | UnsupportedFormatException e) {
            return;
        }
        first.wal().close();
        var second = logs.open(disk, OPTIONS, start);
        second.wal().close();
        if (!first.entries().equals(second.entries()) || !first.hardState().equals(second.hardState())) {
            throw new AssertionError(first + " has become " + second);
        }
    }

    private static ByteBuf segment(FuzzInput in, CRC32C crc) {
        var out = Unpooled.buffer();
        while (in.hasMore()) {
            int step = in.u8() % (SEGMENT + 1);
            switch (step) {
                case BYTES -> out.writeBytes(in.take(in.u8()));
                case ZEROS -> out.writeZero(4 * in.u8());
                case CHANGE -> {
                    if (out.isReadable()) {
                        out.setByte(in.u16() % out.writerIndex(), in.u8());
                    }
                }
                case SEGMENT -> {
                    return out;
                }
                default -> {
                    var data = in.take(in.u8());
                    crc.update(data);
                    var record = new WireWriter(32)
                            .varint(1, step)
                            .varintPresent(2, crc.getValue())
                            .bytes(3, Bytes.wrap(data))
                            .toBytes();
                    int pad = -record.length() & 7;
                    out.writeLongLE(record.length() | (pad == 0 ? 0 : (0x80L | pad) << 56));
                    out.writeBytes(record.toByteArray()).writeZero(pad);
                }
            }
        }
        return out;
    }

    @Override
    public long allowedBytes(byte[] input) {
        // Two bytes of the input can be 1,020 zeros of the file. An incomplete write is copied with a buffer of 1 MiB.
        return (1400 << 10) + 8192L * input.length;
    }

    @Override
    public List<byte[]> seeds() {
        var out = new ByteArrayOutputStream();
        out.writeBytes(new byte[2]);
        for (int index = 1; index <= 2; index++) {
            out.write(index == 1 ? 0 : index);
            add(out, CRC, Bytes.EMPTY);
            add(out, METADATA, Bytes.utf8("ids"));
            add(
                    out,
                    SNAPSHOT,
                    new WireWriter(8)
                            .varintPresent(1, index - 1)
                            .varintPresent(2, index - 1)
                            .toBytes());
            add(out, ENTRY, RaftCodec.encode(Entry.normal(1, index, Bytes.utf8("command"))));
            add(out, HARD_STATE, RaftCodec.encode(new HardState(1, 1, index)));
            out.write(SEGMENT);
        }
        return List.of(out.toByteArray());
    }

    private static void add(ByteArrayOutputStream out, int type, Bytes data) {
        out.writeBytes(FuzzInput.of(data.toByteArray(), type, data.length()));
    }
}
