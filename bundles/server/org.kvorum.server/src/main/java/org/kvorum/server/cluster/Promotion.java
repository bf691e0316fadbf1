// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.cluster;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.cluster.Membership;
import org.kvorum.api.member.MemberChange;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RequestException;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.api.telemetry.Metrics.Counter.CounterSeries;
import org.kvorum.api.transport.PeerClient;
import org.kvorum.api.transport.PromoteReply;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.concurrent.Futures;
import org.kvorum.concurrent.Ticker;
import org.kvorum.raft.PeerStatus;
import org.kvorum.raft.RaftStatus;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Promotes learners to voters after they have caught up, by etcd's rule. Only the leader knows their progress: other
 * members forward the request to it, and retry until the request times out. Thread-safe.
 */
public final class Promotion {
    private static final Logger LOG = LoggerFactory.getLogger(Promotion.class);

    /** The share of the leader's log that a learner must have. */
    private static final double READY_SHARE = 0.9;

    private static final Duration APPLIED_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration APPLIED_INTERVAL = Duration.ofMillis(5);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(50);
    private static final Duration AUTOMATIC_INTERVAL = Duration.ofMillis(500);

    private final RaftView view;
    private final Reconfiguration reconfiguration;
    private final Membership membership;
    private final Supplier<PeerClient> client;
    private final EventLoop loop;
    private final Ticker ticker;
    private final Duration requestTimeout;
    private final CounterSeries successes;
    private final Metrics.Counter failures;

    /**
     * The state of the consensus that a promotion needs.
     *
     * @param memberId this member
     * @param leader the leader, 0 for none
     * @param status the state of the consensus
     * @param committed the commit index
     * @param applied the applied index
     */
    public record RaftView(
            long memberId,
            LongSupplier leader,
            Supplier<CompletableFuture<RaftStatus>> status,
            LongSupplier committed,
            LongSupplier applied) {}

    public Promotion(
            RaftView view,
            Reconfiguration reconfiguration,
            Membership membership,
            Supplier<PeerClient> client,
            EventLoop loop,
            Ticker ticker,
            Duration requestTimeout,
            Metrics metrics) {
        this.view = view;
        this.reconfiguration = reconfiguration;
        this.membership = membership;
        this.client = client;
        this.loop = loop;
        this.ticker = ticker;
        this.requestTimeout = requestTimeout;
        this.successes = metrics.counter("etcd_server_learner_promote_successes", "Learners promoted to voters.")
                .with();
        this.failures = metrics.counter(
                "etcd_server_learner_promote_failures", "Promotions of a learner that failed, by reason.", "Reason");
    }

    /**
     * Promotes a learner, or forwards the request to the leader. Then waits for up to a second until the learner has
     * applied the change.
     *
     * @param token shows the leader that the caller may do this; empty while authentication is disabled
     */
    public CompletableFuture<MemberChange> promote(long id, String token) {
        var request = new Request(id, token);
        request.begin();
        return request.response;
    }

    /** Promotes a learner for another member that has forwarded the request. */
    public CompletionStage<PromoteReply> promoteForPeer(long id) {
        return promoteHere(id).handle((change, failure) -> {
            if (failure == null) {
                return new PromoteReply.Promoted(change.members());
            }
            return switch (errorOf(failure)) {
                case MEMBER_NOT_FOUND -> new PromoteReply.NoSuchMember();
                case MEMBER_NOT_LEARNER, LEARNER_NOT_READY -> new PromoteReply.NotReady(reason(errorOf(failure)));
                default -> new PromoteReply.Failed();
            };
        });
    }

    /** Returns the text that etcd uses for the error in messages between members and in metrics. */
    private static String reason(ErrorCode error) {
        return switch (error) {
            case MEMBER_NOT_FOUND -> "membership: ID not found";
            case MEMBER_NOT_LEARNER -> "membership: can only promote a learner member";
            case LEARNER_NOT_READY -> "etcdserver: can only promote a learner member which is in sync with leader";
            case NOT_ENOUGH_STARTED_MEMBERS -> "etcdserver: re-configuration failed due to not enough started members";
            default -> error.name().toLowerCase(Locale.ROOT);
        };
    }

    /** Promotes learners automatically when they have all committed entries. Stops when {@code over} returns true. */
    public void promoteAutomatically(BooleanSupplier over) {
        loop.schedule(AUTOMATIC_INTERVAL, () -> {
            if (over.getAsBoolean()) {
                return;
            }
            if (view.leader.getAsLong() == view.memberId && view.committed.getAsLong() != 0) {
                var _ = view.status.get().thenAccept(this::promoteCaughtUp);
            }
            promoteAutomatically(over);
        });
    }

    private void promoteCaughtUp(RaftStatus status) {
        for (var member : membership.members()) {
            var progress = status.peers().get(member.id());
            boolean caughtUp = progress != null
                    && progress.mode() == PeerStatus.Mode.REPLICATE
                    && progress.recentlyActive()
                    && status.hardState().commit() <= progress.match();
            if (member.learner() && !member.name().isEmpty() && caughtUp) {
                LOG.atInfo()
                        .addKeyValue("member-id", Long.toHexString(member.id()))
                        .log("promoting a learner that has caught up");
                var _ = reconfiguration.promote(member.id()).whenComplete((change, failure) -> {
                    if (failure != null) {
                        LOG.atWarn()
                                .addKeyValue("member-id", Long.toHexString(member.id()))
                                .addKeyValue("error", errorOf(failure).text())
                                .log("failed to promote a learner that has caught up");
                    }
                });
            }
        }
    }

    private CompletableFuture<MemberChange> promoteHere(long id) {
        if (view.leader.getAsLong() != view.memberId) {
            return RequestException.failed(ErrorCode.NOT_LEADER);
        }
        var applied = new CompletableFuture<Void>();
        awaitApplied(view.committed.getAsLong(), ticker.nanos() + APPLIED_TIMEOUT.toNanos(), applied);
        return applied.thenCompose(done -> view.status.get())
                .thenCompose(status -> {
                    var refusal = refusal(status, id);
                    return refusal == null ? reconfiguration.promote(id) : RequestException.failed(refusal);
                })
                .whenComplete(this::count);
    }

    private void count(@Nullable MemberChange change, @Nullable Throwable failure) {
        if (failure == null) {
            successes.increment();
        } else if (errorOf(failure) != ErrorCode.NOT_LEADER) {
            failures.add(1, reason(errorOf(failure)));
        }
    }

    private static @Nullable ErrorCode refusal(RaftStatus status, long id) {
        var leader = status.peers().get(status.id());
        if (leader == null) {
            return ErrorCode.NOT_LEADER;
        }
        var learner = status.peers().get(id);
        if (learner == null) {
            return ErrorCode.MEMBER_NOT_FOUND;
        }
        return learner.match() < READY_SHARE * leader.match() ? ErrorCode.LEARNER_NOT_READY : null;
    }

    private void awaitApplied(long index, long deadlineNanos, CompletableFuture<Void> done) {
        if (index <= view.applied.getAsLong()) {
            done.complete(null);
        } else if (deadlineNanos - ticker.nanos() < 0) {
            done.completeExceptionally(new RequestException(ErrorCode.TIMEOUT_WAIT_APPLIED));
        } else {
            loop.schedule(APPLIED_INTERVAL, () -> awaitApplied(index, deadlineNanos, done));
        }
    }

    private static ErrorCode errorOf(Throwable failure) {
        return Futures.unwrap(failure) instanceof RequestException refusal ? refusal.error() : ErrorCode.UNKNOWN_METHOD;
    }

    private static List<String> peerUrls(Optional<MemberInfo> member) {
        return member.map(MemberInfo::peerUrls).orElse(List.of());
    }

    /** A request to promote a learner, sent to the current leader until one responds. */
    private final class Request {
        private final long id;
        private final String token;
        private final long deadlineNanos = ticker.nanos() + requestTimeout.toNanos();
        private final CompletableFuture<MemberChange> response = new CompletableFuture<>();

        /** Whether an attempt may have promoted the learner. A refusal of a later one then proves nothing. */
        private volatile boolean uncertain;

        Request(long id, String token) {
            this.id = id;
            this.token = token;
        }

        void begin() {
            var _ = promoteHere(id).whenComplete((change, failure) -> {
                if (failure == null) {
                    respond(change);
                } else if (errorOf(failure) != ErrorCode.NOT_LEADER) {
                    response.completeExceptionally(uncertain ? new RequestException(ErrorCode.TIMEOUT) : failure);
                } else if (view.leader.getAsLong() == view.memberId) {
                    // This member is still the leader, but was removed from the cluster: wait for the next leader.
                    again(ErrorCode.TIMEOUT);
                } else {
                    askLeader();
                }
            });
        }

        private void askLeader() {
            long leader = view.leader.getAsLong();
            var urls = peerUrls(membership.member(leader));
            if (leader == view.memberId) {
                begin();
            } else if (urls.isEmpty()) {
                again(ErrorCode.NO_LEADER);
            } else {
                var left = Duration.ofNanos(Math.max(1, deadlineNanos - ticker.nanos()));
                var _ = client.get().promote(urls, id, token, left).whenComplete(this::answered);
            }
        }

        private void answered(@Nullable PromoteReply reply, @Nullable Throwable failure) {
            switch (reply) {
                case PromoteReply.Promoted promoted -> {
                    var members = promoted.members();
                    var member = members.stream().filter(one -> one.id() == id).findFirst();
                    respond(new MemberChange(member, members));
                }
                case PromoteReply.NoSuchMember _ -> fail(ErrorCode.MEMBER_NOT_FOUND);
                case PromoteReply.NotReady refusal -> {
                    boolean behind = refusal.reason().contains("in sync with leader");
                    fail(behind ? ErrorCode.LEARNER_NOT_READY : ErrorCode.MEMBER_NOT_LEARNER);
                }
                case PromoteReply.Failed _ -> againAfterUnknownOutcome();
                case null -> againAfterUnknownOutcome();
            }
        }

        private void againAfterUnknownOutcome() {
            uncertain = true;
            again(ErrorCode.TIMEOUT);
        }

        /**
         * Responds when the promoted member has applied the change, because it refuses clients until then. With a cold
         * JVM, that takes longer than the client's next request. The promotion is committed, so it also succeeds if
         * that member is unreachable or late.
         */
        private void respond(MemberChange change) {
            loop.schedule(APPLIED_TIMEOUT, () -> response.complete(change));
            awaitVoter(change);
        }

        private void awaitVoter(MemberChange change) {
            var _ = client.get()
                    .members(peerUrls(change.member()), APPLIED_TIMEOUT)
                    .whenComplete((known, failure) -> {
                        if (failure != null
                                || response.isDone()
                                || known.members().stream().anyMatch(one -> one.id() == id && !one.learner())) {
                            response.complete(change);
                        } else {
                            loop.schedule(RETRY_INTERVAL, () -> awaitVoter(change));
                        }
                    });
        }

        private void again(ErrorCode reason) {
            if (deadlineNanos - ticker.nanos() < 0) {
                fail(reason);
            } else {
                loop.schedule(RETRY_INTERVAL, this::askLeader);
            }
        }

        private void fail(ErrorCode error) {
            response.completeExceptionally(new RequestException(uncertain ? ErrorCode.TIMEOUT : error));
        }
    }
}
