// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.lease.Lessor;
import org.kvorum.api.lease.LessorFactory;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.LeaseGrantRequest;
import org.kvorum.command.PutRequest;
import org.kvorum.server.start.MemberParts;

/** Leases across changes of the leader, which counts their time. */
@Tag("full")
final class LeaseLeadershipTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    private final CountDownLatch promoting = new CountDownLatch(1);
    private final CountDownLatch demoted = new CountDownLatch(1);
    private final Set<String> listers = ConcurrentHashMap.newKeySet();
    private volatile boolean slow;

    @Test
    @SuppressWarnings("ReferenceEquality")
    void aLeaderThatLosesItsTermDuringThePromotionOfTheLessorDemotesTheLessor() throws Exception {
        try (var cluster = new LocalCluster(directory).with(this::withSlowPromotion)) {
            cluster.found("a", "b", "c");
            var next = cluster.follower();
            slow = true;

            LocalCluster.get(cluster.leader().maintenance().moveLeader(next.memberId(), Caller.process()));
            promoting.await();
            for (var name : List.of("a", "b", "c")) {
                if (cluster.member(name) != next) {
                    cluster.stop(name);
                }
            }

            LocalCluster.await(() -> next.leader() == 0);
            LocalCluster.get(next.maintenance().snapshot(Caller.process())).close();
            assertThat(next.leader()).isZero();
            assertThat(((Lessor) next.leases().lessor()).isPrimary()).isFalse();
        }
    }

    /** The response of the leader would be in the heap of both members, once for each request. */
    @Test
    void aFollowerListsTheCurrentKeysOfALeaseWithoutTheLeader() throws Exception {
        try (var cluster = new LocalCluster(directory).with(this::withSlowPromotion)) {
            cluster.found("a", "b", "c");
            var leader = cluster.leader();
            var leases = cluster.follower().leases();
            LocalCluster.get(leader.propose(new LeaseGrantRequest(3600, 1), Caller.process()));
            var keys = new ArrayList<Bytes>();
            for (int i = 0; i < 10; i++) {
                keys.add(Bytes.utf8("key" + i));
                var put = new PutRequest(keys.get(i), Bytes.EMPTY, 1, false, false, false);
                LocalCluster.get(leader.propose(put, Caller.process()));

                var lease = LocalCluster.get(leases.leaseTimeToLive(1, true, Caller.process()));

                assertThat(lease.keys()).isEqualTo(keys);
                assertThat(lease.remainingSeconds()).isBetween(1L, 3610L);
            }
            assertThat(listers).containsExactly(leases.lessor().toString());
            assertThat(LocalCluster.get(leases.leaseTimeToLive(2, true, Caller.process()))
                            .remainingSeconds())
                    .isEqualTo(-1);
        }
    }

    /** Delays the promotion of a lessor until the member has lost the leadership. */
    private MemberParts withSlowPromotion(MemberParts parts) {
        LessorFactory slowed = (backend, options, ticker, random) -> {
            var lessor = parts.lessors().open(backend, options, ticker, random);
            return (Lessor) Proxy.newProxyInstance(
                    Lessor.class.getClassLoader(),
                    new Class<?>[] {Lessor.class},
                    (proxy, method, arguments) -> call(lessor, method, arguments));
        };
        return parts.with(slowed);
    }

    private Object call(Lessor lessor, Method method, Object[] arguments) throws Throwable {
        if (method.getName().equals("lookup") && arguments[1].equals(true)) {
            listers.add(lessor.toString());
        }
        boolean promotion = slow && method.getName().equals("promote");
        if (promotion) {
            promoting.countDown();
            demoted.await();
        }
        try {
            return method.invoke(lessor, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        } finally {
            if (promoting.getCount() == 0 && method.getName().equals("demote")) {
                demoted.countDown();
            }
        }
    }
}
