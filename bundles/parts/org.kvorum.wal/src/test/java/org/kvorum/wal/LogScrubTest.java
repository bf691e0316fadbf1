// SPDX-License-Identifier: Apache-2.0
package org.kvorum.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.wal.CorruptWalException;
import org.kvorum.api.wal.Wal;
import org.kvorum.raft.HardState;

final class LogScrubTest {
    private final LogFixture log = new LogFixture();
    private final List<CorruptWalException> obsolete = new ArrayList<>();
    private long index;

    private Wal filled(int batches) throws IOException {
        var wal = log.prepare().create();
        for (int i = 0; i < batches; i++) {
            append(wal);
        }
        return wal;
    }

    private void append(Wal wal) throws IOException {
        wal.append(LogFixture.entries(2, index + 1, 3, 900), new HardState(2, 0x1234_5678_9abc_def0L, index));
        wal.sync();
        index += 3;
    }

    private long scrub(Wal wal) throws IOException {
        var pass = wal.scrub(obsolete::add);
        long bytes = 0;
        while (!pass.isDone()) {
            long step = pass.step(2000);
            assertThat(step).isLessThan(3000);
            bytes += step;
        }
        return bytes;
    }

    private Path segment(int number) throws IOException {
        return LogFixture.WAL.resolve(log.segments().get(number));
    }

    private void flip(Path path, long at, int bit) throws IOException {
        try (var file = log.disk.openForWriting(path)) {
            var one = ByteBuffer.allocate(1);
            file.read(one, at);
            file.write(ByteBuffer.wrap(new byte[] {(byte) (one.get(0) ^ 1 << bit)}), at);
        }
    }

    @Test
    void readsAllOfAWholeLog() throws IOException {
        try (var wal = filled(20)) {
            assertThat(scrub(wal)).isGreaterThan(20 * 3 * 900);
            assertThat(obsolete).isEmpty();
        }
    }

    /** The first records of a segment have every type but that of a snapshot, which the first segment has. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void findsEveryBitForWhichAStartIsRefused(int number) throws IOException {
        filled(9).close();
        int refused = 0;
        for (int bit = 0; bit < 8 * 120; bit++) {
            boolean found;
            try (var wal = log.open().wal()) {
                flip(segment(number), bit / 8, bit % 8);
                found = catchThrowable(() -> scrub(wal)) instanceof CorruptWalException;
            }
            if (catchThrowable(() -> log.open().wal().close()) != null) {
                assertThat(found).as("bit %d", bit).isTrue();
                refused++;
            }
            flip(segment(number), bit / 8, bit % 8);
        }
        assertThat(refused).isGreaterThan(700);
    }

    @Test
    void zerosAtTheEndAreNoIncompleteWrite() throws IOException {
        try (var wal = filled(2)) {
            try (var file = log.disk.openForWriting(segment(0))) {
                file.write(ByteBuffer.allocate(4096), 4096);
            }
            assertThatThrownBy(() -> scrub(wal)).isInstanceOf(CorruptWalException.class);
        }
    }

    @Test
    void findsAMissingSegmentAndOneThatHasLostItsLastRecords() throws IOException {
        try (var wal = filled(20)) {
            try (var reader = new LogReader(log.disk, LogFixture.WAL, List.of(SegmentName.FIRST));
                    var file = log.disk.openForWriting(segment(0))) {
                reader.next();
                file.truncate(reader.offset());
            }
            assertThatThrownBy(() -> scrub(wal)).hasMessageContaining("does not end with the checksum");

            log.disk.delete(segment(0));
            assertThatThrownBy(() -> scrub(wal))
                    .isInstanceOf(CorruptWalException.class)
                    .hasMessageContaining("is missing");
        }
    }

    @Test
    void corruptionInAReleasedSegmentIsOnlyReported() throws IOException {
        try (var wal = filled(20)) {
            wal.saveSnapshot(LogFixture.snapshot(50, 2));
            wal.release(50);
            flip(segment(0), 5000, 0);

            scrub(wal);

            assertThat(obsolete).singleElement().asString().contains(segment(0).toString());
        }
    }

    @Test
    void endsAndFindsNothingBesideWritesAndPurges() throws IOException {
        try (var wal = filled(30)) {
            for (int passes = 0; passes < 5; passes++) {
                var pass = wal.scrub(obsolete::add);
                while (!pass.isDone()) {
                    pass.step(1000);
                    append(wal);
                    wal.saveSnapshot(LogFixture.snapshot(index - 3, 2));
                    wal.release(index - 3);
                    wal.purge();
                    wal.reclaim();
                }
            }
            assertThat(obsolete).isEmpty();
        }
    }
}
