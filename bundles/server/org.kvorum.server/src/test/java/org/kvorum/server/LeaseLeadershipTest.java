// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.lease.Lessor;
import org.kvorum.api.lease.LessorFactory;
import org.kvorum.server.start.MemberParts;

/** Leases across changes of the leader, which counts their time. */
final class LeaseLeadershipTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    private final CountDownLatch promoting = new CountDownLatch(1);
    private final CountDownLatch demoted = new CountDownLatch(1);
    private volatile boolean slow;

    @Test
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
