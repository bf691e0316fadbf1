// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** All sizes are in MiB. */
final class DefragmentationPolicyTest {
    private static final long MIB = 1 << 20;
    private static final long SECOND = 1_000_000_000;

    private static SpaceUsage room(long size, long inUse, long quota) {
        return new SpaceUsage(size * MIB, inUse * MIB, quota * MIB, Long.MAX_VALUE, false);
    }

    @ParameterizedTest
    @CsvSource({
        // size, in use, quota, free disk, alarm, seconds, expected
        "100, 50, 2048, 999, false, 15, true",
        "100, 50, 2048, 999, false, 14, false",
        "100, 70, 2048, 999, false, 99, false",
        "20, 5, 2048, 999, false, 99, false",
        "4, 1, 16, 999, false, 15, true",
        "90, 80, 100, 999, false, 0, true",
        "90, 86, 100, 999, false, 99, false",
        "50, 45, 100, 999, true, 0, true",
        "100, 99, 100, 999, true, 99, false",
        "100, 50, 100, 49, true, 99, false"
    })
    void paysIfMuchStaysUnusedOrRoomIsShort(
            long size, long inUse, long quota, long disk, boolean alarm, int seconds, boolean expected) {
        var room = new SpaceUsage(size * MIB, inUse * MIB, quota * MIB, disk * MIB, alarm);
        var policy = DefragmentationPolicy.at(0).seeing(room, 0).seeing(room, seconds * SECOND);
        assertThat(policy.reason(room, seconds * SECOND).isPresent()).isEqualTo(expected);
    }

    @Test
    void pagesThatAreBeingUsedAgainAreLeft() {
        var policy = DefragmentationPolicy.at(0);
        for (int second = 0; second < 300; second++) {
            var room = room(400, 100 + second, 2048);
            policy = policy.seeing(room, second * SECOND);
            assertThat(policy.reason(room, second * SECOND)).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({
        // futile runs, in use afterwards, seconds, expected
        "1, 80, 14, false",
        "1, 80, 15, true",
        "3, 80, 59, false",
        "3, 80, 60, true",
        "99, 80, 3839, false",
        "99, 80, 3840, true",
        "99, 40, 2, true"
    })
    void backsOffWhileItFreesNothing(int runs, long inUse, int seconds, boolean expected) {
        var stuck = room(99, 80, 100);
        var policy = DefragmentationPolicy.at(0);
        for (int i = 0; i < runs; i++) {
            policy = policy.after(stuck, stuck, 0);
        }
        assertThat(policy.reason(room(99, inUse, 100), seconds * SECOND).isPresent())
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "self; WAITING; leader WAITING, true",
        "WAITING; self; leader, false",
        "leader WAITING; self; ok, true",
        "leader self; ok; WAITING, false",
        "leader self; ok; etcd, true",
        "self; ACTIVE; leader, false",
        "self alarm; ACTIVE; leader, false",
        "self; down; leader, false",
        "self; REPAIRING; leader, false",
        "self; down; leader alarm, true",
        "STALLED WAITING; self; leader alarm, true"
    })
    void oneAtATimeAndTheLeaderLast(String members, boolean expected) {
        assertThat(DefragmentationPolicy.isNext(MaintenanceRows.situation(members)))
                .isEqualTo(expected);
    }
}
