// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.client.rpc.ResponseStream;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireReader;
import org.kvorum.bytes.wire.WireWriter;
import org.kvorum.command.LeaseGrantRequest;

/** Many renewals on one stream, with round trips of up to 40 ms between the members. */
class RenewalSimTest {

    private static final int LEASES = 50;
    private static final int RENEWALS = 3000;

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void renewalsShareRoundTripsAtEveryMemberAndKeepTheirOrder(long seed) {
        var cluster = new ScriptedCluster(
                Mixture.faults().and(Scenario.LATENCY, Duration.ofMillis(20)).of(seed), Sabotage.NONE);
        for (long id = 1; id < LEASES; id++) {
            assertThat(cluster.succeeds(cluster.leader().propose(new LeaseGrantRequest(ttl(id), id), Caller.process())))
                    .isTrue();
        }
        var random = new SplittableRandom(seed);
        for (var member : cluster.members()) {
            var edge = new SimEdge(cluster.machineOf(member), member, failure -> {
                throw new AssertionError(failure);
            });
            var expected = new ArrayList<String>();
            var responses = new Responses(new ArrayList<>());
            var requests = edge.channel.open(ApiMethod.LEASE_KEEP_ALIVE.path(), Map.of(), responses);
            random.longs(RENEWALS, 1, LEASES + 1).forEach(id -> {
                requests.next(new WireWriter(16).varint(1, id).toBytes());
                expected.add(id + " " + ttl(id));
            });
            requests.halfClosed();
            expected.add("end");

            cluster.runFor(Duration.ofSeconds(1));

            assertThat(responses.all().size()).isEqualTo(expected.size());
            assertThat(responses.all()).isEqualTo(expected);
        }
    }

    @Test
    void renewalsGoToTheNextLeaderWithoutATimeout() {
        var cluster = new ScriptedCluster(Mixture.faults().of(1), Sabotage.NONE);
        var silent = cluster.leader();
        assertThat(cluster.succeeds(silent.propose(new LeaseGrantRequest(60, 1), Caller.process())))
                .isTrue();
        var others =
                cluster.members().stream().filter(member -> !member.isLeader()).toList();
        cluster.machineOf(silent).pause(Duration.ofMinutes(1));
        var renewals = new ArrayList<CompletableFuture<Long>>();
        while (others.stream().noneMatch(KvorumMember::isLeader)) {
            others.forEach(member -> renewals.add(member.leases().renewLease(1, Caller.process())));
            cluster.runFor(Duration.ofMillis(50));
        }

        cluster.runFor(Duration.ofMillis(300));

        assertThat(renewals).isNotEmpty().allMatch(renewal -> renewal.getNow(0L) == 60);
    }

    /** The last lease does not exist. */
    private static long ttl(long id) {
        return id == LEASES ? 0 : 100 + id;
    }

    private record Responses(List<String> all) implements ResponseStream {
        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void send(Bytes response) {
            all.add(WireReader.findNumber(2, response) + " " + WireReader.findNumber(3, response));
        }

        @Override
        public void complete() {
            all.add("end");
        }

        @Override
        public void fail(RpcException error) {
            all.add(error.text());
        }
    }
}
