// SPDX-License-Identifier: Apache-2.0
package org.kvorum.wal;

import java.io.Closeable;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Disk;
import org.kvorum.api.env.DiskFile;
import org.kvorum.api.env.UnsupportedFormatException;
import org.kvorum.api.wal.CorruptWalException;
import org.kvorum.api.wal.WalException;
import org.kvorum.bytes.Bytes;

/**
 * Reads the records of consecutive segments and checks them.
 *
 * <p>An invalid record is either incomplete or corrupt. It is incomplete if the write was interrupted before it was
 * acknowledged; reading ends there. This is possible only in the last segment, and only if the file ends within the
 * record, or if a whole sector of the record is zero and no later record shows that it was synced ({@link #checkRest}).
 * Everything else, even a single wrong byte, is corruption and causes a {@link WalException}.
 *
 * <p>Like etcd's WAL decoder, it recognizes an interrupted write by a sector of zeros.
 */
final class LogReader implements Closeable {
    private static final VarHandle LITTLE_ENDIAN =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final int WINDOW_BYTES = 1 << 20;
    private static final int RESUMED_WINDOW_BYTES = 32 << 10;
    private static final byte[] ZEROS = new byte[4096];

    private final Disk disk;
    private final Path directory;
    private final List<SegmentName> segments;
    private final RecordHeader header = new RecordHeader();

    private int segment = -1;
    private @Nullable DiskFile file;
    private long fileBytes;
    /** The end of the last valid record. */
    private long offset;
    /** The start of the record being read. */
    private long recordStart;

    private int crcBeforeRecord;

    private final CrcChain crc = new CrcChain();
    private boolean torn;

    /** The end of the last entry of this segment. */
    private Place afterEntry = Place.START;

    /** The end of the last entry before a hard state: any further record shows that it was synced. */
    private Place beforeHardState = Place.START;

    private Place synced = Place.START;

    /** The part of the file in memory. */
    private byte[] window = {};

    private long windowStart;
    private int windowLength;

    /** A position between two records of a segment, with the {@link #crc} there. */
    record Place(long offset, int crc) {
        static final Place START = new Place(0, 0);
    }

    LogReader(Disk disk, Path directory, List<SegmentName> segments) {
        assert !segments.isEmpty();
        this.disk = disk;
        this.directory = directory;
        this.segments = segments;
    }

    /**
     * Opens the first segment at the end of a record that an earlier reader has reached.
     *
     * @param position 0 to begin after the first record
     * @param chain the {@link #crc} at the position; ignored at 0
     * @param end the rest of the file from here on is not read
     */
    void resume(long position, int chain, long end) throws IOException {
        window = new byte[RESUMED_WINDOW_BYTES];
        openNextSegment(end);
        if (position > 0) {
            if (fileBytes < position) {
                throw corrupt("the file was truncated while it was read");
            }
            offset = position;
            crc.restart(chain);
        }
    }

    /** Moves to the next record after the first one of its segment; returns {@code false} at the end. */
    boolean next() throws IOException {
        while (true) {
            if (file != null && readRecord(file)) {
                followSyncs();
                return true;
            }
            if (isLast()) {
                return false;
            }
            openNextSegment(Long.MAX_VALUE);
        }
    }

    private void followSyncs() {
        synced = beforeHardState;
        if (header.type == RecordType.ENTRY) {
            afterEntry = place();
        } else if (header.type == RecordType.HARD_STATE) {
            beforeHardState = afterEntry;
        }
    }

    /** Returns the end of the last valid record. */
    Place place() {
        return new Place(offset, crc.value());
    }

    /** Returns up to where the records so far show that the current segment was synced; see {@link SyncWindow}. */
    Place synced() {
        return synced;
    }

    RecordType type() {
        return header.type;
    }

    /** Returns a copy of the data of the current record. */
    Bytes data() {
        return Bytes.wrap(Arrays.copyOfRange(window, header.dataOffset, header.dataOffset + header.dataLength));
    }

    /** Records the position of the current record, which is the entry with this index. */
    void addTo(EntryIndex positions, long index) {
        positions.add(index, segments.get(segment), recordStart, offset, crcBeforeRecord);
    }

    /** Returns the checksum of all data so far. */
    int crc() {
        return crc.value();
    }

    /** Returns the position in the current segment after the last valid record. */
    long offset() {
        return offset;
    }

    /** Returns whether an incomplete write, which was never acknowledged, follows the last record. */
    boolean torn() {
        return torn;
    }

    /**
     * Checks that the rest of the last segment, after the last valid record, can be what a power failure has left of
     * unsynced writes. Their sectors reach the disk in any order, so valid records may follow a gap, but only those of
     * one {@link SyncWindow}.
     */
    void checkRest() throws IOException {
        var in = Objects.requireNonNull(file);
        var unsynced = new SyncWindow();
        long at = firstNonZero(in, offset);
        torn |= at < fileBytes;
        // The data of the incomplete record is a client's, and may look like records. Skip it if its length is known.
        at = Math.max(at, offset + Math.max(0, soundFrameBytes(in, offset)));
        while (at < fileBytes) {
            long frameBytes = soundFrameBytes(in, at);
            if (frameBytes < 0) {
                at = firstNonZero(in, at + Frame.LENGTH_BYTES);
            } else if (unsynced.isFull()) {
                throw corrupt("a part of the file is missing, although the records at offset " + at
                        + " show that it was synced");
            } else {
                unsynced.add(header.type);
                at += frameBytes;
            }
        }
    }

    /** Returns the length of the frame at the position if it agrees with the header of its record; otherwise -1. */
    private long soundFrameBytes(DiskFile in, long position) throws IOException {
        int available = (int) Math.min(fileBytes - position, Frame.LENGTH_BYTES + RecordHeader.BYTES_MAX);
        if (available < Frame.LENGTH_BYTES) {
            return -1;
        }
        int place = fill(in, position, available);
        long lengthField = (long) LITTLE_ENDIAN.get(window, place);
        long recordBytes = Frame.recordBytes(lengthField);
        boolean sound = Frame.isValid(lengthField)
                && header.read(window, place + Frame.LENGTH_BYTES, place + available, recordBytes)
                        == RecordHeader.Verdict.SOUND;
        return sound ? Frame.LENGTH_BYTES + recordBytes + (-recordBytes & (Frame.LENGTH_BYTES - 1)) : -1;
    }

    /**
     * Returns the first position where a frame could start and that is not all zeros; the size of the file if there is
     * none.
     */
    private long firstNonZero(DiskFile in, long from) throws IOException {
        for (long at = from; at < fileBytes; at += ZEROS.length) {
            int length = (int) Math.min(ZEROS.length, fileBytes - at);
            int place = fill(in, at, length);
            int other = Arrays.mismatch(window, place, place + length, ZEROS, 0, length);
            if (other >= 0) {
                return at + other - other % Frame.LENGTH_BYTES;
            }
        }
        return fileBytes;
    }

    /** Returns the exception for a record that is complete but invalid. */
    WalException corrupt(String what) {
        return new CorruptWalException("WAL file " + path() + " is corrupt at offset " + recordStart + ": " + what);
    }

    /** Returns the exception for a record that has a valid checksum, but cannot be decoded. */
    UnsupportedFormatException unsupported(String what) {
        return new UnsupportedFormatException(
                path(), "the record at offset " + recordStart + " has a valid checksum, but " + what);
    }

    @Override
    public void close() throws IOException {
        if (file != null) {
            file.close();
            file = null;
        }
    }

    private Path path() {
        return directory.resolve(segments.get(Math.max(segment, 0)).toString());
    }

    private boolean isLast() {
        return segment == segments.size() - 1;
    }

    private void openNextSegment(long end) throws IOException {
        close();
        segment++;
        var next = disk.openForReading(path());
        file = next;
        fileBytes = Math.min(end, next.size());
        offset = 0;
        afterEntry = Place.START;
        beforeHardState = Place.START;
        synced = Place.START;
        windowStart = 0;
        windowLength = 0;
        if (!readRecord(next) || header.type != RecordType.CRC) {
            throw corrupt("a WAL file must begin with a checksum record");
        }
    }

    /** Accepts the end of the content only after a second read, because the segment is truncated there. */
    private boolean readRecord(DiskFile in) throws IOException {
        if (readRecordOnce(in)) {
            return true;
        }
        torn = false;
        windowLength = 0;
        return readRecordOnce(in);
    }

    private boolean readRecordOnce(DiskFile in) throws IOException {
        recordStart = offset;
        crcBeforeRecord = crc.value();
        long rest = fileBytes - offset;
        if (rest == 0) {
            return false;
        }
        if (rest < Frame.LENGTH_BYTES) {
            return endTorn("the file ends within a length field");
        }
        int place = fill(in, offset, Frame.LENGTH_BYTES);
        long lengthField = (long) LITTLE_ENDIAN.get(window, place);
        if (lengthField == 0) {
            checkEndOfContent(in);
            return false;
        }
        if (!Frame.isValid(lengthField)) {
            throw corrupt("invalid record length " + Long.toHexString(lengthField));
        }
        long recordBytes = Frame.recordBytes(lengthField);
        long frameBytes = Frame.LENGTH_BYTES + recordBytes + (-recordBytes & (Frame.LENGTH_BYTES - 1));
        int available = (int) Math.min(rest, Math.min(frameBytes, Integer.MAX_VALUE - Frame.LENGTH_BYTES));
        boolean whole = available == frameBytes;
        int needed = whole ? available : Math.min(available, Frame.LENGTH_BYTES + RecordHeader.BYTES_MAX);
        int start = fill(in, offset, needed) + Frame.LENGTH_BYTES;
        var verdict = header.read(window, start, start + needed - Frame.LENGTH_BYTES, recordBytes);
        if (!whole) {
            return (verdict != RecordHeader.Verdict.WRONG || headerMayBeLost(in))
                    ? endTorn("the file ends within a record")
                    : fail("the length of the record does not match its content");
        }
        if (verdict != RecordHeader.Verdict.SOUND) {
            return headerMayBeLost(in)
                    ? endTorn("the header of the record was not written")
                    : fail("the length of the record does not match its content");
        }
        if (header.type == RecordType.NONE && (header.dataLength == 0 || checkCrc())) {
            throw unsupported("its type is unknown");
        }
        if (!checkCrc()) {
            return lostSectorWithin(in, frameBytes)
                    ? endTorn("a part of the record was not written")
                    : fail("checksum mismatch");
        }
        offset += frameBytes;
        return true;
    }

    /**
     * Continues the chain of checksums. A record of type CRC restarts the chain, and must match the value before it.
     */
    private boolean checkCrc() {
        if (header.type == RecordType.CRC) {
            boolean fits = header.dataLength == 0 && (crc.value() == 0 || crc.value() == header.crc);
            if (fits) {
                crc.restart(header.crc);
            }
            return fits;
        }
        int before = crc.value();
        crc.update(window, header.dataOffset, header.dataLength);
        if (crc.value() != header.crc) {
            crc.restart(before);
            return false;
        }
        return true;
    }

    /** A length of zero marks the end of the content. If the rest of its sector is not zero, the length was lost. */
    private void checkEndOfContent(DiskFile in) throws IOException {
        long sectorEnd = Math.min(fileBytes, sectorStart(offset) + Frame.SECTOR_BYTES);
        if (!isZero(in, offset, sectorEnd)) {
            throw corrupt("the length of a record was overwritten with zeros");
        }
    }

    /** Returns whether the header may be in the next sector, and that sector was not written. */
    private boolean headerMayBeLost(DiskFile in) throws IOException {
        return lostSectorWithin(in, Frame.LENGTH_BYTES + RecordHeader.BYTES_MAX);
    }

    /** Returns whether a sector of the record, after the one with the length, is all zero. */
    private boolean lostSectorWithin(DiskFile in, long frameBytes) throws IOException {
        long end = Math.min(fileBytes, offset + frameBytes);
        for (long at = sectorStart(offset) + Frame.SECTOR_BYTES; at < end; at += Frame.SECTOR_BYTES) {
            if (isZero(in, at, Math.min(fileBytes, at + Frame.SECTOR_BYTES))) {
                return true;
            }
        }
        return false;
    }

    private static long sectorStart(long position) {
        return position - position % Frame.SECTOR_BYTES;
    }

    private boolean isZero(DiskFile in, long from, long to) throws IOException {
        var sector = new byte[(int) (to - from)];
        readFully(in, ByteBuffer.wrap(sector), from);
        for (byte each : sector) {
            if (each != 0) {
                return false;
            }
        }
        return true;
    }

    private boolean endTorn(String how) throws WalException {
        if (!isLast()) {
            throw corrupt(how + ", and it is not the last file");
        }
        torn = true;
        return false;
    }

    private boolean fail(String what) throws WalException {
        throw corrupt(what);
    }

    /** Returns the index in the window for the position of the file; reads the bytes first if necessary. */
    private int fill(DiskFile in, long position, int bytes) throws IOException {
        if (position < windowStart || windowStart + windowLength < position + bytes) {
            if (window.length < bytes) {
                window = new byte[(int) Math.max(bytes, Math.min(WINDOW_BYTES, fileBytes - position))];
            }
            windowStart = position;
            windowLength = (int) Math.min(window.length, fileBytes - position);
            readFully(in, ByteBuffer.wrap(window, 0, windowLength), position);
        }
        return (int) (position - windowStart);
    }

    private void readFully(DiskFile in, ByteBuffer target, long position) throws IOException {
        long at = position;
        while (target.hasRemaining()) {
            int count = in.read(target, at);
            if (count < 0) {
                throw corrupt("the file was truncated while it was read");
            }
            at += count;
        }
    }
}
