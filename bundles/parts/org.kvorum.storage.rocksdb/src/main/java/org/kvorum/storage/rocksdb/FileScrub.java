// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.rocksdb;

import java.util.Comparator;
import java.util.List;
import org.kvorum.bytes.Bytes;
import org.kvorum.spi.storage.ScrubResult;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/**
 * Verifies the checksums of the table files, without the cache and without decompressing them.
 *
 * <p>A pass reads the files that exist at its beginning, by their numbers. If a compaction replaces one before its
 * turn, the compaction has verified it. A position has the numbers of the next file and of the last one.
 */
record FileScrub(Database database) {
    ScrubResult step(Bytes from, long bytesMax) throws RocksDBException {
        if (from.isEmpty()) {
            var files = files();
            return new ScrubResult(0, files.isEmpty() ? Bytes.EMPTY : position(0, number(files.getLast())));
        }
        database.rocks().disableFileDeletions();
        try {
            return verify(from.longAt(0), from.longAt(Long.BYTES), bytesMax);
        } finally {
            database.rocks().enableFileDeletions();
        }
    }

    private ScrubResult verify(long first, long last, long bytesMax) throws RocksDBException {
        long bytes = 0;
        for (var file : files()) {
            if (first <= number(file) && number(file) <= last) {
                if (bytesMax <= bytes) {
                    return new ScrubResult(bytes, position(number(file), last));
                }
                verify(file);
                bytes += file.size();
            }
        }
        return new ScrubResult(bytes, Bytes.EMPTY);
    }

    private static void verify(LiveFileMetaData file) throws RocksDBException {
        try (var options = new Options().setTableFormatConfig(new BlockBasedTableConfig().setNoBlockCache(true));
                var reader = new SstFileReader(options)) {
            reader.open(file.path() + file.fileName());
            reader.verifyChecksum();
        }
    }

    private List<LiveFileMetaData> files() {
        return database.rocks().getLiveFilesMetaData().stream()
                .sorted(Comparator.comparingLong(FileScrub::number))
                .toList();
    }

    /** A name is like {@code /000012.sst}. */
    private static long number(LiveFileMetaData file) {
        var name = file.fileName();
        return Long.parseLong(name, name.lastIndexOf('/') + 1, name.lastIndexOf('.'), 10);
    }

    private static Bytes position(long next, long last) {
        return Bytes.bigEndian(next).concat(Bytes.bigEndian(last));
    }
}
