// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.wal.Wal;
import org.kvorum.api.wal.WalFactory;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.PutRequest;
import org.kvorum.server.start.MemberParts;

/** A member whose disk does not answer. */
@Tag("full")
final class HangingDiskTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    /** The disks by the order in which the members were started. */
    private final List<Disk> disks = List.of(new Disk(), new Disk(), new Disk());

    private int started;

    @Test
    void aLeaderWithAHangingDiskIsReplaced() throws Exception {
        try (var cluster = new LocalCluster(directory).with(this::withDisk)) {
            cluster.found("a", "b", "c");
            var leader = cluster.leader();
            var follower = cluster.follower();
            var disk = disks.get(cluster.members().indexOf(leader));
            disk.hangs = new CountDownLatch(1);
            try {
                LocalCluster.put(follower, "first", "the followers have it on disk");
                var second = new PutRequest(Bytes.utf8("second"), Bytes.EMPTY, 0, false, false, false);
                var unused = follower.propose(second, Caller.process());

                LocalCluster.await(() -> follower.leader() != 0 && follower.leader() != leader.memberId());
                LocalCluster.put(follower, "third", "another leader takes it");
            } finally {
                disk.hangs.countDown();
            }
            LocalCluster.awaitKeys(leader, 3);
        }
    }

    private MemberParts withDisk(MemberParts parts) {
        return parts.with(
                disks.get(started++).around(WalFactory.class, parts.wals(), List.of(WalFactory.class, Wal.class)));
    }

    private static final class Disk implements Interceptor {
        /** The end of the time in which nothing is written. */
        volatile CountDownLatch hangs = new CountDownLatch(0);

        @Override
        public @Nullable Object intercept(String method, Callable<@Nullable Object> call) throws Exception {
            if (method.equals("append")) {
                hangs.await();
            }
            return call.call();
        }
    }
}
