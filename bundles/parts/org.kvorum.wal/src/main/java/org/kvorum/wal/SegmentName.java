// SPDX-License-Identifier: Apache-2.0
package org.kvorum.wal;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.kvorum.api.env.Disk;
import org.kvorum.api.wal.CorruptWalException;
import org.kvorum.api.wal.WalException;

/**
 * The name of a segment.
 *
 * @param sequence the number of the segment, from 0
 * @param index the index of the next new entry when the segment was started
 */
record SegmentName(long sequence, long index) {
    static final SegmentName FIRST = new SegmentName(0, 0);

    private static final String SUFFIX = ".wal";
    private static final int DIGITS = 16;

    /** Returns the segments of the directory in order; ignores other files. */
    static List<SegmentName> list(Disk disk, Path directory) throws IOException {
        List<SegmentName> names = new ArrayList<>();
        for (var file : disk.list(directory)) {
            parse(file).ifPresent(names::add);
        }
        return names;
    }

    /** Returns the segments that may contain entries after the index. */
    static List<SegmentName> listFrom(Disk disk, Path directory, long index) throws IOException {
        var names = list(disk, directory);
        int first = names.size() - 1;
        while (first >= 0 && names.get(first).index > index) {
            first--;
        }
        if (first < 0) {
            throw new CorruptWalException(
                    "no WAL file in " + directory + " contains index " + index + "; files were removed");
        }
        return withoutGaps(directory, names.subList(first, names.size()));
    }

    /** Returns all segments, at least one. */
    static List<SegmentName> listAll(Disk disk, Path directory) throws IOException {
        var names = list(disk, directory);
        if (names.isEmpty()) {
            throw new WalException("there is no WAL in " + directory);
        }
        return withoutGaps(directory, names);
    }

    private static List<SegmentName> withoutGaps(Path directory, List<SegmentName> names) throws WalException {
        for (int i = 1; i < names.size(); i++) {
            if (names.get(i).sequence != names.get(i - 1).sequence + 1) {
                throw new CorruptWalException("a WAL file is missing in " + directory + " between " + names.get(i - 1)
                        + " and " + names.get(i));
            }
        }
        return names;
    }

    private static Optional<SegmentName> parse(String file) {
        if (file.length() != 2 * DIGITS + 1 + SUFFIX.length() || !file.endsWith(SUFFIX) || file.charAt(DIGITS) != '-') {
            return Optional.empty();
        }
        try {
            return Optional.of(new SegmentName(
                    HexFormat.fromHexDigitsToLong(file, 0, DIGITS),
                    HexFormat.fromHexDigitsToLong(file, DIGITS + 1, 2 * DIGITS + 1)));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    SegmentName next(long nextIndex) {
        return new SegmentName(sequence + 1, nextIndex);
    }

    /** Returns the name of the file. */
    @Override
    public String toString() {
        var hex = HexFormat.of();
        return hex.toHexDigits(sequence) + "-" + hex.toHexDigits(index) + SUFFIX;
    }
}
