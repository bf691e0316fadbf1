// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.kvorum.api.member.Inspection;
import org.kvorum.api.member.MemberStatus;

final class ClusterViewTest {
    private static MemberStatus status(long id, long committed, long applied) {
        return new MemberStatus(
                id, 1, 2, 1, false, committed, applied, 1, "", "", 0, 0, 0, List.of(), MemberStatus.DEFAULT_PRIORITY);
    }

    private static Map<Long, Inspection> responses(MemberStatus first, MemberStatus second) {
        return Map.of(
                1L,
                Inspection.forPeers(Optional.of(first), Optional.empty()),
                2L,
                Inspection.forPeers(Optional.of(second), Optional.empty()),
                3L,
                Inspection.ETCD);
    }

    @Test
    void aMemberIsBehindOnlyByWhatWasCommittedInTheRoundBefore() {
        var first = new ClusterView.Round(0, responses(status(1, 100, 98), status(2, 103, 90)), OptionalLong.empty());
        var second = new ClusterView.Round(1, responses(status(1, 200, 198), status(2, 205, 96)), first.commit());

        assertThat(first.behind(status(1, 100, 98))).isEmpty();
        assertThat(second.behind(status(1, 200, 198))).hasValue(0);
        assertThat(second.behind(status(2, 205, 96))).hasValue(7);
    }
}
