// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SpaceAlarmPolicyTest {
    private static final long SECOND = 1_000_000_000;
    private static final long REQUEST_MAX = 100;

    private static SpaceUsage alarmed(long size, long quota) {
        return new SpaceUsage(size, size, quota, Long.MAX_VALUE, true);
    }

    @ParameterizedTest
    @CsvSource({
        // size at the alarm, size now, quota now, use of the heap, expected
        "10000, 10000, 10000, 0.1, false",
        "10000, 9600, 10000, 0.1, false",
        "10000, 9400, 10000, 0.1, true",
        "10000, 10000, 20000, 0.1, true",
        "910, 910, 1000, 0.1, false",
        "910, 860, 1000, 0.1, true",
        "10, 10, 10000, 0.96, false",
        "10, 10, 10000, 0.9, true"
    })
    void roomNeedsAMargin(long before, long size, long quota, double heapUse, boolean expected) {
        var policy = SpaceAlarmPolicy.at(0, REQUEST_MAX)
                .seeing(alarmed(before, quota), 1, 0)
                .seeing(alarmed(size, quota), heapUse, SECOND);
        assertThat(policy.hasSpace(SECOND)).isEqualTo(expected);
    }

    @Test
    void anAlarmThatComesBackStaysLongerEachTime() {
        var policy = SpaceAlarmPolicy.at(0, REQUEST_MAX);
        var lasted = new ArrayList<Long>();
        long now = 0;
        for (long pause : new long[] {0, 0, 0, 0, 0, 0, 0, 0, 60}) {
            now += pause * SECOND;
            policy = policy.withoutAlarm(now);
            long raised = now;
            while (!policy.hasSpace(now)) {
                now += SECOND;
                policy = policy.seeing(alarmed(0, 1000), 0, now);
            }
            lasted.add((now - raised) / SECOND);
        }
        assertThat(lasted).containsExactly(1L, 2L, 4L, 8L, 16L, 32L, 64L, 64L, 1L);
    }

    @ParameterizedTest
    @CsvSource({
        "ok; self alarm room; ok, [2]",
        "ok; self alarm; ok, []",
        "self; alarm room; etcd alarm, []",
        "self; down alarm; ok, []",
        "self alarm room; WAITING; ok, []",
        "self alarm room; down; etcd, [1]",
        "self; ok; removed alarm, [3]",
        "ok; self; removed alarm, []",
        "etcd; self; removed alarm, [3]",
        "self; ok; learner alarm room, [3]",
        "self; ok; learner alarm, []",
        "ok; ok; self learner alarm room, []"
    })
    void oneMemberClearsEachAlarm(String members, String expected) {
        assertThat(SpaceAlarmPolicy.toClear(MaintenanceRows.situation(members))).hasToString(expected);
    }
}
