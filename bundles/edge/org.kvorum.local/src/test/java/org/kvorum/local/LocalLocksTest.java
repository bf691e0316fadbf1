// SPDX-License-Identifier: Apache-2.0
package org.kvorum.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.kvorum.itests.support.Await.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.Get;
import org.kvorum.api.client.HeldLock;
import org.kvorum.api.client.KvClient;
import org.kvorum.api.client.KvEntry;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.Leases;
import org.kvorum.api.client.LockRequest;
import org.kvorum.api.client.Locks;
import org.kvorum.api.client.Put;
import org.kvorum.api.member.RequestException;
import org.kvorum.bytes.Bytes;
import org.kvorum.client.spi.LeaseKeeper;

final class LocalLocksTest {
    private static final Duration TTL = Duration.ofSeconds(30);

    /** The shortest possible time to live: one and a half election timeouts, in whole seconds. */
    private static final Duration SHORT = Duration.ofSeconds(1);

    @TempDir
    private Path directory;

    private LocalMember node;
    private ResponseGate gate;
    private LocalServices services;
    private KvClient kv;
    private Leases leases;
    private Locks locks;

    @BeforeEach
    void start() throws Exception {
        node = LocalMember.start(directory);
        gate = new ResponseGate(node.member);
        services = new LocalServices(gate.front());
        kv = services.keyValue();
        leases = services.leases();
        locks = services.locks();
    }

    @AfterEach
    void stop() {
        services.close();
        node.close();
    }

    @Test
    void aLeaseKnowsItsKeysAndIsRenewed() {
        var lease = leases.grant(TTL).join();
        kv.put(Put.of("session", "here").lease(lease.id())).join();
        assertThat(leases.state(lease.id(), true).join().keys()).containsExactly(Bytes.utf8("session"));
        assertThat(leases.all().join()).containsExactly(lease.id());
        assertThat(leases.renew(lease.id()).join()).isEqualTo(lease.granted());
    }

    @Test
    @Tag("full")
    void aLeaseDeletesItsKeysWhenItEnds() throws Exception {
        var lease = leases.grant(SHORT.multipliedBy(3)).join();
        kv.put(Put.of("session", "here").lease(lease.id())).join();
        await(() -> kv.get("session").join().isEmpty());
        assertThatThrownBy(() -> leases.renew(lease.id()).join())
                .hasCauseInstanceOf(KvorumException.class)
                .hasMessageContaining("requested lease not found");
        assertThatThrownBy(() -> leases.state(lease.id(), false).join()).hasCauseInstanceOf(KvorumException.class);
    }

    @Test
    @Tag("full")
    void aHeldLeaseIsRenewed() throws Exception {
        // long enough for a renewal that a busy machine delays
        var lease = leases.hold(SHORT.multipliedBy(4)).join();
        kv.put(Put.of("session", "here").lease(lease.id())).join();
        LockSupport.parkNanos(lease.ttl().plus(SHORT).toNanos());
        assertThat(kv.get("session").join()).isPresent();
        assertThat(lease.lost()).isNotDone();
        lease.release().get();
        assertThat(kv.get("session").join()).isEmpty();
        assertThat(lease.lost()).isNotDone();
        lease.release().get();
    }

    @Test
    void closeWaitsUntilACanceledRequestHasLeftTheQueue() throws Exception {
        locks.lock(LockRequest.of("jobs").ttl(TTL)).join();
        var waiting = locks.lock(LockRequest.of("jobs").ttl(TTL));
        await(() -> kv.get(Get.prefix("jobs/")).join().entries().size() == 2);
        var response = new CompletableFuture<Void>();
        gate.holdBack("propose", response);
        waiting.cancel(false);
        var closing = new Thread(services::close);
        closing.start();
        await(() -> closing.getState() == Thread.State.WAITING);
        response.complete(null);
        closing.join();
    }

    @Test
    @Tag("full")
    void aRevokedLeaseIsLost() throws Exception {
        var lease = leases.hold(SHORT.multipliedBy(9)).join();
        leases.revoke(lease.id()).join();
        lease.lost().get();
    }

    @Test
    void onlyOneClientHoldsALock() throws Exception {
        var inside = new AtomicInteger();
        var rounds = new ArrayList<CompletableFuture<?>>();
        var revisions = new ArrayList<Long>();
        for (int i = 0; i < 20; i++) {
            rounds.add(locks.lock(LockRequest.of("jobs").ttl(TTL)).thenCompose(lock -> {
                assertThat(inside.incrementAndGet()).isEqualTo(1);
                revisions.add(lock.revision());
                return kv.put("worked", "yes").thenCompose(done -> {
                    inside.decrementAndGet();
                    return lock.release();
                });
            }));
        }
        for (var round : rounds) {
            round.get();
        }
        assertThat(revisions).hasSize(20).isSorted();
        assertThat(kv.get(Get.prefix("jobs/")).join().entries()).isEmpty();
        assertThat(leases.all().join()).isEmpty();
    }

    @Test
    void tryLockSucceedsOnlyIfTheLockIsFree() throws Exception {
        var lock = locks.tryLock(LockRequest.of("m").ttl(TTL), Duration.ZERO)
                .join()
                .orElseThrow();
        assertThat(locks.tryLock(LockRequest.of("m").ttl(TTL), Duration.ZERO).join())
                .isEmpty();
        lock.release().get();
        assertThat(locks.tryLock(LockRequest.of("m").ttl(TTL), Duration.ZERO).join())
                .isPresent();
    }

    @Test
    void aCanceledAttemptLeavesTheQueue() throws Exception {
        var first = locks.lock(LockRequest.of("m").ttl(TTL)).join();
        var second = locks.lock(LockRequest.of("m").ttl(TTL));
        await(() -> count("m/") == 2);
        var third = locks.lock(LockRequest.of("m").ttl(TTL));
        await(() -> count("m/") == 3);
        assertThat(second.cancel(false)).isTrue();
        await(() -> count("m/") == 2);
        assertThat(third).isNotDone();
        first.close();
        assertThat(third.get().lost()).isNotDone();
    }

    @Test
    void aWaiterContinuesWhenTheHubIsReplaced() throws Exception {
        var first = locks.lock(LockRequest.of("m").ttl(TTL)).join();
        var second = locks.lock(LockRequest.of("m").ttl(TTL));
        await(() -> count("m/") == 2);
        node.hubs.take();
        first.release().join();
        node.hubs.bring();
        assertThat(second.get().revision()).isGreaterThan(first.revision());
    }

    @Test
    void aWaiterThatBeginsWithoutAHubContinuesWhenThereIsOne() throws Exception {
        var first = locks.lock(LockRequest.of("m").ttl(TTL)).join();
        node.hubs.take();
        var second = locks.lock(LockRequest.of("m").ttl(TTL));
        await(() -> count("m/") == 2);
        first.release().join();
        node.hubs.bring();
        assertThat(second.get().revision()).isGreaterThan(first.revision());
    }

    @Test
    void aLockIsLostWhenItsKeyIsDeleted() throws Exception {
        var lock = locks.lock(LockRequest.of("m").ttl(TTL)).join();
        kv.delete(lock.key().toStringUtf8()).join();
        lock.lost().get();
    }

    @Test
    void aLockIsReleasedWithoutItsLease() throws Exception {
        var lease = leases.hold(TTL).join();
        HeldLock lock = locks.lock(LockRequest.of("m").lease(lease)).join();
        assertThat(locks.lock(LockRequest.of("m").lease(lease)).join().revision())
                .isEqualTo(lock.revision());
        lock.release().get();
        assertThat(count("m/")).isZero();
        assertThat(leases.all().join()).containsExactly(lease.id());
        leases.revoke(lease.id()).join();
        assertThatThrownBy(() -> locks.lock(LockRequest.of("m").lease(lease)).get())
                .hasCauseInstanceOf(KvorumException.class);
    }

    @Test
    void locksAndLeasesAreLostWhenTheServicesClose() throws Exception {
        var lock = locks.lock(LockRequest.of("m").ttl(TTL)).join();
        var waiting = locks.lock(LockRequest.of("m").ttl(TTL));
        await(() -> count("m/") == 2);
        services.close();
        lock.lost().get();
        assertThatThrownBy(() -> waiting.get()).hasCauseInstanceOf(KvorumException.class);
    }

    @Test
    void aLeaseKeepsNoListenersOfReleasedLocks() throws Exception {
        var lease = leases.hold(TTL).join();
        for (int i = 0; i < 20; i++) {
            var waiting = locks.lock(LockRequest.of("m").lease(lease));
            waiting.get().release().get();
        }
        // the client's list of leases, and its check for orphaned keys
        await(() -> ((LeaseKeeper) lease).listeners() == 2);
        var lock = locks.lock(LockRequest.of("m").lease(lease)).get();
        leases.revoke(lease.id()).join();
        lock.lost().get();
    }

    @Test
    void aLeaseThatIsGrantedAfterTheCloseIsNotHeld() throws Exception {
        var granted = new CompletableFuture<Void>();
        gate.holdBack("propose", granted);
        var lease = leases.hold(TTL);
        var lock = locks.lock(LockRequest.of("m").ttl(TTL));
        await(() -> leases.all().join().size() == 2);
        services.close();
        granted.complete(null);
        assertThatThrownBy(() -> lease.get()).hasCauseInstanceOf(KvorumException.class);
        assertThatThrownBy(() -> lock.get()).hasCauseInstanceOf(KvorumException.class);
        try (var other = new LocalServices(node.member)) {
            await(() -> other.leases().all().join().isEmpty());
        }
    }

    @Test
    void aCanceledAttemptHoldsNothing() throws Exception {
        var granted = new CompletableFuture<Void>();
        gate.holdBack("propose", granted);
        var lease = leases.hold(TTL);
        await(() -> leases.all().join().size() == 1);
        assertThat(lease.cancel(false)).isTrue();
        granted.complete(null);
        await(() -> leases.all().join().isEmpty());

        var taken = new CompletableFuture<Void>();
        gate.holdBack("txn", taken);
        var attempt = locks.tryLock(LockRequest.of("m").ttl(TTL), Duration.ZERO);
        await(() -> count("m/") == 1);
        assertThat(attempt.cancel(false)).isTrue();
        taken.complete(null);
        await(() -> count("m/") == 0 && leases.all().join().isEmpty());
    }

    @Test
    void aCanceledAttemptLeavesTheQueueWithRetries() throws Exception {
        var lease = leases.hold(TTL).join();
        var first = locks.lock(LockRequest.of("m").ttl(TTL)).join();
        var second = locks.lock(LockRequest.of("m").lease(lease));
        await(() -> watchers() == 2);
        long left = revisions("m/").get(1);
        gate.refuse("txn", 1, new RequestException(ErrorCode.NO_LEADER));
        assertThat(second.cancel(false)).isTrue();
        // Another thread may delete the place. Without this wait, the next attempt could be the refused one.
        await(() -> gate.refusals() == 1);
        var third = locks.lock(LockRequest.of("m").lease(lease));
        await(() -> {
            var places = revisions("m/");
            return places.size() == 2 && places.get(1) > left;
        });
        first.release().get();
        assertThat(third.get().revision()).isGreaterThan(left);

        var fourth = locks.lock(LockRequest.of("m").lease(leases.hold(TTL).join()));
        await(() -> watchers() == 2);
        gate.refuse("txn", 2, new RequestException(ErrorCode.NO_LEADER));
        assertThat(fourth.cancel(false)).isTrue();
        await(() -> count("m/") == 1);
        assertThat(third.join().lost()).isNotDone();
    }

    @Test
    void aCanceledAttemptLeavesThePlaceToOthersOnTheSameLease() throws Exception {
        var lease = leases.hold(TTL).join();
        var holder = locks.lock(LockRequest.of("m").ttl(TTL)).join();
        var first = locks.lock(LockRequest.of("m").lease(lease));
        await(() -> watchers() == 2);
        var second = locks.lock(LockRequest.of("m").lease(lease));
        await(() -> watchers() == 3);
        long place = revisions("m/").get(1);

        assertThat(second.cancel(false)).isTrue();
        await(() -> watchers() == 2);
        holder.release().join();

        var lock = first.get();
        assertThat(lock.revision()).isEqualTo(place);
        assertThat(revisions("m/")).containsExactly(place);
        lock.release().join();
        assertThat(count("m/")).isZero();
    }

    @Test
    void aCanceledAttemptDoesNotReleaseALockOfTheSameLease() throws Exception {
        var lease = leases.hold(TTL).join();
        var lock = locks.lock(LockRequest.of("m").lease(lease)).join();
        var taken = new CompletableFuture<Void>();
        gate.holdBack("txn", taken);
        var second = locks.lock(LockRequest.of("m").lease(lease));
        var third = locks.lock(LockRequest.of("m").lease(lease));
        assertThat(second.cancel(false)).isTrue();
        taken.complete(null);

        // Answered after the second attempt, which would have written before this one.
        assertThat(third.get().revision()).isEqualTo(lock.revision());
        kv.put("later", "1").join();
        assertThat(revisions("m/")).containsExactly(lock.revision());
        lock.release().join();
        assertThat(count("m/")).isZero();
    }

    @Test
    void theLastCanceledAttemptReleasesThePlace() throws Exception {
        var lease = leases.hold(TTL).join();
        var holder = locks.lock(LockRequest.of("m").ttl(TTL)).join();
        var first = locks.lock(LockRequest.of("m").lease(lease));
        var second = locks.lock(LockRequest.of("m").lease(lease));
        await(() -> watchers() == 3);

        assertThat(first.cancel(false)).isTrue();
        assertThat(second.cancel(false)).isTrue();

        await(() -> count("m/") == 1);
        assertThat(holder.lost()).isNotDone();
    }

    @Test
    void aClosedLockIsReleasedWithRetries() throws Exception {
        var lease = leases.hold(TTL).join();
        var lock = locks.lock(LockRequest.of("m").lease(lease)).get();
        gate.refuse("txn", 1, new RequestException(ErrorCode.NO_LEADER));
        lock.close();
        assertThat(locks.lock(LockRequest.of("m").ttl(TTL)).get().revision()).isGreaterThan(lock.revision());
        assertThat(lock.lost()).isNotDone();
    }

    @Test
    void aLockReadsItsKeyWithRetries() throws Exception {
        var lock = locks.lock(LockRequest.of("m").ttl(TTL)).join();
        node.hubs.take();
        kv.delete(lock.key().toStringUtf8()).join();
        kv.put("other", "1").join();
        long last = kv.put("other", "2").join().revision();
        kv.compact(last, true).join();
        gate.refuse("range", 2, new RequestException(ErrorCode.NO_LEADER));
        node.hubs.bring();
        lock.lost().get();
    }

    /** Returns how many watch the end of a key: their own, or that of the one before. */
    private int watchers() {
        return node.member.keys().watches().counts().watchers();
    }

    private List<Long> revisions(String prefix) {
        return kv.get(Get.prefix(prefix)).join().entries().stream()
                .map(KvEntry::createRevision)
                .sorted()
                .toList();
    }

    private long count(String prefix) {
        return kv.get(Get.prefix(prefix).countOnly()).join().count();
    }
}
