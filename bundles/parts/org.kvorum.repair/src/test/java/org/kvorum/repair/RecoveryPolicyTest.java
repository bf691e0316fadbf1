// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.kvorum.api.cluster.InitialCluster;
import org.kvorum.api.member.Damage;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RepairReport;
import org.kvorum.api.member.RepairReport.State;
import org.kvorum.api.member.Upkeep;
import org.kvorum.api.repair.Recovered;
import org.kvorum.api.transport.PeerCall;
import org.kvorum.api.transport.PeerClient;

/** The decisions of m3, in a cluster of m1, m2 and m3. The simulator runs them with real members. */
final class RecoveryPolicyTest {
    private static final long CLUSTER = 77;
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
    private static final Damage STORE = new Damage(Damage.Part.STORE, "a page is damaged");

    private final List<MemberInfo> members = new ArrayList<>(List.of(voter(1), voter(2), voter(3)));
    private final Map<Integer, Supplier<Peer>> peers = new TreeMap<>(Map.of(1, () -> running(1), 2, () -> running(2)));
    private final List<MemberInfo> vacancies = new ArrayList<>();
    private List<Integer> callers = List.of(1, 2);
    private @Nullable Damage damage;
    private int vainRebuilds;
    private boolean wanted;
    private boolean confirmed;
    private Facts.Turn turn = Facts.Turn.HELD;
    private @Nullable Set<Long> agreeing = Set.of(1L, 2L);
    private long announcedId;
    private Instant now = NOW;

    @Test
    void emptyMemberClaimsTheTurnComparesAndLeaves() {
        turn = Facts.Turn.NONE;
        agreeing = null;
        assertThat(decide()).isInstanceOf(Step.Claim.class);
        turn = Facts.Turn.CLAIMED;
        assertThat(decide()).isInstanceOf(Step.Compare.class);
        agreeing = Set.of(1L, 2L);
        assertThat(decide()).isInstanceOfSatisfying(Step.Leave.class, leave -> assertThat(leave.old())
                .isEqualTo(voter(3)));
    }

    @Test
    void membersThatHaveComparedThemselvesAreNotComparedAgain() {
        turn = Facts.Turn.CLAIMED;
        agreeing = null;
        confirmed = true;
        assertThat(decide()).isInstanceOf(Step.Leave.class);
    }

    @Test
    void nothingHappensWithoutAHealthyMajority() {
        peers.put(2, () -> new Peer(urls(2), report(2, State.DAMAGED), list(), true));
        assertWaits(
                "needs 2 healthy voters beside this one, and the cluster has 1; not healthy, or without a leader: m2");
        peers.put(2, () -> new Peer(urls(2), null, list(), false));
        damage = STORE;
        assertWaits("needs 2 healthy voters");
    }

    @Test
    void processThatIsNotCalledRemovesNobody() {
        callers = List.of(1);
        assertWaits("the member runs elsewhere");
    }

    @Test
    void dataOnWhichTheOthersDisagreeIsNotCopied() {
        agreeing = Set.of(1L);
        assertWaits("no majority of the members has the same hash");
    }

    @Test
    void memberDoesNotLeaveWithoutAPlaceAsALearner() {
        members.add(new MemberInfo(4, "m4", urls(4), urls(4), true));
        assertWaits("promote or remove m4");
    }

    @Test
    void lowerAddressGetsTheTurn() {
        turn = Facts.Turn.CLAIMED;
        peers.put(4, () -> idle(4, State.REPAIRING));
        assertThat(decide()).isInstanceOf(Step.Claim.class);
        peers.put(0, () -> idle(0, State.REPAIRING));
        assertWaits("one member is repaired at a time");
    }

    @Test
    void memberThatHasLeftAlreadyGoesFirst() {
        vacancies.add(voter(4));
        assertThat(decide()).as("it does not run").isInstanceOf(Step.Leave.class);
        peers.put(4, () -> idle(4, State.EMPTY));
        assertWaits("one member is repaired at a time; waiting for http://m4");
    }

    @Test
    void fourthRepairInARowIsHeldBack() {
        members.set(2, new MemberInfo(new RepairId(true, 3, NOW).toId(CLUSTER), "m3", urls(3), urls(3), false));
        turn = Facts.Turn.NONE;
        now = NOW.plusSeconds(14);
        assertThat(decide()).isInstanceOfSatisfying(Step.Wait.class, wait -> assertThat(wait.state())
                .isEqualTo(State.HELD_BACK));
        now = NOW.plusSeconds(15);
        assertThat(decide()).isInstanceOf(Step.Claim.class);
    }

    @Test
    void onlyAVacancyOrTheMembersFileLetsAMemberIn() {
        members.remove(2);
        assertWaits("the cluster has no member at http://m3");
        wanted = true;
        assertThat(addedId()).contains(new RepairId(true, 0, NOW));
        wanted = false;
        vacancies.add(voter(3));
        assertThat(addedId()).contains(new RepairId(true, 1, NOW));
    }

    @Test
    void learnerOfAnOperatorStaysALearner() {
        members.remove(2);
        vacancies.add(new MemberInfo(3, "m3", urls(3), urls(3), true));
        assertThat(addedId()).contains(new RepairId(false, 1, NOW));
    }

    @Test
    void unusedIdIsAnnouncedBeforeItIsTaken() {
        members.set(2, new MemberInfo(3, "", urls(3), List.of(), false));
        assertThat(decide()).isInstanceOf(Step.Announce.class);
        announcedId = 3;
        assertThat(decide()).isInstanceOf(Step.Announce.class);
        members.set(2, voter(3));
        assertThat(decide()).isEqualTo(new Step.Start(new Recovered.Join(3, CLUSTER, members)));
    }

    @Test
    void founderThatMayHaveVotedForASilentMemberIsReplaced() {
        members.set(2, new MemberInfo(3, "m3", urls(3), List.of(), false));
        members.addAll(List.of(voter(4), voter(5)));
        peers.put(4, () -> running(4));
        callers = List.of(1, 2, 4);
        agreeing = Set.of(1L, 2L, 4L);
        assertThat(decide()).isInstanceOf(Step.Leave.class);
        peers.put(5, () -> idle(5, State.EMPTY));
        assertThat(decide()).isInstanceOf(Step.Announce.class);
        peers.put(5, () -> running(5));
        assertThat(decide()).isInstanceOf(Step.Announce.class);
    }

    @Test
    void secondVoterStartsAlthoughTheFirstIsNoMajority() {
        members.remove(1);
        members.set(1, new MemberInfo(3, "", urls(3), List.of(), false));
        peers.remove(2);
        peers.put(1, () -> new Peer(urls(1), null, list(), false));
        assertThat(decide()).isEqualTo(new Step.Start(new Recovered.Join(3, CLUSTER, members)));
    }

    @Test
    void storeComesFromKvorumThenFromTheLogAndAtLastTheMemberIsReplaced() {
        damage = STORE;
        assertThat(decide()).isEqualTo(new Step.Fetch(voter(2)));
        peers.replaceAll((number, peer) -> () -> new Peer(urls(number), null, list(), true));
        assertThat(decide()).isInstanceOf(Step.Replay.class);
        vainRebuilds = 1;
        assertThat(decide()).isInstanceOf(Step.Leave.class);
    }

    @Test
    void foundersWaitForAllAndNameThem() {
        callers = List.of();
        peers.clear();
        peers.put(1, () -> idle(1, State.EMPTY));
        assertWaits("waiting for m2 (http://m2)");
        var blank = new RepairReport(2, State.HEALTHY, "", 5, true, 3, 1, false, false, List.of(), Upkeep.NONE);
        peers.put(2, () -> new Peer(urls(2), blank, list(), false));
        assertThat(decide()).isEqualTo(new Step.Convince(5));
    }

    @Test
    void idsOfOperatorsAreNotTakenForThoseOfRepairs() {
        var id = new RepairId(true, 2, NOW);
        assertThat(RepairId.of(id.toId(CLUSTER), CLUSTER)).contains(id);
        assertThat(RepairId.of(id.toId(CLUSTER), CLUSTER + 1)).isEmpty();
        assertThat(new Random(1).longs(100_000))
                .allMatch(other -> RepairId.of(other, CLUSTER).isEmpty());
    }

    @Test
    void pausesGrowEndAfterACalmTimeAndOutlastNoJumpOfTheClock() {
        assertThat(IntStream.of(2, 3, 4, 5, 15)
                        .mapToObj(repairs -> new Streak(repairs, NOW).pause().toSeconds()))
                .containsExactly(0L, 15L, 30L, 60L, 3600L);
        var streak = new Streak(5, NOW);
        assertThat(streak.plus(NOW.plus(Duration.ofHours(7))).repairs()).isEqualTo(1);
        assertThat(streak.holdsBack(NOW.minusSeconds(3600), Duration.ofSeconds(59)))
                .isTrue();
        assertThat(streak.holdsBack(NOW.minusSeconds(3600), Duration.ofSeconds(60)))
                .isFalse();
    }

    private Optional<RepairId> addedId() {
        return RepairId.of(((Step.Add) decide()).learner().id(), CLUSTER);
    }

    private void assertWaits(String reason) {
        assertThat(decide()).isInstanceOfSatisfying(Step.Wait.class, wait -> assertThat(wait.reason())
                .contains(reason));
    }

    private Step decide() {
        var calls = members.stream()
                .filter(member -> member.peerUrls().equals(urls(3)))
                .flatMap(own -> callers.stream().map(from -> new PeerCall(CLUSTER, from, own.id(), urls(from))))
                .toList();
        return RecoveryPolicy.decide(new Facts(
                new Facts.Self(
                        "m3",
                        urls(3),
                        true,
                        true,
                        wanted,
                        1,
                        damage,
                        damage == null ? 0 : 3,
                        Streak.NONE,
                        vainRebuilds),
                new Facts.Progress(0, Duration.ZERO, turn, agreeing, null, announcedId, Facts.Backup.NONE),
                new InitialCluster(CLUSTER, List.of(voter(1), voter(2), voter(3))),
                calls,
                peers.values().stream().map(Supplier::get).toList(),
                now,
                Duration.ZERO));
    }

    private Peer running(int number) {
        return new Peer(urls(number), report(number, State.HEALTHY), list(), true);
    }

    private static Peer idle(int number, State state) {
        return new Peer(urls(number), RepairReport.idle(state, "", true), null, false);
    }

    private RepairReport report(long id, State state) {
        return new RepairReport(id, state, "", 2, false, 100, 50, id == 2, confirmed, vacancies, Upkeep.NONE);
    }

    private PeerClient.MemberList list() {
        return new PeerClient.MemberList(CLUSTER, members);
    }

    private static MemberInfo voter(int number) {
        return new MemberInfo(number, "m" + number, urls(number), urls(number), false);
    }

    private static List<String> urls(int number) {
        return List.of("http://m" + number);
    }
}
