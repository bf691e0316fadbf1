// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.kvorum.api.cluster.InitialCluster;
import org.kvorum.api.extension.RecoveryOutcome;
import org.kvorum.api.member.Corruption;
import org.kvorum.api.member.MaintenanceStatus;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RepairReport;
import org.kvorum.api.member.RepairReport.State;
import org.kvorum.api.member.Replacement;
import org.kvorum.api.member.StepProgress;
import org.kvorum.api.transport.LogDigest;
import org.kvorum.api.transport.PeerCall;
import org.kvorum.api.transport.PeerClient;
import org.kvorum.api.transport.PeerObservation;

/** The decisions of m3, in a cluster of m1, m2 and m3. The simulator runs them with real members. */
final class RecoveryPolicyTest {
    private static final long CLUSTER = 77;
    private static final long OTHER_CLUSTER = 1L << 40;
    private static final long TOKEN = 5;
    private static final InitialCluster INITIAL = new InitialCluster(CLUSTER, List.of(voter(1), voter(2), voter(3)));
    private static final Corruption REMOVED = new Corruption(Corruption.Part.MEMBERSHIP, "removed");
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
    private static final Corruption STORE = new Corruption(Corruption.Part.STORE, "a page is corrupt");

    private final List<MemberInfo> members = new ArrayList<>(List.of(voter(1), voter(2), voter(3)));
    private final Map<Integer, Supplier<PeerObservation>> peers =
            new TreeMap<>(Map.of(1, () -> running(1), 2, () -> running(2)));
    private final List<MemberInfo> pendingReplacements = new ArrayList<>();
    private List<Integer> callers = List.of(1, 2);
    private @Nullable Corruption corruption;
    private boolean wanted;
    private boolean confirmed;
    private Phase phase = new Phase.Repairing();
    private @Nullable Set<Long> agreeing = Set.of(1L, 2L);
    private final Map<Long, Replacement> replacements = new HashMap<>();
    private final Set<Long> forcedOut = new HashSet<>();
    private final Set<Long> approved = new HashSet<>();
    private RecoveryInput.Files files = RecoveryInput.Files.WITH_WAL;
    private String name = "m3";
    private Flags flags = new Flags(INITIAL, TOKEN, false, false, true, true);
    private long dataCluster = CLUSTER;
    private long dataMember = 3;
    private long freeBytes = Long.MAX_VALUE;
    private RepairState state = RepairState.NONE;
    private Instant now = NOW;

    @Test
    void emptyMemberClaimsTheTurnComparesAndLeaves() {
        phase = new Phase.Waiting();
        agreeing = null;
        assertThat(decide()).isInstanceOf(RecoveryStep.Claim.class);
        phase = new Phase.Claiming();
        assertThat(decide()).isInstanceOf(RecoveryStep.Compare.class);
        agreeing = Set.of(1L, 2L);
        assertThat(decide())
                .isInstanceOfSatisfying(
                        RecoveryStep.Leave.class,
                        leave -> assertThat(leave.old()).isEqualTo(voter(3)));
    }

    @Test
    void membersThatHaveComparedThemselvesAreNotComparedAgain() {
        phase = new Phase.Claiming();
        agreeing = null;
        confirmed = true;
        assertThat(decide()).isInstanceOf(RecoveryStep.Leave.class);
    }

    @Test
    void nothingHappensWithoutAHealthyMajority() {
        peers.put(2, () -> new PeerObservation(urls(2), report(2, State.CORRUPT), list(), true));
        assertWaits("a quorum of 2 healthy voters besides this member, but the cluster has 1; unhealthy or"
                + " without a leader: m2");
        peers.put(2, () -> new PeerObservation(urls(2), null, list(), false));
        corruption = STORE;
        assertWaits("a quorum of 2 healthy voters");
    }

    @Test
    void processThatIsNotCalledRemovesNobody() {
        callers = List.of(1);
        assertWaits("the member is running elsewhere");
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
        phase = new Phase.Claiming();
        peers.put(4, () -> idle(4, State.REPAIRING));
        assertThat(decide()).isInstanceOf(RecoveryStep.Claim.class);
        peers.put(0, () -> idle(0, State.REPAIRING));
        assertWaits("one member is repaired at a time");
    }

    @Test
    void memberThatHasLeftAlreadyGoesFirst() {
        pendingReplacements.add(voter(4));
        assertThat(decide()).as("it does not run").isInstanceOf(RecoveryStep.Leave.class);
        peers.put(4, () -> idle(4, State.EMPTY));
        assertWaits("one member is repaired at a time; waiting for http://m4");
    }

    @Test
    void fourthRepairInARowIsDelayed() {
        replacements.put(3L, new Replacement(true, 3, NOW));
        phase = new Phase.Waiting();
        now = NOW.plusSeconds(14);
        assertThat(decide())
                .isInstanceOfSatisfying(
                        RecoveryStep.Wait.class,
                        wait -> assertThat(wait.state()).isEqualTo(State.BACKOFF));
        now = NOW.plusSeconds(15);
        assertThat(decide()).isInstanceOf(RecoveryStep.Claim.class);
    }

    @Test
    void onlyAPendingReplacementOrTheMembersFileLetsAMemberIn() {
        members.remove(2);
        assertWaits("the cluster has no member at http://m3");
        wanted = true;
        assertThat(addedMark()).isEqualTo(new Replacement(true, 0, NOW));
        wanted = false;
        pendingReplacements.add(voter(3));
        assertThat(addedMark()).isEqualTo(new Replacement(true, 1, NOW));
    }

    @Test
    void learnerOfAnOperatorStaysALearner() {
        members.remove(2);
        pendingReplacements.add(new MemberInfo(3, "m3", urls(3), urls(3), true));
        assertThat(addedMark()).isEqualTo(new Replacement(false, 1, NOW));
    }

    @Test
    void unusedIdIsAnnouncedBeforeItIsTaken() {
        members.set(2, new MemberInfo(3, "", urls(3), List.of(), false));
        assertThat(decide()).isInstanceOf(RecoveryStep.Announce.class);
        phase = new Phase.Announced(3);
        assertThat(decide()).isInstanceOf(RecoveryStep.Announce.class);
        members.set(2, voter(3));
        assertThat(decide()).isEqualTo(new RecoveryStep.Start(new RecoveryOutcome.Join(3, CLUSTER, members)));
    }

    @Test
    void initialMemberThatMayHaveVotedForASilentMemberIsReplaced() {
        members.set(2, new MemberInfo(3, "m3", urls(3), List.of(), false));
        members.addAll(List.of(voter(4), voter(5)));
        peers.put(4, () -> running(4));
        callers = List.of(1, 2, 4);
        agreeing = Set.of(1L, 2L, 4L);
        assertThat(decide()).isInstanceOf(RecoveryStep.Leave.class);
        peers.put(5, () -> idle(5, State.EMPTY));
        assertThat(decide()).isInstanceOf(RecoveryStep.Announce.class);
        var voting = new RepairReport(
                0,
                State.CORRUPT,
                "",
                2,
                false,
                RepairReport.Data.NONE,
                false,
                false,
                RepairReport.Cluster.of(0),
                MaintenanceStatus.NONE,
                StepProgress.NONE,
                Optional.empty());
        peers.put(5, () -> new PeerObservation(urls(5), voting, null, false));
        assertThat(decide()).as("a member without a store may be a candidate").isInstanceOf(RecoveryStep.Leave.class);

        peers.put(5, () -> running(5));
        assertThat(decide()).isInstanceOf(RecoveryStep.Announce.class);
    }

    @Test
    void secondVoterStartsAlthoughTheFirstIsNoMajority() {
        members.remove(1);
        members.set(1, new MemberInfo(3, "", urls(3), List.of(), false));
        peers.remove(2);
        peers.put(1, () -> new PeerObservation(urls(1), null, list(), false));
        assertThat(decide()).isEqualTo(new RecoveryStep.Start(new RecoveryOutcome.Join(3, CLUSTER, members)));
    }

    @Test
    void storeComesFromKvorumThenFromTheLogAndAtLastTheMemberIsReplaced() {
        corruption = STORE;
        assertThat(decide()).isEqualTo(new RecoveryStep.Fetch(voter(2)));
        peers.replaceAll((number, peer) -> () -> new PeerObservation(urls(number), null, list(), true));
        assertThat(decide()).isInstanceOf(RecoveryStep.Replay.class);
        state = state.rebuilt(NOW);
        assertThat(decide()).isInstanceOf(RecoveryStep.Leave.class);
    }

    @Test
    void initialMembersWaitForAllAndNameThem() {
        callers = List.of();
        peers.clear();
        peers.put(1, () -> idle(1, State.EMPTY));
        assertWaits("waiting for m2 (http://m2)");
        members.replaceAll(each -> new MemberInfo(each.id(), each.name(), each.peerUrls(), List.of(), false));
        var blank = new RepairReport(
                2,
                State.HEALTHY,
                "",
                5,
                true,
                RepairReport.Data.NONE,
                false,
                false,
                RepairReport.Cluster.of(CLUSTER),
                MaintenanceStatus.NONE,
                StepProgress.NONE,
                Optional.empty());
        peers.put(2, () -> new PeerObservation(urls(2), blank, list(), false));
        assertThat(decide()).isEqualTo(new RecoveryStep.Convince(5, CLUSTER));
    }

    @Test
    void processWithAnotherNameOrOtherFlagsRemovesNobody() {
        name = "test";
        assertBlocked("expects member m3 at this address, but --name is test");

        name = "m3";
        var alone = new InitialCluster(OTHER_CLUSTER, List.of(voter(3)));
        flags = new Flags(alone, TOKEN, false, false, true, true);
        assertBlocked("do not match cluster 4d");

        var otherToken =
                new InitialCluster(OTHER_CLUSTER, List.of(new MemberInfo(11, "m1", urls(1), List.of(), false)));
        flags = new Flags(otherToken, TOKEN + 1, false, true, true, true);
        assertBlocked("do not match cluster 4d");

        members.remove(2);
        pendingReplacements.add(voter(3));
        assertBlocked("do not match cluster 4d");
    }

    @Test
    void flagsOfAClusterThatHasGrownNeedItsTokenOrComeFromMemberAdd() {
        var grown = new InitialCluster(OTHER_CLUSTER, List.of(new MemberInfo(11, "m1", urls(1), List.of(), false)));
        flags = new Flags(grown, TOKEN, false, false, true, true);
        assertThat(decide()).isInstanceOf(RecoveryStep.Leave.class);

        flags = new Flags(grown, TOKEN + 1, false, true, false, true);
        assertThat(decide()).isInstanceOf(RecoveryStep.Leave.class);
    }

    @Test
    void dataOfAnotherClusterOrMemberIsKept() {
        corruption = STORE;
        dataCluster = CLUSTER + 1;
        assertNeedsApproval("belongs to cluster 4e, but the other members belong to 4d");

        dataCluster = CLUSTER;
        dataMember = 1;
        assertNeedsApproval("belongs to member m1");

        dataMember = 3;
        corruption = new Corruption(Corruption.Part.HISTORY, "diverged");
        assertNeedsApproval("may hold the only copy");
    }

    @Test
    void emptyMemberDoesNotChooseBetweenTwoClusters() {
        peers.put(4, () -> new PeerObservation(urls(4), null, new PeerClient.MemberList(CLUSTER + 1, members), true));
        assertBlocked("members of different clusters (4d and 4e)");

        corruption = STORE;
        assertThat(decide()).as("its data has chosen").isInstanceOf(RecoveryStep.Fetch.class);
    }

    @Test
    void removedDataIsReplacedOnlyIfTheClusterExpectsAMemberHere() {
        corruption = REMOVED;
        assertBlocked("others still list it");

        dataMember = 33;
        approved.add(assertNeedsApproval("which the cluster does not list"));
        assertThat(decide()).isInstanceOf(RecoveryStep.Leave.class);

        members.remove(2);
        assertThat(decide()).isEqualTo(new RecoveryStep.Start(new RecoveryOutcome.Removed()));

        wanted = true;
        approved.add(assertNeedsApproval("which the cluster does not list"));
        assertThat(decide()).isInstanceOf(RecoveryStep.Add.class);
        approved.clear();

        forcedOut.add(33L);
        assertNeedsApproval("was recreated with --force-new-cluster");
    }

    @Test
    void repairDoesNotBeginWithoutFreeSpace() {
        corruption = STORE;
        phase = new Phase.Waiting();
        freeBytes = 4095;
        assertBlocked("needs 4096 bytes of free space");
    }

    @Test
    void replacementContinuesBesideEtcdAfterARestart() {
        members.remove(2);
        peers.replaceAll((number, peer) -> () -> new PeerObservation(urls(number), null, list(), true));
        state = state.replacing(CLUSTER, 3, new Replacement(true, 1, NOW));
        assertThat(addedMark()).isEqualTo(new Replacement(true, 1, NOW));
    }

    @Test
    void pausesGrowEndAfterACalmTimeAndOutlastNoJumpOfTheClock() {
        assertThat(IntStream.of(2, 3, 4, 5, 15)
                        .mapToObj(repairs ->
                                new RepairBackoff(repairs, NOW).pause().toSeconds()))
                .containsExactly(0L, 15L, 30L, 60L, 3600L);
        var streak = new RepairBackoff(5, NOW);
        assertThat(streak.plus(NOW.plus(Duration.ofHours(7))).repairs()).isEqualTo(1);
        assertThat(streak.holdsBack(NOW.minusSeconds(3600), Duration.ofSeconds(59)))
                .isTrue();
        assertThat(streak.holdsBack(NOW.minusSeconds(3600), Duration.ofSeconds(60)))
                .isFalse();
    }

    /** Tries every finding, owner and member list. */
    @Test
    void onlyTheCorruptWalOfTheExpectedMemberIsQuarantinedWithoutAnApproval() {
        flags = new Flags(INITIAL, TOKEN, false, false, true, false);
        wanted = true;
        for (var listed : List.of(voter(3), new MemberInfo(3, "", urls(3), List.of(), true), voter(4))) {
            members.set(2, listed);
            for (var part : Corruption.Part.values()) {
                for (int bits = 0; bits < 16; bits++) {
                    corruption = (bits & 1) == 0 ? new Corruption(part, "") : new Corruption(part, "", true);
                    dataCluster = CLUSTER + (bits & 2);
                    dataMember = 3L + (bits & 4);
                    files = (bits & 8) == 0 ? RecoveryInput.Files.WITH_WAL : RecoveryInput.Files.WITHOUT_WAL;
                    boolean automatic = listed.id() == 3
                            && (part == Corruption.Part.STORE ? bits <= 1 : part == Corruption.Part.LOG && bits == 0);
                    assertThat(decide() instanceof RecoveryStep.Change)
                            .as("%s, %s, %s", listed, part, bits)
                            .isEqualTo(automatic);
                }
            }
        }
    }

    private long assertNeedsApproval(String reason) {
        var request = (RecoveryStep.RequestApproval) decide();
        assertThat(request.state()).isEqualTo(State.BLOCKED);
        assertThat(request.reason()).contains(reason);
        return request.token();
    }

    private void assertBlocked(String reason) {
        assertWaits(reason);
        assertThat(((RecoveryStep.Wait) decide()).state()).isEqualTo(State.BLOCKED);
    }

    private Replacement addedMark() {
        return ((RecoveryStep.Add) decide()).mark();
    }

    private void assertWaits(String reason) {
        assertThat(decide())
                .isInstanceOfSatisfying(
                        RecoveryStep.Wait.class,
                        wait -> assertThat(wait.reason()).contains(reason));
    }

    private RecoveryStep decide() {
        var calls = members.stream()
                .filter(member -> member.peerUrls().equals(urls(3)))
                .flatMap(own -> callers.stream().map(from -> new PeerCall(CLUSTER, from, own.id(), urls(from))))
                .toList();
        return RecoveryPolicy.decide(new RecoveryInput(
                new RecoveryInput.Self(
                        name,
                        urls(3),
                        flags,
                        true,
                        wanted ? INITIAL.members() : List.of(),
                        1,
                        corruption,
                        new RecoveryInput.Data(
                                corruption == null ? state.clusterId() : dataCluster,
                                corruption == null ? 0 : dataMember,
                                STORE.equals(corruption),
                                freeBytes,
                                state,
                                corruption == null ? RecoveryInput.Files.NONE : files,
                                LogDigest.NONE,
                                List.of())),
                new RecoveryInput.Progress(phase, 0, 1, 9, agreeing, RecoveryInput.Backup.NONE),
                // The discovery runs only while no cluster is seen.
                callers.isEmpty() ? flags.initial() : null,
                calls,
                peers.values().stream().map(Supplier::get).toList(),
                Map.of(),
                now,
                Duration.ZERO));
    }

    private PeerObservation running(int number) {
        return new PeerObservation(urls(number), report(number, State.HEALTHY), list(), true);
    }

    private static PeerObservation idle(int number, State state) {
        return new PeerObservation(urls(number), RepairReport.withoutData(state, "", true, 0), null, false);
    }

    private RepairReport report(long id, State state) {
        return new RepairReport(
                id,
                state,
                "",
                2,
                false,
                new RepairReport.Data(100, 50, true, 4096),
                id == 2,
                confirmed,
                new RepairReport.Cluster(CLUSTER, TOKEN, pendingReplacements, replacements, forcedOut, approved),
                MaintenanceStatus.NONE,
                StepProgress.NONE,
                Optional.empty());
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
