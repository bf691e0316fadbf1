// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.itests.support.Await.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.netty.buffer.PooledByteBufAllocator;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.api.member.StepProgress;
import org.kvorum.api.storage.SnapshotContent;
import org.kvorum.bytes.Bytes;
import org.kvorum.itests.support.FaultProxy;
import org.kvorum.raft.ConfState;
import org.kvorum.raft.Message;
import org.kvorum.raft.Snapshot;

final class SnapshotTransferTest {
    private static final long INDEX = 0x1234;
    private static final String NAME = "0000000000001234.snap.db";
    private static final long BIG = 50 << 20;

    @TempDir
    Path directory;

    @Test
    @Tag("full")
    void aLargeDatabaseArrivesCompletelyDuringOtherTraffic() throws IOException {
        try (var a = Node.patient(0xa, directory);
                var b = Node.patient(0xb, directory)) {
            Node.connect(a, b);
            a.reach(b);
            b.forgetful = true;
            var database = new Database(BIG, BIG);
            a.transport.sendSnapshot(snapshot(a, b), database);
            int sent = 0;
            while (a.snapshots.isEmpty()) {
                // the streams do not wait for the snapshot
                int before = b.received.get();
                a.heartbeat(b, sent++);
                await("a heartbeat passes", () -> b.received.get() > before);
            }
            assertThat(a.snapshots).containsExactly(true);
            assertThat(database.closed).hasValue(1);
            var file = b.snapDirectory.resolve(NAME);
            assertThat(Files.size(file)).isEqualTo(BIG);
            assertThat(checksum(file)).isEqualTo(checksum(new Database(BIG, BIG)));
            assertThat(a.failures).isEmpty();
        }
    }

    @Test
    void anIncompleteDatabaseIsRefused() throws IOException {
        var b = Node.start(0xb, directory);
        try (var a = Node.start(0xa, directory);
                b) {
            Node.connect(a, b);
            a.reach(b);
            b.forget();
            var database = new Database(BIG, 3 << 20);
            a.transport.sendSnapshot(snapshot(a, b), database);
            await("the failure is told", () -> !a.snapshots.isEmpty());
            assertThat(a.snapshots).containsExactly(false);
            assertThat(database.closed).hasValue(1);
        }
        assertNothingKept(b);
    }

    @Test
    @Tag("full")
    void aTransferThatBreaksSeveralTimesGoesOnWhereItWas() throws IOException {
        try (var a = Node.patient(0xa, directory);
                var b = Node.patient(0xb, directory);
                var toB = FaultProxy.to(b.port())) {
            toB.cutAfter(BIG / 5);
            a.transport.addPeer(b.id, List.of(toB.url()));
            var database = new Database(BIG, BIG);
            a.transport.sendSnapshot(snapshot(a, b), database);
            await("the outcome is told", () -> !a.snapshots.isEmpty());
            assertThat(a.snapshots).containsExactly(true);
            assertThat(database.rewound).hasValueGreaterThan(2);
            assertThat(database.closed).hasValue(1);
            assertThat(b.messages).containsExactly(snapshot(a, b));
            assertThat(names(b.snapDirectory)).containsExactly(NAME);
            assertThat(checksum(b.snapDirectory.resolve(NAME))).isEqualTo(checksum(new Database(BIG, BIG)));
        }
    }

    @Test
    void partsOfDifferentDatabasesAreRefused() throws IOException {
        try (var a = Node.patient(0xa, directory);
                var b = Node.patient(0xb, directory);
                var toB = FaultProxy.to(b.port())) {
            toB.cutAfter(BIG / 2);
            a.transport.addPeer(b.id, List.of(toB.url()));
            var database = new Database(BIG, BIG);
            database.fickle = true;
            a.transport.sendSnapshot(snapshot(a, b), database);
            await("the failure is told", () -> !a.snapshots.isEmpty());
            assertThat(a.snapshots).containsExactly(false);
            assertThat(database.rewound).hasPositiveValue();
            assertNothingKept(b);
        }
    }

    @Test
    void senderReleasesTheDatabaseIfThePeerStaysAway() throws IOException {
        try (var a = Node.hasty(0xa, directory);
                var b = Node.patient(0xb, directory);
                var toB = FaultProxy.to(b.port())) {
            toB.refuse();
            a.transport.addPeer(b.id, List.of(toB.url()));
            var database = new Database(BIG, BIG);
            a.transport.sendSnapshot(snapshot(a, b), database);
            await("the failure is told", () -> !a.snapshots.isEmpty());
            assertThat(a.snapshots).containsExactly(false);
            assertThat(database.closed).hasValue(1);
        }
    }

    @Test
    void transferFailsAtOnceIfThePeerCannotResume() throws IOException {
        // Like etcd, it has nothing for the question after the break.
        var peer = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        peer.createContext("/raft/snapshot", HttpExchange::close);
        peer.start();
        try (var a = Node.patient(0xa, directory)) {
            a.transport.addPeer(
                    0xb, List.of("http://127.0.0.1:" + peer.getAddress().getPort()));
            var database = new Database(BIG, BIG);
            a.transport.sendSnapshot(new Message.InstallSnapshot(0xb, a.id, 1, Snapshot.EMPTY), database);
            await("the failure is told", () -> !a.snapshots.isEmpty());
            assertThat(a.snapshots).containsExactly(false);
            assertThat(database.rewound).hasValue(0);
            assertThat(database.closed).hasValue(1);
        } finally {
            peer.stop(0);
        }
    }

    @Test
    void refusedSnapshotIsAFailure() throws IOException {
        try (var a = Node.start(0xa, directory);
                var b = Node.start(0xb, directory)) {
            b.removedIds.add(a.id);
            a.transport.addPeer(b.id, List.of(b.url()));
            a.transport.sendSnapshot(snapshot(a, b), new Database(3 << 20, 3 << 20));
            await("the failure is told", () -> !a.snapshots.isEmpty());
            assertThat(a.snapshots).containsExactly(false);
            assertThat(a.toldRemoved.get()).isPositive();
            assertNothingKept(b);
        }
    }

    @Test
    void snapshotToAnUnknownPeerIsAFailure() throws IOException {
        try (var a = Node.start(0xa, directory)) {
            var database = new Database(1, 1);
            a.transport.sendSnapshot(new Message.InstallSnapshot(0xdead, a.id, 1, Snapshot.EMPTY), database);
            await("the failure is told", () -> !a.snapshots.isEmpty());
            assertThat(a.snapshots).containsExactly(false);
            assertThat(database.closed).hasValue(1);
        }
    }

    @Test
    void snapshotAfterTheCloseIsReleased() throws IOException {
        var database = new Database(1, 1);
        var a = Node.start(0xa, directory);
        a.close();
        a.transport.sendSnapshot(new Message.InstallSnapshot(0xb, a.id, 1, Snapshot.EMPTY), database);
        assertThat(database.closed).hasValue(1);
    }

    @Test
    void pieceThatIsReadAfterTheCloseIsReleased() throws Exception {
        try (var b = Node.start(0xb, directory)) {
            var before = loops();
            var a = Node.start(0xa, directory);
            var loop = loops().stream()
                    .filter(thread -> !before.contains(thread))
                    .findFirst()
                    .orElseThrow();
            Node.connect(a, b);
            a.reach(b);
            var slow = new SlowDatabase();
            long pinned = PooledByteBufAllocator.DEFAULT.pinnedDirectMemory();
            a.transport.sendSnapshot(snapshot(a, b), slow);
            slow.asked.await();

            var closing = new Thread(a::close);
            closing.start();
            loop.join();
            slow.allowed.countDown();
            closing.join();

            assertThat(slow.closed).hasValue(1);
            await("the piece is let go", () -> PooledByteBufAllocator.DEFAULT.pinnedDirectMemory() <= pinned);
        }
    }

    @Test
    void receiverReportsItsProgress() throws IOException {
        try (var a = Node.start(0xa, directory);
                var b = Node.start(0xb, directory)) {
            Node.connect(a, b);
            a.reach(b);
            var slow = new SlowDatabase();
            slow.freeReads.set(1);
            a.transport.sendSnapshot(snapshot(a, b), slow);
            try {
                await("a part has arrived", () -> {
                    var progress = b.transport.incomingSnapshot();
                    return 0 < progress.receivedBytes()
                            && progress.receivedBytes() < BIG
                            && progress.totalBytes() == BIG;
                });
            } finally {
                slow.allowed.countDown();
            }
            await("the transfer has ended", () -> !a.snapshots.isEmpty());
            assertThat(b.transport.incomingSnapshot()).isEqualTo(StepProgress.NONE);
        }
    }

    private static Set<Thread> loops() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("kvorum-peers-"))
                .collect(Collectors.toSet());
    }

    @Test
    void leftoversAreDeletedAtStart() throws IOException {
        var snap = directory.resolve("a").resolve("snap");
        Files.createDirectories(snap);
        Files.writeString(snap.resolve("tmp0123456789abcdef.snap.db"), "half");
        Files.writeString(snap.resolve("0000000000000001.snap.db"), "whole");
        Files.writeString(snap.resolve("tmp1"), "somebody else's");
        try (var a = Node.start(0xa, directory)) {
            assertThat(a.snapDirectory.resolve("0000000000000001.snap.db")).exists();
            assertThat(a.snapDirectory.resolve("tmp1")).exists();
            assertThat(a.snapDirectory.resolve("tmp0123456789abcdef.snap.db")).doesNotExist();
        }
    }

    private static void assertNothingKept(Node node) {
        await("nothing is left", () -> names(node.snapDirectory).isEmpty());
        assertThat(node.messages).noneMatch(Message.InstallSnapshot.class::isInstance);
    }

    private static List<String> names(Path directory) {
        if (!Files.exists(directory)) {
            return List.of();
        }
        try (var files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).toList();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static Message.InstallSnapshot snapshot(Node from, Node to) {
        var state = ConfState.of(List.of(from.id, to.id), List.of());
        return new Message.InstallSnapshot(to.id, from.id, 3, new Snapshot(INDEX, 3, state, Bytes.utf8("{}")));
    }

    private static long checksum(Path file) throws IOException {
        var crc = new CRC32C();
        crc.update(Files.readAllBytes(file));
        return crc.getValue();
    }

    private static long checksum(Database database) {
        var crc = new CRC32C();
        var buffer = ByteBuffer.allocate(1 << 20);
        while (0 <= database.read(buffer)) {
            crc.update(buffer.flip());
            buffer.clear();
        }
        return crc.getValue();
    }

    /** A source that delivers its bytes only when the test allows it. */
    private static final class SlowDatabase implements SnapshotContent {
        final CountDownLatch asked = new CountDownLatch(1);
        final CountDownLatch allowed = new CountDownLatch(1);
        final AtomicInteger freeReads = new AtomicInteger();
        final AtomicInteger closed = new AtomicInteger();

        @Override
        public long sizeBytes() {
            return BIG;
        }

        @Override
        public int read(ByteBuffer target) {
            asked.countDown();
            try {
                if (freeReads.getAndDecrement() <= 0) {
                    allowed.await();
                }
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
            int count = target.remaining();
            target.position(target.limit());
            return count;
        }

        @Override
        public void rewind() {}

        @Override
        public void close() {
            closed.incrementAndGet();
        }
    }

    /** A source whose neighbouring bytes all differ, and that may end before its announced size. */
    private static final class Database implements SnapshotContent {
        private final long size;
        private final long actual;
        private long position;

        /** Whether it has other bytes after each rewind. */
        volatile boolean fickle;

        final AtomicInteger rewound = new AtomicInteger();
        final AtomicInteger closed = new AtomicInteger();

        Database(long size, long actual) {
            this.size = size;
            this.actual = actual;
        }

        @Override
        public long sizeBytes() {
            return size;
        }

        @Override
        public int read(ByteBuffer target) {
            if (position == actual) {
                return -1;
            }
            int count = (int) Math.min(target.remaining(), actual - position);
            int shift = fickle ? rewound.get() : 0;
            for (int i = 0; i < count; i++) {
                target.put((byte) (position * 31 + (position >> 8) + shift));
                position++;
            }
            return count;
        }

        @Override
        public void rewind() {
            position = 0;
            rewound.incrementAndGet();
        }

        @Override
        public void close() {
            closed.incrementAndGet();
        }
    }
}
