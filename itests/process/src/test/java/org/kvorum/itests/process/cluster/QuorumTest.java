// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.itests.process.cluster.Asked.putSoon;
import static org.kvorum.itests.process.cluster.Asked.read;
import static org.kvorum.itests.process.cluster.Asked.readLocally;
import static org.kvorum.itests.process.cluster.KvorumCluster.bytes;
import static org.kvorum.itests.process.cluster.KvorumCluster.get;

import io.etcd.jetcd.Client;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.itests.support.Await;

/**
 * The number of members that a cluster can lose, and the effect of losing one more. The simulator has the other sizes.
 */
@Tag("full")
class QuorumTest {
    /**
     * The possible errors for a write without a majority: the first one if it was forwarded to a leader, the second one
     * if there was no leader any more.
     */
    private static final Pattern GIVEN_UP = Pattern.compile("etcdserver: request timed out|context deadline exceeded");

    @TempDir
    private Path directory;

    @Test
    void balancersAvoidAMemberThatHasNotJoined() throws Exception {
        try (var cluster = KvorumCluster.prepare(directory.resolve("waiting"), 3);
                var other = KvorumCluster.prepare(directory.resolve("serving"), 1)) {
            var waiting = cluster.member(0);
            waiting.spawn();
            other.startAll();
            Await.every(100)
                    .until(
                            "the client port",
                            () -> waiting.kvorumctl("", "endpoint", "status").contains("no leader"));
            var urls = new String[] {waiting.clientUrl(), other.member(0).clientUrl()};
            try (var client = Client.builder()
                    .endpoints(urls)
                    .loadBalancerPolicy("round_robin")
                    .build()) {
                for (int i = 0; i < 60; i++) {
                    get(client.getKVClient().put(bytes("k"), bytes("v")));
                }
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"3,1", "6,2"})
    void minorityMayBeLostAndOneMoreStopsWritesUntilItIsBack(int size, int tolerated) throws Exception {
        // without a leader, a follower fails a request after 5 s and two election timeouts
        try (var cluster =
                KvorumCluster.start(directory, size, "--heartbeat-interval", "100", "--election-timeout", "1000")) {
            putSoon(cluster.member(0), "all", "there");
            var leader = cluster.awaitLeader();
            var lost = new ArrayList<ClusterMember>();
            lost.add(leader);
            while (lost.size() < tolerated) {
                lost.add(cluster.anyBut(lost.toArray(ClusterMember[]::new)));
            }
            for (var member : lost) {
                member.kill();
            }
            for (var member : cluster.alive()) {
                putSoon(member, "with a minority lost", member.name());
            }

            var survivor = cluster.alive().get(0);
            long revision = putSoon(survivor, "last", "acknowledged");
            var oneMore = cluster.anyBut(survivor);
            oneMore.kill();
            lost.add(oneMore);
            var write = survivor.client().getKVClient().put(bytes("too late"), bytes("v"));
            var linearizable = survivor.client().getKVClient().get(bytes("last"));
            assertThat(readLocally(survivor, "all")).isEqualTo("there");
            Asked.assertRefused(GIVEN_UP, () -> get(write));
            Asked.assertRefused("etcdserver: ", () -> get(linearizable));

            lost.forEach(ClusterMember::spawn);
            lost.forEach(member -> member.process().awaitReady());
            for (var member : cluster.members()) {
                assertThat(read(member, "last")).isEqualTo("acknowledged");
                assertThat(read(member, "all")).isEqualTo("there");
            }
            assertThat(putSoon(survivor, "again", "v")).isGreaterThan(revision);
            Asked.assertSameHash(cluster);
        }
    }
}
