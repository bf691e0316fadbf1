// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongConsumer;
import org.kvorum.proto.etcdserverpb.LeaseGrantRequest;
import org.kvorum.proto.etcdserverpb.LeaseGrantResponse;
import org.kvorum.proto.etcdserverpb.LeaseKeepAliveRequest;
import org.kvorum.proto.etcdserverpb.LeaseKeepAliveResponse;
import org.kvorum.proto.etcdserverpb.LeaseRevokeRequest;
import org.kvorum.proto.etcdserverpb.LeaseRevokeResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A lease of the proxy, which it renews until the end. If the lease expires, for example because the cluster was not
 * reachable, the proxy gets another one. Thread-safe.
 */
final class KeptLease implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(KeptLease.class);
    private static final int RENEWALS_PER_TTL = 3;

    private final Calls cluster;
    private final ScheduledExecutorService timer;
    private final long ttlSeconds;
    private final LongConsumer granted;

    private long id;
    private long validUntil;
    private boolean closed;

    /**
     * Requests the lease.
     *
     * @param granted called with the id of each lease
     */
    KeptLease(Calls cluster, ScheduledExecutorService timer, long ttlSeconds, LongConsumer granted) {
        this.cluster = cluster;
        this.timer = timer;
        this.ttlSeconds = ttlSeconds;
        this.granted = granted;
        renew();
    }

    /** Returns the id of a lease that cannot have expired yet, or 0. */
    synchronized long id() {
        return id != 0 && System.nanoTime() - validUntil < 0 ? id : 0;
    }

    private void renew() {
        long known;
        synchronized (this) {
            if (closed) {
                return;
            }
            known = id;
        }
        long sent = System.nanoTime();
        if (known == 0) {
            var request = LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).build();
            var unused = cluster.ask(Method.LEASE_GRANT, request, LeaseGrantResponse.getDefaultInstance())
                    .whenComplete((response, failure) -> {
                        if (failure == null) {
                            extend(response.getID(), sent, response.getTTL());
                            granted.accept(response.getID());
                        } else {
                            LOG.atWarn()
                                    .addKeyValue("error", Calls.reason(failure).text())
                                    .log("failed to get a lease");
                        }
                        renewLater();
                    });
        } else {
            var request = LeaseKeepAliveRequest.newBuilder().setID(known).build();
            var unused = cluster.ask(Method.LEASE_RENEW, request, LeaseKeepAliveResponse.getDefaultInstance())
                    .whenComplete((response, failure) -> {
                        if (failure == null) {
                            // a TTL of 0 means that the lease does not exist any more
                            extend(response.getTTL() > 0 ? known : 0, sent, response.getTTL());
                        }
                        renewLater();
                    });
        }
    }

    /**
     * The lease may expire this long after the request was sent, because the cluster has handled it later than that.
     */
    private synchronized void extend(long lease, long sentNanos, long ttl) {
        id = lease;
        validUntil = sentNanos + TimeUnit.SECONDS.toNanos(ttl);
    }

    private void renewLater() {
        try {
            long pause = id() == 0 ? TimeUnit.SECONDS.toMillis(1) : ttlSeconds * 1000 / RENEWALS_PER_TTL;
            var unused = timer.schedule(this::renew, pause, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            // the proxy is closing
        }
    }

    /** Revokes the lease, and waits for at most a second. Without an answer, the lease expires. */
    @Override
    public void close() {
        long last;
        synchronized (this) {
            closed = true;
            last = id;
            id = 0;
        }
        if (last == 0) {
            return;
        }
        try {
            cluster.ask(
                            Method.LEASE_REVOKE,
                            LeaseRevokeRequest.newBuilder().setID(last).build(),
                            LeaseRevokeResponse.getDefaultInstance())
                    .get(1, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.atInfo().addKeyValue("lease", last).log("left a lease to expire");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
