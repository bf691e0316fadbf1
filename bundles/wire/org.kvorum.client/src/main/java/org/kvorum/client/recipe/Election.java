// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.recipe;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.Client;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.GetResult;
import org.kvorum.api.client.HeldLock;
import org.kvorum.api.client.KeyEvent;
import org.kvorum.api.client.KvEntry;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.LockRequest;
import org.kvorum.api.client.Put;
import org.kvorum.api.client.Txn;
import org.kvorum.api.client.TxnResult;
import org.kvorum.api.client.listener.WatchListener;
import org.kvorum.bytes.Bytes;
import org.kvorum.client.rpc.Errors;
import org.kvorum.client.spi.ClientRuntime;
import org.kvorum.client.spi.LockQueue;

/**
 * Leader election among several clients. It is a lock whose key has a value, so {@code etcdctl elect} and Go's
 * {@code concurrency.Election} take part in it too.
 */
public final class Election {
    private final Client client;
    private final Bytes name;

    /** Creates the object for an election; makes no request. */
    public Election(Client client, String name) {
        this(client, Bytes.utf8(name));
    }

    /** Creates the object for an election whose name need not be text. */
    public Election(Client client, Bytes name) {
        this.client = client;
        this.name = name;
    }

    /**
     * Campaigns once, and completes when this client is the leader. Close the result to resign; cancel the future to
     * withdraw. Stop acting as the leader when {@link HeldLock#lost()} completes, and guard writes with
     * {@link HeldLock#condition()}.
     *
     * @param value what others learn about the leader, such as its address
     * @param ttl the TTL of the lease: how long failover takes if this process dies
     */
    public CompletableFuture<HeldLock> campaign(String value, Duration ttl) {
        return client.locks().lock(request(value, ttl));
    }

    /**
     * Campaigns until the result is closed: again after each loss of leadership, and after each transient error.
     *
     * @param value what others learn about the leader, such as its address
     * @param ttl the TTL of the lease: how long failover takes if this process dies
     */
    public Candidacy campaign(String value, Duration ttl, Candidacy.Listener listener) {
        Objects.requireNonNull(listener, "listener");
        return candidacy(request(value, ttl), listener::elected, listener::deposed);
    }

    /**
     * Runs a job whenever this client is the leader, until the result is closed. The job gets its own virtual thread,
     * which is interrupted when the leadership is lost or in doubt, or the result is closed. It is in doubt when the
     * lease could not be renewed for 95 % of its TTL, so before the cluster can elect another leader.
     *
     * <p>If the job returns or throws, the candidate resigns and campaigns again. Two runs never overlap in one
     * candidacy.
     *
     * @param value what others learn about the leader, such as its address
     * @param ttl the TTL of the lease: how long failover takes if this process dies
     */
    public Candidacy whileLeader(String value, Duration ttl, Candidacy.Job job) {
        return candidacy(request(value, ttl), Objects.requireNonNull(job, "job"), null);
    }

    private Candidacy candidacy(LockRequest request, Candidacy.Job work, @Nullable Runnable deposed) {
        var runtime = ClientRuntime.of(client);
        return new Candidacy(client, request, leadership -> new Term(runtime, leadership, work, deposed)).start();
    }

    private LockRequest request(String value, Duration ttl) {
        return LockRequest.of(name).value(Bytes.utf8(value)).ttl(ttl);
    }

    /**
     * Changes the value of the leader without a new election. Completes with {@code false} if it is no longer the
     * leader.
     */
    public CompletableFuture<Boolean> proclaim(HeldLock leadership, String value) {
        var put = Put.of(leadership.key(), Bytes.utf8(value)).lease(leadership.lease());
        return client.keyValue().txn(Txn.when(leadership.condition()).then(put)).thenApply(TxnResult::succeeded);
    }

    /** Completes with the entry of the leader; empty if there is no candidate. */
    public CompletableFuture<Optional<KvEntry>> leader() {
        return client.keyValue().get(LockQueue.first(name)).thenApply(GetResult::first);
    }

    /**
     * Reports the current leader if there is one, and then each new leader, each new value, and the absence of a
     * leader. Completes with a cache of the candidates; close it to stop.
     */
    public CompletableFuture<PrefixCache> observe(Consumer<Optional<KvEntry>> observer) {
        return observe(observer, reason -> {
            if (reason.code() != ErrorCode.CLIENT_CLOSED) {
                Errors.log("cannot observe the election " + name.toStringUtf8() + " any more", reason);
            }
        });
    }

    /** As {@link #observe(Consumer)}; {@code ended} receives the reason if the election cannot be observed any more. */
    public CompletableFuture<PrefixCache> observe(
            Consumer<Optional<KvEntry>> observer, Consumer<KvorumException> ended) {
        var reported = new AtomicReference<Optional<KvEntry>>(Optional.empty());
        return PrefixCache.start(client, LockQueue.keys(name), candidates -> new WatchListener() {
                    @Override
                    public void changed(long revision, List<KeyEvent> events) {
                        var leader = candidates.lastEntries().stream()
                                .min(Comparator.comparingLong(KvEntry::createRevision));
                        if (!leader.equals(reported.getAndSet(leader))) {
                            observer.accept(leader);
                        }
                    }

                    @Override
                    public void ended(KvorumException reason) {
                        ended.accept(reason);
                    }
                })
                .whenReady(cache -> cache);
    }
}
