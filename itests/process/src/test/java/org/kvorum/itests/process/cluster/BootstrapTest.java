// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.itests.process.cluster.Asked.putSoon;
import static org.kvorum.itests.process.cluster.Asked.read;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The start of a cluster. */
@Tag("full")
class BootstrapTest {
    @TempDir
    private Path directory;

    @Test
    void memberWithAnotherTokenStaysApart() throws Exception {
        try (var cluster = KvorumCluster.prepare(directory, 3)) {
            var foreign = cluster.member(2);
            foreign.setUnit(foreign.unit().withToken("another-cluster"));
            cluster.members().forEach(ClusterMember::spawn);
            cluster.member(0).process().awaitReady();
            cluster.member(1).process().awaitReady();
            putSoon(cluster.member(0), "two", "are enough");
            foreign.awaitLine("due to cluster ID mismatch", KvorumCluster.TIMEOUT);
            cluster.member(0).awaitLine("\"msg\":\"request cluster ID mismatch\"", KvorumCluster.TIMEOUT);
            // After some seconds it serves clients, like etcd, but it never has a leader.
            assertThat(foreign.process().log()).noneMatch(line -> line.contains("elected leader"));
            assertThat(read(cluster.member(1), "two")).isEqualTo("are enough");
        }
    }

    @Test
    void initialClusterWithoutTheMemberIsRefused() throws Exception {
        try (var cluster = KvorumCluster.prepare(directory, 3)) {
            var member = cluster.member(0);
            var others = member.unit().initialCluster().replace(member.name() + "=", "other=");
            member.setUnit(member.unit().withInitialCluster(others, false));
            member.spawn();
            assertThat(member.process().awaitEnd(KvorumCluster.TIMEOUT)).isNotZero();
            assertThat(String.join("\n", member.process().log()))
                    .contains("couldn't find local name \\\"m1\\\" in the initial cluster configuration");
        }
    }
}
