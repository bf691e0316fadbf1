// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.kv.CompactedException;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.storage.SnapshotContent;
import org.kvorum.bytes.Bytes;
import org.kvorum.checker.history.KeyRange;
import org.kvorum.checker.history.Response;
import org.kvorum.command.RangeRequest;

/**
 * Reads a backup, or all keys, in pieces over some seconds, while the member writes, compacts and defragments. The
 * result goes into the history as a serializable read of all keys.
 */
final class LongReader {
    private static final int PIECES = 4;

    private final World world;
    private final Machine machine;
    private final int incarnation;
    private final Duration pause;
    private final long begun;

    /**
     * A complete backup.
     *
     * @param revision the last revision in it
     */
    record Backup(Database database, long revision) {}

    /** @param duration how long the reading takes */
    LongReader(World world, Machine machine, Duration duration) {
        this.world = world;
        this.machine = machine;
        this.incarnation = machine.incarnation();
        this.pause = Duration.ofNanos(duration.toNanos() / PIECES);
        this.begun = world.clock().now();
    }

    void readBackup(KvorumMember member) {
        long least = member.keys().revision();
        var unused = member.maintenance()
                .snapshot(Caller.process())
                .thenAccept(snapshot -> world.loop().execute(() -> {
                    var content = ByteBuffer.allocate(Math.toIntExact(snapshot.sizeBytes()));
                    later(() -> readPiece(snapshot, content, least), snapshot::close);
                }));
    }

    private void readPiece(SnapshotContent snapshot, ByteBuffer content, long least) throws IOException {
        content.limit(Math.min(content.capacity(), content.position() + content.capacity() / PIECES + 1));
        while (content.hasRemaining()) {
            if (snapshot.read(content) < 0) {
                throw new IOException("the backup is shorter than announced");
            }
        }
        if (content.position() < content.capacity()) {
            later(() -> readPiece(snapshot, content, least), snapshot::close);
            return;
        }
        snapshot.close();
        var database = new Database(Bytes.copyOf(content.flip()).toByteArray());
        Response.Ranged state;
        try {
            state = database.state();
        } catch (IOException e) {
            world.violation("backup", "a backup of " + machine.name() + " is corrupt: " + e.getMessage());
            return;
        }
        if (state.revision() < least) {
            world.violation(
                    "backup",
                    machine.name() + " was at revision " + least + ", but its backup ends at " + state.revision());
        }
        world.trace().count("backups");
        world.recordState(begun, state);
        world.keep(new Backup(database, state.revision()));
    }

    void readKeys(KvorumMember member) {
        var all = KeyRange.all();
        var request = new RangeRequest(all.key(), all.end(), 0, 0, 0, 0, true, false, false, 0, 0, 0, 0);
        var unused = member.keys()
                .range(request, Caller.process())
                .thenAccept(result -> world.loop().execute(() -> {
                    var rows = (RangeResult.Rows) result;
                    later(() -> readPiece(rows, rows.kvs().iterator(), new ArrayList<>()), () -> {});
                }));
    }

    private void readPiece(RangeResult.Rows rows, Iterator<Bytes> pairs, List<Bytes> read) {
        for (int i = 0; i <= rows.kvs().size() / PIECES && pairs.hasNext(); i++) {
            read.add(pairs.next());
        }
        if (pairs.hasNext()) {
            later(() -> readPiece(rows, pairs, read), () -> {});
        } else {
            world.trace()
                    .count(
                            rows.kvs() instanceof org.kvorum.api.kv.StoredPairs
                                    ? "answers read in pieces"
                                    : "slow answers");
            world.recordState(begun, new Response.Ranged(rows.revision(), Translation.kvs(read), rows.count()));
        }
    }

    private interface Step {
        void run() throws IOException;
    }

    /** Runs a step after the pause, unless the process has ended. */
    private void later(Step step, Runnable release) {
        world.loop().schedule(pause, () -> {
            if (!machine.runs(incarnation)) {
                return;
            }
            try {
                step.run();
            } catch (CompactedException e) {
                // A received database has replaced the one with these pairs.
                release.run();
            } catch (IOException | RuntimeException | AssertionError e) {
                release.run();
                if (!machine.mayFail()) {
                    world.violation("long reader", "reading from " + machine.name() + " failed: " + World.stack(e));
                }
            }
        });
    }
}
