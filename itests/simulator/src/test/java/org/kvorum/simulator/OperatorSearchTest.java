// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A shallow part of {@code simulate --operator}. */
@Tag("full")
@Tag("gate")
final class OperatorSearchTest {
    private final Search search = new OperatorSearch();

    @Test
    void noSingleActionDoesHarm() {
        assertThat(failures(search.all(2).filter(sequence -> Sample.has(sequence, 7))))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "bootstrap grown,late m1,empty m1",
                "bootstrap grown manual,lead m2,late m1,empty m1",
                "bootstrap grown manual,lead m2,empty m1,wait 70",
                "bootstrap grown manual,empty m1",
                "bootstrap migrated manual,empty m1"
            })
    void emptiedMemberDoesNoHarm(String sequence) {
        assertThat(search.failure(List.of(sequence.split(",", -1)))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"empty m1 reboot m1/0/m2/10/m3", "lead m2,restored m1,wait 70"})
    void secondClusterDoesNotStopAnIntactQuorum(String mistake) {
        assertThat(failuresInGrownClusters(mistake)).isEmpty();
    }

    /** The sole voter must hear the real leader before it campaigns, whenever the streams try to connect. */
    @ParameterizedTest
    @ValueSource(strings = {"deny m1", "earlier m1 reboot m1/0/m3/3/m2", "lead m2", "restart all", "stop m1,wait 70"})
    void restoredMemberAcknowledgesNothingBesideTheRealLeader(String before) {
        assertThat(failuresInGrownClusters(before + ",restored m1")).isEmpty();
    }

    /** The flag has given one of the clusters its own ID, so Raft cannot stop the member, as it does in etcd. */
    @ParameterizedTest
    @ValueSource(strings = {"m1", "all"})
    void secondClusterStopsAfterAutoRepairIsRemoved(String members) {
        var sequences = Stream.of("empty m1", "restored m1")
                .flatMap(disk -> Stream.of(
                        "FLAG," + disk,
                        "FLAG,lead m2," + disk,
                        "FLAG,late m1," + disk,
                        "FLAG," + disk + " reboot m1/3/m2/0.3/m3",
                        disk + " reboot m3/3/m1/10/m2,FLAG m1/3/m2/0.3/m3",
                        "cut m1," + disk + ",FLAG,cut m1"))
                .map(actions -> "bootstrap grown," + actions.replace("FLAG", "auto-repair " + members))
                .map(actions -> List.of(actions.split(",", -1)));
        assertThat(failures(sequences)).isEmpty();
    }

    /** For a while, all three stores differ. Later, two agree, and the third member waits for an approval. */
    @ParameterizedTest
    @CsvSource({"cut, compacted", "stop, compacted", "cut, many"})
    void corruptAlarmDoesNotWaitForABlockedMember(String fault, String writes) {
        var sequences = Stream.of("m3/0/m1/10/m2", "m1/0/m3/3/m2", "m2/0.3/m3/0/m1", "m3/3/m2/0/m1")
                .map(order -> List.of(
                        "bootstrap etcd", fault + " m2", "earlier all " + order, "write " + writes, "restored m2"));
        assertThat(failures(sequences)).isEmpty();
    }

    /** m2 leads with a snapshot at the last index and term of m3. Only the hashes show that m3 has another history. */
    @Test
    void memberWhoseLogCannotBeComparedIsBlockedByItsHash() {
        var actions = "bootstrap etcd,other m1 reboot m1/3/m3/0/m2,earlier m2 reboot m3/0.3/m1/3/m2,cut all,"
                + "restored m2 reboot m2/0.3/m1/0.3/m3,restored m3";
        var sequence = List.of(actions.split(",", -1));
        assertThat(search.failure(sequence)).isEmpty();

        var cluster = OperatorSearch.run(sequence, 0, true);
        assertThat(cluster.hasMerged()).isTrue();
        assertThat(cluster.copyDisk(cluster.hosts.get(2))).containsKey(Path.of("/data/member/kvorum/finding"));
        assertThat(cluster.isAvailable()).isTrue();
        assertThat(cluster.kept()).isEqualTo(cluster.acknowledged());
    }

    /** The leader of the empty cluster stops the first two members that return. Its log is shorter, or longer. */
    @ParameterizedTest
    @ValueSource(strings = {"few", "many"})
    void volumesThatReturnOneByOneNeedNoOperator(String writes) {
        var cluster = new OperatedCluster(1, true);
        Stream.of("bootstrap kvorum manual", "empty all", "lead m3", "write " + writes)
                .forEach(cluster::perform);

        Stream.of("original m1", "original m2", "original m3").forEach(cluster::perform);

        assertThat(cluster.isAvailable()).isTrue();
        assertThat(cluster.kept()).containsAll(cluster.beforeWrongDisks());
        assertThat(cluster.violation()).isEmpty();
    }

    @Test
    void memberRestoredWithANewTokenGrowsBesideTheOldQuorum() {
        assertThat(failuresInGrownClusters("restore m1 beside-quorum new-token,write few,grow all"))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"force m1", "restore m1", "rebuild m2+m3", "stop m3,rebuild m1", "stop m3,rebuild m1 new-token"})
    void leftoverMemberDoesNotStopARecoveredCluster(String recovery) {
        assertThat(failuresInGrownClusters(recovery)).isEmpty();
    }

    /** With unchanged flags, m1 may only have lost its volume. compatibility.md lists this wait. */
    @Test
    void onlyAMemberWithAutoRepairWaitsForALeftoverOfTheSameBootstrap() {
        assertThat(search.check(List.of("bootstrap grown manual", "rebuild m1")))
                .isEmpty();
        assertThat(search.check(List.of("bootstrap grown", "rebuild m1")))
                .get()
                .asString()
                .startsWith("members do not serve");
    }

    @Test
    void noTwoActionsOnDisksDoHarm() {
        var onDisks = search.all(3)
                .filter(sequence -> sequence.stream()
                        .allMatch(action -> action.matches("(bootstrap|write|earlier|empty|other|restored) .*")));
        assertThat(failures(Stream.concat(
                        onDisks.filter(sequence -> Sample.has(sequence, 35)),
                        search.random(1, 10).limit(20 / Sample.EVERY))))
                .isEmpty();
    }

    /** Both histories have had the same number of elections. Raft cannot tell them apart, but the digests can. */
    @ParameterizedTest
    @CsvSource({"few, few", "few, many", "many, few"})
    void logsWithTheSameTermsAndOtherEntriesAreNotMerged(String real, String wrong) {
        var mistake = "bootstrap kvorum,snapshot all,stop all,start all,write " + real + ",earlier all,write " + wrong;
        assertThat(failures(Stream.of("m1", "m2", "m3")
                        .map(first -> List.of((mistake + ",original " + first).split(",", -1)))))
                .isEmpty();
    }

    /** Unless they compare their logs, m2 and m3 on wrong disks elect m1 in a term that they have used before. */
    @Test
    void wrongDisksElectNoSecondLeaderInOneTerm() {
        var actions = "bootstrap etcd,empty m1 reboot m2/0.3/m1/0/m3,auto-repair m1,empty m3,"
                + "other m2 reboot m3/0/m2/3/m1,other m3,empty m1,restored m3";
        var sequence = List.of(actions.split(",", -1));
        assertThat(search.failure(sequence)).isEmpty();

        var cluster = OperatorSearch.run(sequence, 0, true);
        assertThat(cluster.hasTwoHistories()).isFalse();
        assertThat(cluster.hadTwoLeadersInOneTerm()).isFalse();
        assertThat(cluster.recoversWithApprovals()).isTrue();
        assertThat(cluster.kept()).isEqualTo(cluster.acknowledged());
    }

    /** After a rollback of a majority, one WAL begins after the end of another. Only an operator can decide. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "bootstrap migrated,earlier m3,earlier m1,write compacted",
                "bootstrap restored,empty m2 reboot m1/0.3/m2/10/m3,snapshot all,write compacted,"
                        + "earlier all m3/10/m2/0/m1",
                "bootstrap etcd,cut m2,stop all,snapshot m1,other m1 reboot m1/0.3/m2/3/m3,deny all,wait 70,"
                        + "restored all m1/10/m3/10/m2,replace-if-empty m1,auto-repair m3,write compacted",
                "bootstrap etcd,empty all m2/3/m1/0/m3,original m1,restored m3,restored m2 reboot m2/3/m1/0.3/m3",
                "bootstrap etcd,stop m2,earlier m1,snapshot m3,earlier m1,start m2,write compacted,"
                        + "empty m2 reboot m2/0/m3/0.3/m1,earlier m2,original m1,restored m3",
                "bootstrap restored,write few,earlier m2,earlier all m2/0/m3/3/m1,original m1 reboot m2/0.3/m3/0.3/m1,"
                        + "write compacted,earlier m2 reboot m3/10/m2/10/m1,write compacted,"
                        + "earlier m2 reboot m2/0/m3/10/m1,auto-repair all m1/3/m2/10/m3"
            })
    void logsWithoutAnOverlapDoNoHarm(String sequence) {
        assertThat(search.failure(List.of(sequence.split(",", -1)))).isEmpty();
    }

    @Test
    void historyThatOnlyASnapshotHoldsIsKept() {
        var cluster = new OperatedCluster(1, true);
        Stream.of("bootstrap migrated", "earlier m3", "earlier m1", "write compacted")
                .forEach(cluster::perform);
        assertThat(cluster.hasLogBeyondTheLeader()).isFalse();
        assertThat(cluster.hasTwoHistories()).isFalse();
        cluster.perform("original all");
        assertThat(cluster.isAvailable()).isTrue();
        assertThat(cluster.recoversWithApprovals()).isFalse();
        assertThat(cluster.hasLogBeyondTheLeader()).isTrue();
        assertThat(cluster.hasTwoHistories()).isTrue();
        assertThat(cluster.kept()).hasSizeGreaterThan(120).isEqualTo(cluster.acknowledged());
    }

    private List<String> failuresInGrownClusters(String actions) {
        return failures(Stream.of("bootstrap grown,", "bootstrap grown manual,")
                .map(first -> List.of((first + actions).split(",", -1))));
    }

    private List<String> failures(Stream<List<String>> sequences) {
        return sequences.flatMap(sequence -> search.failure(sequence).stream()).toList();
    }
}
