// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.peer;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.kvorum.env.system.SystemEnvironment;
import org.kvorum.metrics.SeriesRegistry;

final class ActivityTest {
    private final SeriesRegistry registry = new SeriesRegistry(new SystemEnvironment());
    private final Activity activity = new Activity(0xb, () -> 1, new Traffic(registry, 0xa));

    @Test
    void countsAPeerWithSeveralConnectionsOnce() {
        activity.succeeded();
        activity.succeeded();
        assertShown(1, 0);

        activity.failed("one is lost");
        activity.failed("so is the other");
        assertShown(0, 1);
    }

    @Test
    void aFailureCountsOnlyWhileADirectionHasNoStream() {
        activity.readerOpened();
        activity.failed("it cannot be sent anything");
        assertShown(0, 1);

        activity.writerOpened();
        activity.failed("an old request has timed out");
        assertShown(1, 1);

        activity.writerLost("it cannot connect to this member");
        assertShown(1, 1);

        activity.readerLost("it has sent nothing");
        assertShown(0, 2);
    }

    @Test
    void doesNotCountARemovedPeer() {
        activity.succeeded();

        activity.closed();

        assertShown(0, 1);
    }

    private void assertShown(int active, int disconnected) {
        var series = registry.page(null).body().toStringUtf8().lines().toList();
        assertThat(series).contains("etcd_network_active_peers{Local=\"a\",Remote=\"b\"} " + active);
        if (0 < disconnected) {
            assertThat(series)
                    .contains("etcd_network_disconnected_peers_total{Local=\"a\",Remote=\"b\"} " + disconnected);
        }
    }
}
