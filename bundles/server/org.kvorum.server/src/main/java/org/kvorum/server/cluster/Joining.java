// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.cluster;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.cluster.Membership;
import org.kvorum.api.member.RequestException;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.concurrent.Futures;
import org.kvorum.concurrent.Ticker;
import org.kvorum.server.settings.ServerSettings;
import org.kvorum.settings.Setting;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/** Brings a member from its start to the point where its cluster knows it and clients may be served. */
public final class Joining {
    private static final Logger LOG = LoggerFactory.getLogger(Joining.class);

    /**
     * For this long after its start, a member may campaign before the election timeout. It checks at each
     * {@link #ADVANCE_INTERVAL} whether enough members are connected.
     */
    private static final Duration ADVANCE_PERIOD = Duration.ofSeconds(5);

    private static final Duration ADVANCE_INTERVAL = Duration.ofMillis(20);
    private static final Duration PUBLISH_RETRY = Duration.ofMillis(100);

    /** How often a starting member checks whether the cluster has a version. */
    private static final Duration VERSION_INTERVAL = Duration.ofMillis(10);

    private final long id;
    private final ServerSettings options;
    private final Membership membership;
    private final LongSupplier leader;
    private final Peers peers;
    private final Runnable campaign;
    private final Supplier<? extends CompletableFuture<?>> publication;
    private final EventLoop loop;
    private final Ticker ticker;
    private final CompletableFuture<Void> joined = new CompletableFuture<>();
    private final AtomicInteger attempts = new AtomicInteger();
    private volatile boolean stopped;

    /**
     * Creates the steps.
     *
     * @param leader returns the leader, 0 for none
     * @param campaign starts a campaign soon, unless a leader appears first
     * @param publication proposes this member's name and client URLs
     */
    public Joining(
            long id,
            ServerSettings options,
            Membership membership,
            LongSupplier leader,
            Peers peers,
            Runnable campaign,
            Supplier<? extends CompletableFuture<?>> publication,
            EventLoop loop,
            Ticker ticker) {
        this.id = id;
        this.options = options;
        this.membership = membership;
        this.leader = leader;
        this.peers = peers;
        this.campaign = campaign;
        this.publication = publication;
        this.loop = loop;
        this.ticker = ticker;
    }

    /**
     * Campaigns as soon as enough members are connected, instead of after an election timeout. A single voter does not
     * need this.
     */
    public void advanceElection() {
        if (options.get(Setting.INITIAL_ELECTION_TICK_ADVANCE)) {
            advanceElection(ticker.nanos() + ADVANCE_PERIOD.toNanos());
        }
    }

    private void advanceElection(long deadlineNanos) {
        if (leader.getAsLong() != 0 || stopped || 0 < ticker.nanos() - deadlineNanos) {
            return;
        }
        if (1 < membership.members().size() && peers.isQuorumReached()) {
            campaign.run();
        } else {
            loop.schedule(ADVANCE_INTERVAL, () -> advanceElection(deadlineNanos));
        }
    }

    /**
     * Publishes the name and the client URLs of this member to the cluster, with retries. Completes when that is done,
     * or after five seconds, so that operators and their probes reach a member that cannot join.
     */
    public CompletableFuture<Void> publish() {
        tryToPublish();
        var reachable = joined();
        loop.schedule(ServerSettings.CLUSTER_READY_TIMEOUT, () -> {
            if (reachable.complete(null)) {
                LOG.warn("waiting for a quorum; client requests are blocked until this member has joined the cluster");
            }
        });
        return reachable;
    }

    /** See {@link org.kvorum.api.member.KvorumMember#joined}. */
    public CompletableFuture<Void> joined() {
        return joined.copy();
    }

    /** Returns whether {@link #joined} is complete. True before any of its dependent actions runs. */
    public boolean hasJoined() {
        return joined.isDone();
    }

    /** Publishes again if necessary: a snapshot may include the entry, which this member then never applies. */
    public void snapshotInstalled() {
        tryToPublish();
    }

    private void tryToPublish() {
        if (joined.isDone()) {
            return;
        }
        int attempt = attempts.incrementAndGet();
        var _ = publication.get().whenComplete((done, error) -> {
            if (error == null) {
                describe(LOG.atInfo()).log("published local member to cluster through raft");
                awaitVersion();
                return;
            }
            var cause = Futures.unwrap(error);
            if (!stopped
                    && attempt == attempts.get()
                    && !(cause instanceof RequestException refusal && refusal.error() == ErrorCode.STOPPED)) {
                describe(LOG.atWarn())
                        .addKeyValue("error", cause)
                        .log("failed to publish local member to cluster through raft");
                loop.schedule(PUBLISH_RETRY, this::tryToPublish);
            }
        });
    }

    private LoggingEventBuilder describe(LoggingEventBuilder line) {
        var urls = String.join(" ", options.get(Setting.ADVERTISE_CLIENT_URLS));
        return line.addKeyValue("local-member-id", Long.toHexString(id))
                .addKeyValue("local-member-attributes", "{Name:" + options.name() + " ClientURLs:[" + urls + "]}")
                .addKeyValue("publish-timeout", options.requestTimeout());
    }

    /** Waits until the leader has set a cluster version, because clients need one. */
    private void awaitVersion() {
        if (!membership.clusterVersion().isEmpty()) {
            joined.complete(null);
        } else if (!stopped) {
            loop.schedule(VERSION_INTERVAL, this::awaitVersion);
        }
    }

    public void stop() {
        stopped = true;
    }
}
