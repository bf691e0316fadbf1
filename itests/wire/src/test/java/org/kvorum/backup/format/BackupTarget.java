// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.format;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import org.kvorum.api.backup.Position;
import org.kvorum.api.backup.Timeline;
import org.kvorum.bytes.Bytes;
import org.kvorum.itests.wire.FuzzTarget;
import org.kvorum.raft.Entry;

/**
 * The names of a backup's objects, and the plain form of a chunk. Anybody can put a file into a bucket, so a name is
 * either ignored, or means the same when it is written again. So does a record.
 */
public final class BackupTarget implements FuzzTarget {
    private static final Instant TIME = Instant.parse("2026-01-01T00:00:00Z");
    private static final TimelineName TIMELINE = new TimelineName(TIME, 1, Timeline.Origin.RESTORED, "", 2, 3);

    @Override
    public void run(byte[] input) {
        var name = new String(input, StandardCharsets.UTF_8);
        check(name, TimelineName::parse, TimelineName::object);
        check(name, ChunkName::parse, chunk -> chunk.in(TIMELINE));
        check(name, SnapshotName::parse, snapshot -> snapshot.in(TIMELINE));

        Chunk chunk;
        try {
            chunk = Chunk.decode(ByteBuffer.wrap(input));
        } catch (RuntimeException e) {
            // Chunk.read reports each of these as another version's format.
            return;
        }
        for (var each : chunk.records()) {
            var again = ByteBuffer.allocate(each.sizeBytes());
            each.writeTo(again);
            assertThat(BackupEntry.read(again.flip(), each.entry().index())).isEqualTo(each);
        }
    }

    private static <T> void check(String name, Function<String, Optional<T>> parse, Function<T, String> format) {
        parse.apply(name)
                .ifPresent(parsed ->
                        assertThat(parse.apply(lastPart(format.apply(parsed)))).contains(parsed));
    }

    private static String lastPart(String object) {
        return object.replaceFirst("^(timelines|[^/]*/(log|snapshots))/", "");
    }

    @Override
    public long allowedBytes(byte[] input) {
        return (256 << 10) + 512L * input.length;
    }

    @Override
    public List<byte[]> seeds() {
        var at = new Position(5, 4, TIME);
        var entry = new BackupEntry(Entry.normal(1, 1, Bytes.utf8("data")), 2, 4, 3);
        var chunk = ByteBuffer.allocate(4 * Long.BYTES + entry.sizeBytes())
                .put("KVLOG001".getBytes(StandardCharsets.US_ASCII))
                .position(4 * Long.BYTES);
        entry.writeTo(chunk);
        return List.of(
                chunk.array(),
                seed(TIMELINE.object()),
                seed(new ChunkName(1, new Anchor(5, 1, 7), at, 8, 100, 90, "00ff", false, "").in(TIMELINE)),
                seed(new SnapshotName(at, TIME, OptionalInt.of(9), 4096, 8, true, "0a").in(TIMELINE)));
    }

    private static byte[] seed(String object) {
        return lastPart(object).getBytes(StandardCharsets.UTF_8);
    }
}
