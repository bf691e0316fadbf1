// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.cluster.Membership;
import org.kvorum.api.member.DowngradeAction;
import org.kvorum.api.member.RequestException;
import org.kvorum.api.transport.PeerClient;
import org.kvorum.concurrent.Cancellable;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.server.Stub;
import org.kvorum.server.settings.ReleaseVersion;

final class DowngradesTest {
    private final List<Duration> delays = new ArrayList<>();

    private final EventLoop loop = new EventLoop() {
        @Override
        public boolean inLoop() {
            return true;
        }

        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public Cancellable schedule(Duration delay, Runnable task) {
            delays.add(delay);
            return Stub.of(Cancellable.class, Map.of());
        }

        @Override
        public void close() {}
    };

    @Test
    void aCancellationThatTimesOutIsNoSuccess() {
        var downgrades = new Downgrades(
                Stub.of(Membership.class, Map.of("downgradeTarget", "3.6.0", "clusterVersion", "3.6.0")),
                () -> CompletableFuture.completedFuture(null),
                command -> RequestException.failed(ErrorCode.TIMEOUT));

        assertThat(downgrades.run(DowngradeAction.CANCEL, "").exceptionNow()).hasMessage(ErrorCode.TIMEOUT.text());
    }

    @ParameterizedTest
    @CsvSource({"PT5S, 1", "PT0S, 0", "PT-1S, 0"})
    void checksForTheEndOnlyIfAnIntervalIsSet(Duration interval, int times) {
        var membership = Stub.of(Membership.class, Map.of());
        var downgrades = new Downgrades(
                membership, () -> CompletableFuture.completedFuture(null), command -> new CompletableFuture<>());
        var versions =
                new MemberVersions(1, membership, () -> Stub.of(PeerClient.class, Map.of()), ReleaseVersion.own());
        downgrades.endWhenReached(loop, interval, () -> true, versions, () -> false);
        assertThat(delays).hasSize(times);
    }
}
