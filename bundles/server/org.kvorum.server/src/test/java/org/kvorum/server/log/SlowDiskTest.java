// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.bytes.Bytes;
import org.kvorum.raft.Message;
import org.kvorum.server.RecordedLog;

final class SlowDiskTest {
    private static final Duration HEARTBEAT = Duration.ofMillis(100);

    private final RecordedLog log = new RecordedLog();
    private Duration now = Duration.ZERO;
    private final SlowDisk disk = new SlowDisk(log.logger(), () -> now.toNanos(), HEARTBEAT, Metrics.none());

    @Test
    void warnsAboutSyncsThatTakeMoreThanASecond() {
        disk.synced(Duration.ofSeconds(1).toNanos());
        assertThat(log.lines()).isEmpty();

        disk.synced(Duration.ofMillis(1_500).toNanos());
        assertThat(log.lines()).containsExactly("WARN took=PT1.5S expected-duration=PT1S slow fdatasync");
    }

    @Test
    void warnsAboutHeartbeatsThatAreLateByMoreThanOneInterval() {
        beatAfter(HEARTBEAT);
        beatAfter(HEARTBEAT.multipliedBy(2));
        assertThat(log.lines()).isEmpty();

        beatAfter(Duration.ofMillis(250));
        assertThat(log.lines())
                .containsExactly(
                        "WARN to=1f heartbeat-interval=PT0.1S expected-duration=PT0.2S exceeded-duration=PT0.05S "
                                + "leader failed to send out heartbeat on time; took too long, leader is overloaded likely from slow disk");
    }

    @Test
    void ignoresTheTimeInWhichAnotherMemberWasLeader() {
        beatAfter(HEARTBEAT);

        disk.leaderChanged();
        beatAfter(Duration.ofHours(1));

        assertThat(log.lines()).isEmpty();
    }

    private void beatAfter(Duration pause) {
        now = now.plus(pause);
        disk.sending(List.of(new Message.Heartbeat(0x1f, 1, 1, 1, Bytes.EMPTY)));
    }
}
