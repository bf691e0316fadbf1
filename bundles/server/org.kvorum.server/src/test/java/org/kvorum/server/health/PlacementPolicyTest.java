// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.kvorum.api.member.ClusterHealth;
import org.kvorum.api.member.MemberHealth;
import org.kvorum.api.member.MemberHealth.Link;
import org.kvorum.api.member.MemberHealth.Quality;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.server.health.PlacementPolicy.Reason;
import org.kvorum.server.health.PlacementPolicy.Transfer;

/** Generated clusters of two to seven members, with learners and etcd members. */
final class PlacementPolicyTest {
    private static final int SEEDS = 3000;

    /** The same seed gives the same members and links with every leader. */
    private static ClusterHealth cluster(long seed, long leader) {
        var random = new SplittableRandom(seed);
        int size = random.nextInt(2, 8);
        var members = new ArrayList<MemberInfo>();
        var reports = new HashMap<Long, MemberHealth>();
        var all = new HashMap<Set<Long>, Link>();
        for (long id = 1; id <= size; id++) {
            members.add(new MemberInfo(id, "m" + id, List.of(), List.of(), 1 < id && random.nextInt(8) == 0));
            var links = new HashMap<Long, Link>();
            for (long other = 1; other <= size; other++) {
                if (other != id) {
                    links.put(
                            other,
                            all.computeIfAbsent(
                                    Set.of(id, other),
                                    pair -> new Link(
                                            random.nextInt(4) == 0
                                                    ? List.of(Quality.values()).get(random.nextInt(6))
                                                    : Quality.GOOD,
                                            1L << random.nextInt(9))));
                }
            }
            long write = 1L << random.nextInt(10);
            var progress = new MemberHealth.Progress(1, 1, 0, 0, write, write < 100 ? 0 : 5000, 1000);
            reports.put(
                    id,
                    random.nextInt(10) == 0
                            ? MemberHealth.unmeasured(id, 1, 1)
                            : new MemberHealth(
                                    id,
                                    1,
                                    1,
                                    leader,
                                    random.nextInt(4),
                                    false,
                                    false,
                                    0,
                                    0,
                                    progress,
                                    links,
                                    Optional.empty()));
        }
        return new ClusterHealth(members, reports);
    }

    private static List<Transfer> transfers(ClusterHealth view, long leader) {
        return new PlacementPolicy(view, report(view, leader)).transfers();
    }

    private static MemberHealth report(ClusterHealth view, long id) {
        return Objects.requireNonNull(view.reports().get(id));
    }

    private static long unreachable(ClusterHealth view, long id) {
        return view.voters().stream()
                .filter(other -> view.link(id, other).quality().isBroken())
                .count();
    }

    @Test
    void theLeadershipNeverReturnsWhileNothingChanges() {
        for (long seed = 0; seed < SEEDS; seed++) {
            var led = new LinkedHashSet<Long>();
            for (long leader = 1; leader != 0; ) {
                assertThat(led.add(leader))
                        .as("seed %d returns to %d after %s", seed, leader, led)
                        .isTrue();
                var next = transfers(cluster(seed, leader), leader);
                leader = next.isEmpty() ? 0 : next.get(0).to();
            }
        }
    }

    @Test
    void noTransferCutsOffAVoterOrGuessesAboutEtcd() {
        var reasons = EnumSet.noneOf(Reason.class);
        for (long seed = 0; seed < SEEDS; seed++) {
            var view = cluster(seed, 1);
            for (var transfer : transfers(view, 1)) {
                reasons.add(transfer.reason());
                assertThat(view.voters()).contains(transfer.to());
                assertThat(unreachable(view, transfer.to()))
                        .as("seed %d", seed)
                        .isLessThanOrEqualTo(unreachable(view, 1));
                if (!report(view, 1).isMeasured()
                        || !report(view, transfer.to()).isMeasured()) {
                    assertThat(transfer.reason()).as("seed %d", seed).isEqualTo(Reason.PRIORITY);
                }
            }
        }
        assertThat(reasons).containsExactly(Reason.values());
    }

    @Test
    void theToleranceIsOneLessThanTheSmallestFatalSetOfFailures() {
        for (long seed = 0; seed < SEEDS / 10; seed++) {
            var view = cluster(seed, 1);
            int fatal = IntStream.range(0, 1 << 8)
                    .filter(failed -> {
                        var rest = view.voters().stream()
                                .filter(id -> ((failed >> id) & 1) == 0)
                                .toList();
                        return rest.stream()
                                .allMatch(one -> 2
                                                * rest.stream()
                                                        .filter(other -> !view.link(one, other)
                                                                .quality()
                                                                .isFaulty())
                                                        .count()
                                        <= view.voters().size());
                    })
                    .map(Integer::bitCount)
                    .min()
                    .orElseThrow();
            assertThat(view.failureTolerance(view::works)).as("seed %d", seed).isEqualTo(Math.max(0, fatal - 1));
        }
    }
}
