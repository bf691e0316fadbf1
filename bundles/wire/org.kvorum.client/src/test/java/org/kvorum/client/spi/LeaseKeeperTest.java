// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.spi;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.KvorumException;

/** Renewals in virtual time. */
final class LeaseKeeperTest {
    private static final Duration TTL = Duration.ofSeconds(100);

    private final VirtualTime time = new VirtualTime();
    private final List<Long> askedAt = new ArrayList<>();
    private final List<CompletableFuture<Void>> answers = new ArrayList<>();
    private final LeaseKeeper lease =
            new LeaseKeeper(1, TTL, 0, this::renew, () -> CompletableFuture.completedFuture(null), time);

    private CompletableFuture<Void> renew(Duration timeout) {
        var response = new CompletableFuture<Void>();
        askedAt.add(TimeUnit.NANOSECONDS.toSeconds(time.nanos()));
        answers.add(response);
        time.schedule(timeout, () -> response.completeExceptionally(new KvorumException(ErrorCode.DEADLINE_EXCEEDED)));
        return response;
    }

    @Test
    void reportsTheLossBeforeTheExpiry() {
        time.runUntil(94);
        assertThat(askedAt).containsExactly(33L);
        assertThat(lease.lost()).isNotDone();
        time.runUntil(96);
        assertThat(lease.lost()).isDone();
        time.runUntil(500);
        assertThat(askedAt).hasSize(1);
    }

    @Test
    void retriesAFailedRenewal() {
        time.runUntil(40);
        answers.get(0).completeExceptionally(new KvorumException(ErrorCode.NO_LEADER));
        time.runUntil(41);
        assertThat(askedAt).containsExactly(33L, 40L);
    }

    @Test
    void countsFromTheRequestAndNotFromItsAnswer() {
        time.runUntil(57);
        answers.get(0).complete(null);
        time.runUntil(33 + 94);
        assertThat(lease.lost()).isNotDone();
        time.runUntil(33 + 96);
        assertThat(lease.lost()).isDone();
    }

    @Test
    void staysLostIfAResponseArrivesAfterAPause() {
        time.runUntil(34);
        time.now = TimeUnit.SECONDS.toNanos(96);
        assertThat(lease.isHeld()).isFalse();
        answers.get(0).complete(null);
        assertThat(lease.isHeld()).isFalse();
        assertThat(lease.lost()).isDone();
    }

    @Test
    void aReleasedLeaseIsNeitherRenewedNorLost() {
        lease.release().join();
        time.runUntil(500);
        assertThat(askedAt).isEmpty();
        assertThat(lease.lost()).isNotDone();
    }
}
