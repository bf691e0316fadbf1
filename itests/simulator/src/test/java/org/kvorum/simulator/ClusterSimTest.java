// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.simulator.Mixture.faults;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.env.system.SystemEnvironment;

/** Runs the same seeds in every build. New ones are for the program {@code simulate}. */
final class ClusterSimTest {
    private static final int SEEDS = 32;

    /** A sample for the default tier. */
    @ParameterizedTest
    @ValueSource(longs = {SEEDS + 1, SEEDS + 2, SEEDS + 3})
    void everyModeKeepsItsGuarantees(long seed) {
        for (var scenario :
                List.of(Scenario.of(seed), Scenario.ofRepair(seed), Scenario.ofBackup(seed), Scenario.ofClient(seed))) {
            assertThat(Run.of(scenario, Sabotage.NONE, false).violations())
                    .as("%s", scenario)
                    .isEmpty();
        }
    }

    @Test
    @Tag("full")
    void keepsItsGuaranteesDespiteFaults() {
        var statistics = new Statistics(new SystemEnvironment().ticker());
        for (long seed = 1; seed <= SEEDS; seed++) {
            long cpu = Statistics.cpuNanos();
            var report = Run.of(Scenario.of(seed), Sabotage.NONE, false);
            statistics.add(report, Statistics.cpuNanos() - cpu);
            assertThat(report.violations())
                    .as("replay: itests/simulator/simulate --seed " + seed)
                    .isEmpty();
        }
        // Shown in the build's log.
        Simulate.say(statistics.line());
        assertThat(statistics.hasTooManyUndecided()).as(statistics.line()).isFalse();
    }

    @Test
    @Tag("full")
    void endsWholeWithoutHelp() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            assertThat(Run.of(Scenario.ofRepair(seed), Sabotage.NONE, false).violations())
                    .as("replay: itests/simulator/simulate --repair --seed " + seed)
                    .isEmpty();
        }
    }

    @Test
    @Tag("full")
    void restoresAnyPointInTime() {
        for (long seed = 1; seed <= SEEDS / 2; seed++) {
            assertThat(Run.of(Scenario.ofBackup(seed), Sabotage.NONE, false).violations())
                    .as("replay: itests/simulator/simulate --backup --seed " + seed)
                    .isEmpty();
        }
    }

    /** A member that is restored, and loses its ancestry before it has written to the backup. */
    @Test
    @Tag("full")
    void backupResumesWhenTheAncestryIsBack() {
        var mixture = Mixture.backups(Fault.WRONG_FILE)
                .and(Scenario.MEMBERS, 1)
                .and(Scenario.BACKUP, Scenario.Backup.FAULTY)
                .and(Scenario.DISASTER, Scenario.Disaster.RESTORE)
                .and(Scenario.CLIENTS, 1)
                .and(Scenario.THINK, Duration.ofMillis(400));
        for (long seed = 1; seed <= SEEDS / 2; seed++) {
            var report = Run.of(mixture.of(seed), Sabotage.NONE, false);
            assertThat(report.violations()).as("%s", report.scenario()).isEmpty();
        }
    }

    /** A member that forgets a committed change elects a second leader in about every tenth of these runs. */
    @Test
    @Tag("full")
    void cutWriteHidesNoMembershipChange() {
        var mixture = faults(Fault.CUT_CATCH_UP)
                .and(Scenario.SNAPSHOT_COUNT, 10_000)
                .and(Scenario.STRICT_RECONFIG, false)
                .and(Scenario.CLIENTS, 3)
                .and(Scenario.WATCHERS, 1)
                .and(Scenario.THINK, Duration.ofMillis(200))
                .and(Scenario.PROBE_INTERVAL, Duration.ofMillis(400))
                .and(Scenario.FAULTY, Duration.ofSeconds(12));
        assertClean(mixture, SEEDS / 2, "kills during a write");
    }

    @Test
    @Tag("full")
    void restartAfterAFailedSyncCorruptsNothing() {
        var mixture = faults(Fault.FAILED_SYNC, Fault.EVICTION)
                .and(Scenario.MEMBERS, 1)
                .and(Scenario.FAULTY, Duration.ofSeconds(10));
        assertClean(mixture, SEEDS / 2, "failed syncs");
    }

    private static void assertClean(Mixture mixture, int seeds, String event) {
        var events = new TreeSet<String>();
        for (long seed = 1; seed <= seeds; seed++) {
            var report = Run.of(mixture.of(seed), Sabotage.NONE, false);
            assertThat(report.violations()).as("%s", report.scenario()).isEmpty();
            events.addAll(report.counts().keySet());
        }
        assertThat(events).contains(event);
    }

    static Stream<Arguments> rareEvents() {
        var alone = faults().and(Scenario.MEMBERS, 1).and(Scenario.FAULTY, Duration.ofSeconds(8));
        var large = alone.and(Scenario.DATA, Scenario.Data.LARGE).and(Scenario.ASKS, Mixture.PUTS);
        var resizing = faults(Fault.RESIZE).and(Scenario.MEMBERS, 1).and(Scenario.STRICT_RECONFIG, false);
        return Stream.of(
                Arguments.of(
                        large.and(Scenario.FAULTS, List.of(Fault.LONG_READER)).and(Scenario.LITTLE_MEMORY, true),
                        List.of(
                                "trees of three levels",
                                "trees with overflow pages",
                                "answers read in pieces",
                                "backups",
                                "pauses of an applier")),
                Arguments.of(large.and(Scenario.QUOTA_BYTES, 96 << 10), List.of("alarms at the quota")),
                Arguments.of(
                        Mixture.repairs(Fault.WRONG_BYTES, Fault.WRONG_PAGE, Fault.EMPTY_DISK)
                                .and(Scenario.MEMBERS, 5),
                        List.of(
                                "stores rebuilt",
                                "members that replaced themselves",
                                "disks emptied during a repair",
                                "repairs while another member is corrupt")),
                Arguments.of(
                        Mixture.backups(Fault.KILL)
                                .and(Scenario.BACKUP, Scenario.Backup.FAULTY)
                                .and(Scenario.DISASTER, Scenario.Disaster.RESTORE),
                        List.of(
                                "restores of a time",
                                "restores of a revision",
                                "restores from the continuous backup",
                                "lost answers of the target",
                                "objects that arrive late",
                                "objects of the backup deleted")),
                Arguments.of(resizing, List.of("growths from one voter", "removals down to one voter")),
                Arguments.of(
                        faults(Fault.IO_ERROR, Fault.RESTART)
                                .and(Scenario.DISASTER, Scenario.Disaster.FORCE_NEW_CLUSTER),
                        List.of("I/O errors", "orderly stops", "forced clusters")),
                Arguments.of(
                        faults(Fault.WRONG_BYTES, Fault.WRONG_FILE).and(Scenario.DISASTER, Scenario.Disaster.RESTORE),
                        List.of("restores", "starts refused for corruption", "corrupt members replaced")));
    }

    /** A fault that never has its effect would pass all checks. */
    @ParameterizedTest(name = "{1}")
    @MethodSource("rareEvents")
    @Tag("full")
    void reaches(Mixture mixture, List<String> events) {
        var missing = new TreeSet<>(events);
        for (long seed = 1; seed <= SEEDS && !missing.isEmpty(); seed++) {
            var report = Run.of(mixture.of(seed), Sabotage.NONE, false);
            assertThat(report.violations()).as("%s", report.scenario()).isEmpty();
            missing.removeAll(report.counts().keySet());
        }
        assertThat(missing).isEmpty();
    }

    /** Its database has a record that marks the bumped revision, and that is no key. */
    @Test
    @Tag("full")
    void aBackupOfAForcedClusterHasItsKeys() {
        var forced = faults(Fault.LONG_READER)
                .and(Scenario.DISASTER, Scenario.Disaster.FORCE_NEW_CLUSTER)
                .and(Scenario.ASKS, Map.of(Scenario.Ask.PUT, 1));
        for (long seed = 1; seed <= 6; seed++) {
            var report = Run.of(forced.of(seed), Sabotage.NONE, false);
            assertThat(report.violations()).as("%s", report.scenario()).isEmpty();
        }
    }

    @Test
    void changeOfARoleRefusesNoReadThatWaits() {
        var slow = faults(Fault.DELAY)
                .and(Scenario.USERS, true)
                .and(Scenario.CLIENTS, 7)
                .and(Scenario.ASKS, Map.of(Scenario.Ask.RANGE, 1));
        for (long seed = 1; seed <= 2; seed++) {
            assertThat(Run.of(slow.of(seed), Sabotage.NONE, false).violations()).isEmpty();
        }
    }

    @Test
    @Tag("full")
    void sameSeedIsTheSameRun() {
        var everything = new Mixture(Scenario::of)
                .and(Scenario.FAULTS, List.of(Fault.values()))
                .and(Scenario.CALM, Duration.ofMillis(300))
                .and(Scenario.FAULTY, Duration.ofSeconds(6));
        long other = 0;
        for (var disaster : Scenario.Disaster.values()) {
            var scenario = everything
                    .and(Scenario.DISASTER, disaster)
                    .of(100 + disaster.name().length());
            var once = Run.of(scenario, Sabotage.NONE, false);
            var again = Run.of(scenario, Sabotage.NONE, true);
            assertThat(again.traceHash())
                    .as("%s", scenario)
                    .isEqualTo(once.traceHash())
                    .isNotEqualTo(other);
            assertThat(again.history()).isEqualTo(once.history());
            assertThat(again.trace()).isNotEmpty();
            other = once.traceHash();
        }
    }
}
