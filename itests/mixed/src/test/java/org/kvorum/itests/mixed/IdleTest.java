// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.mixed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.itests.mixed.StaticClusterTest.put;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;

/**
 * etcd closes a stream that is silent for five seconds. The streams between two followers carry nothing but the
 * heartbeats of the link.
 */
@Needs(Program.ETCD)
class IdleTest {
    private static final Duration IDLE = Duration.ofSeconds(Long.getLong("kvorum.mixed.idle", 12));

    @TempDir
    Path directory;

    @Test
    void streamsOfAnIdleClusterStayOpen() throws Exception {
        var kinds = List.of(Kind.ETCD, Kind.KVORUM, Kind.ETCD);
        try (var cluster = MixedCluster.found(directory, kinds, kind -> MixedCluster.stableLeader())) {
            cluster.lead(cluster.first(Kind.ETCD));
            for (var member : cluster.members()) {
                put(member, "before", "v");
            }
            long before = lostStreams(cluster);

            Waiting.pause(IDLE);

            assertThat(lostStreams(cluster)).isEqualTo(before);
            put(cluster.first(Kind.KVORUM), "after", "v");
            cluster.checkEqual();
        }
    }

    private static long lostStreams(MixedCluster cluster) throws IOException {
        long lost = 0;
        for (var member : cluster.members()) {
            lost += member.logged("lost TCP streaming connection");
        }
        return lost;
    }
}
