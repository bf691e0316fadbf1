// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.request;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.api.member.ClusterHealth;
import org.kvorum.api.member.MemberHealth;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.MemberStatus;

final class SpaceAlarmTest {
    /** The letters are the voters: this member, an etcd, one that is repairing itself, and one that is down. */
    @ParameterizedTest
    @CsvSource({
        "t, NEEDS_KVORUM",
        "te, NEEDS_KVORUM",
        "tee, ETCD",
        "ted, UNKNOWN",
        "ter, UNKNOWN",
        "trr, UNKNOWN",
        "teeer, ETCD"
    })
    void onlyWorkingEtcdMembersCanContinueWithoutThisOne(String voters, SpaceAlarm.Quorum expected) {
        var members = new ArrayList<MemberInfo>();
        var reports = new HashMap<Long, MemberHealth>();
        for (int i = 0; i < voters.length(); i++) {
            char kind = voters.charAt(i);
            long id = i + 1L;
            members.add(new MemberInfo(id, "m" + id, List.of(), List.of(), false));
            if (kind == 'e' || kind == 'r') {
                long priority = kind == 'e' ? MemberStatus.DEFAULT_PRIORITY : MemberStatus.CANNOT_LEAD;
                reports.put(id, MemberHealth.unmeasured(id, 7, priority));
            }
        }

        assertThat(SpaceAlarm.quorumOf(new ClusterHealth(members, reports), 1)).isEqualTo(expected);
    }
}
