// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.start;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.member.Inspection;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RepairReport;
import org.kvorum.api.member.StartException;
import org.kvorum.api.transport.PeerClient;
import org.kvorum.api.transport.PeerUnavailableException;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.concurrent.Futures;
import org.kvorum.server.settings.ServerSettings;
import org.kvorum.settings.Setting;
import org.kvorum.support.CheckResult;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps an empty member from starting under an ID that its cluster has already used: it would vote without the entries
 * that it has acknowledged. The result must not depend on how fast any process is, so the check waits for every peer
 * that runs. As in etcd, it cannot wait for peers that are down, because a new cluster starts with those.
 *
 * <p>It runs before the peer port is open, so new members do not wait for each other. Used once.
 */
public final class BootstrapCheck implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BootstrapCheck.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration INTERVAL = Duration.ofMillis(100);
    private static final Duration REMINDER = Duration.ofSeconds(30);

    /** A peer counts as down after this many successive attempts that did not reach it. */
    private static final int ATTEMPTS = 3;

    private final MemberParts parts;
    private final ServerSettings options;
    private final EventLoop loop;
    private final BooleanSupplier hasLog;
    private final long ownId;
    private final List<Peer> peers = new ArrayList<>();
    private final CompletableFuture<Void> passed = new CompletableFuture<>();
    private final AtomicReference<@Nullable PeerClient> client = new AtomicReference<>();

    /**
     * Prepares the check.
     *
     * @param hasLog ends it, because the volume was mounted meanwhile
     * @throws StartException if the flags are invalid
     */
    public BootstrapCheck(MemberParts parts, ServerSettings options, EventLoop loop, BooleanSupplier hasLog) {
        this.parts = parts;
        this.options = options;
        this.loop = loop;
        this.hasLog = hasLog;
        long id = 0;
        if (options.get(Setting.INITIAL_CLUSTER_STATE).equals("new")) {
            for (var member : InitialMembers.initialMembers(parts, options).members()) {
                if (member.name().equals(options.name())) {
                    id = member.id();
                } else {
                    member.peerUrls().forEach(url -> peers.add(new Peer(member.name(), url)));
                }
            }
        }
        this.ownId = id;
        try {
            if (!peers.isEmpty()) {
                client.set(parts.transports().securedBy(options.config()).openClient(parts.environment()));
            }
        } catch (IOException e) {
            throw new StartException("cannot connect to other members: " + e.getMessage(), e);
        }
    }

    /**
     * Completes, at once or on the loop, when the member may start. Fails with a {@link StartException} if it must not.
     */
    public CompletableFuture<Void> run() {
        if (peers.isEmpty()) {
            passed.complete(null);
        }
        round();
        return passed;
    }

    private void round() {
        var open = client.get();
        if (open == null) {
            return;
        }
        var results = peers.stream().map(peer -> peer.listsThisMember(open)).toList();
        var all = CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new));
        var unused = all.thenRunAsync(() -> decide(results), all.isDone() ? Runnable::run : loop)
                .exceptionally(failure -> {
                    close();
                    passed.completeExceptionally(Futures.unwrap(failure));
                    return null;
                });
    }

    private void decide(List<CompletableFuture<CheckResult>> results) {
        var kinds = results.stream().map(result -> result.join().kind()).toList();
        if (kinds.stream().allMatch(CheckResult.Kind.NO::equals) || hasLog.getAsBoolean()) {
            close();
            passed.complete(null);
        } else if (kinds.contains(CheckResult.Kind.YES)) {
            throw new StartException("member " + Long.toHexString(ownId)
                    + " has already been bootstrapped: its cluster is running and lists it, but "
                    + options.dataDirectory()
                    + " contains no data for it; restore the directory, or remove the member, add it again and"
                    + " start it with --initial-cluster-state=existing");
        } else {
            loop.schedule(INTERVAL, this::round);
        }
    }

    private long nanos() {
        return parts.environment().ticker().nanos();
    }

    /** Ends the check. Any thread; blocks. */
    @Override
    public void close() {
        var open = client.getAndSet(null);
        if (open != null) {
            open.close();
        }
    }

    /** One URL of another initial member. It has one request at a time. */
    private final class Peer {
        private final String name;
        private final List<String> urls;
        private int unreached;
        private long warningDueNanos = nanos() + TIMEOUT.toNanos();

        Peer(String name, String url) {
            this.name = name;
            this.urls = List.of(url);
        }

        CompletableFuture<CheckResult> listsThisMember(PeerClient open) {
            long begunNanos = nanos();
            return open.inspect(urls, TIMEOUT)
                    .thenCompose(status -> isEmpty(status)
                            ? CompletableFuture.completedFuture(CheckResult.NO)
                            : open.members(urls, TIMEOUT).thenApply(list -> judge(status, list.members())))
                    .handle((result, failure) -> {
                        if (failure == null) {
                            unreached = 0;
                            return result;
                        }
                        return judge(Futures.unwrap(failure), TIMEOUT.toNanos() <= nanos() - begunNanos);
                    })
                    .thenApply(this::reported)
                    .toCompletableFuture();
        }

        /** An empty member with {@code --auto-repair} has no member list, and may wait for this one. */
        private static boolean isEmpty(Inspection status) {
            return status.report()
                    .filter(report ->
                            report.memberId() == 0 && (report.blank() || report.state() == RepairReport.State.EMPTY))
                    .isPresent();
        }

        private CheckResult judge(Inspection status, List<MemberInfo> members) {
            if (members.stream()
                    .anyMatch(member ->
                            member.id() == ownId && !member.clientUrls().isEmpty())) {
                return CheckResult.YES;
            }
            // With a leader, a busy member is always a little behind.
            boolean replaying = status.status()
                    .filter(raft -> raft.leader() == 0 && raft.appliedIndex() < raft.committedIndex())
                    .isPresent();
            return replaying || members.isEmpty()
                    ? CheckResult.unknown("it has not applied its Raft log yet")
                    : CheckResult.NO;
        }

        /** A late failure may be the peer's own timeout, for a process that is too slow. */
        private CheckResult judge(Throwable failure, boolean late) {
            var kind = failure instanceof PeerUnavailableException peer
                    ? peer.kind()
                    : PeerUnavailableException.Kind.UNKNOWN;
            unreached = switch (kind) {
                case REFUSED -> ATTEMPTS;
                case UNREACHABLE -> late ? 0 : unreached + 1;
                case UNKNOWN -> 0;
            };
            return ATTEMPTS <= unreached ? CheckResult.NO : CheckResult.unknown(String.valueOf(failure.getMessage()));
        }

        private CheckResult reported(CheckResult result) {
            if (result.kind() == CheckResult.Kind.UNKNOWN && 0 <= nanos() - warningDueNanos) {
                warningDueNanos = nanos() + REMINDER.toNanos();
                LOG.atWarn()
                        .addKeyValue(
                                "reason",
                                "cannot tell whether " + name + " knows this empty member from an earlier start: "
                                        + result.reason())
                        .addKeyValue("hint", "check " + name + "; only if the cluster is new, you may stop it instead")
                        .log("startup of this member is delayed");
            }
            return result;
        }
    }
}
