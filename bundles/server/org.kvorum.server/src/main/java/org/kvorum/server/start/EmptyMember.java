// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.start;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.cluster.InitialCluster;
import org.kvorum.api.extension.RecoveryOutcome;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RepairReport;
import org.kvorum.api.member.StartException;
import org.kvorum.api.transport.LogDigest;
import org.kvorum.api.transport.PeerCall;
import org.kvorum.api.transport.PeerClient;
import org.kvorum.api.transport.PeerListener;
import org.kvorum.api.transport.PeerObservation;
import org.kvorum.api.transport.PeerUnavailableException;
import org.kvorum.api.transport.PeerUnavailableException.Kind;
import org.kvorum.api.transport.RecoveringPeerHandler;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.concurrent.Futures;
import org.kvorum.server.settings.ServerSettings;
import org.kvorum.settings.Setting;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * A member without a WAL, which queries the other initial members before it bootstraps or joins a cluster. The checks
 * and their errors are etcd's, with one more: it takes no ID that a peer lists as started, because it has lost the
 * votes and entries of that ID. So it waits for a peer that runs but cannot tell yet. Its own peer port reports that it
 * is empty, or two such members would wait for each other.
 */
public final class EmptyMember implements RecoveringPeerHandler, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EmptyMember.class);
    private static final Duration ROUND = Duration.ofMillis(200);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration REMINDER = Duration.ofSeconds(30);

    /** After this time, requests get the long timeout, and a join needs only one member list. */
    private static final Duration SLOW_PEER = Duration.ofSeconds(3);

    /** Also how long a join waits for its first member list. */
    private static final Duration LONG_TIMEOUT = Duration.ofSeconds(15);

    private final ServerSettings options;
    private final EventLoop loop;
    private final MemberParts parts;
    private final PeerListener listener;
    private final boolean joins;
    private final long begunNanos;
    private final CompletableFuture<RecoveryOutcome> outcome = new CompletableFuture<>();

    /** The ID of the cluster that it will bootstrap; else 0. Peers with {@code --auto-repair} then choose no other. */
    private volatile long clusterId;

    // These fields belong to the loop.
    private @Nullable PeerClient client;
    private Set<MemberInfo> failedBefore = Set.of();
    private Duration nextReminder = TIMEOUT;

    /** Has either the observation or the failure. */
    private record Response(
            MemberInfo member,
            @Nullable PeerObservation peer,
            @Nullable Throwable failure) {}

    /**
     * Opens the peer port.
     *
     * @throws StartException if that fails
     */
    public EmptyMember(MemberParts parts, ServerSettings options, EventLoop loop) {
        this.parts = parts;
        this.options = options;
        this.loop = loop;
        this.joins = !options.get(Setting.INITIAL_CLUSTER_STATE).equals("new");
        this.begunNanos = parts.environment().ticker().nanos();
        this.listener = parts.listen(options);
        listener.serveRecovering(this);
    }

    /**
     * Completes with the identity of this member, or fails with a {@link StartException}. Call it once, on the loop.
     */
    public CompletableFuture<RecoveryOutcome> identify(InitialCluster initial) {
        clusterId = joins ? 0 : initial.clusterId();
        round(initial);
        return outcome;
    }

    private void round(InitialCluster initial) {
        var pending = initial.members().stream()
                .filter(member -> !isOwn(member))
                .map(this::ask)
                .toList();
        var _ = CompletableFuture.allOf(pending.toArray(CompletableFuture<?>[]::new))
                .thenRunAsync(
                        () -> decide(
                                        initial,
                                        pending.stream()
                                                .map(CompletableFuture::join)
                                                .toList())
                                .ifPresentOrElse(outcome::complete, () -> loop.schedule(ROUND, () -> round(initial))),
                        loop)
                .exceptionally(error -> {
                    outcome.completeExceptionally(Futures.unwrap(error));
                    return null;
                });
    }

    private CompletableFuture<Response> ask(MemberInfo member) {
        client = client == null ? parts.openClient(options) : client;
        return PeerObservation.ask(client, member.peerUrls(), hasWaited(SLOW_PEER) ? LONG_TIMEOUT : TIMEOUT, false)
                .handle((peer, failure) -> new Response(member, peer, failure == null ? null : Futures.unwrap(failure)))
                .toCompletableFuture();
    }

    /** Returns empty if the member must wait for the next round. */
    private Optional<RecoveryOutcome> decide(InitialCluster initial, List<Response> responses) {
        // Its volume may have been mounted meanwhile.
        if (parts.hasLog(options)) {
            return Optional.of(new RecoveryOutcome.Restart());
        }
        var peers = responses.stream()
                .flatMap(response -> Stream.ofNullable(response.peer()))
                .toList();
        var unknown = responses.stream().filter(this::cannotTell).toList();
        failedBefore = responses.stream()
                .filter(response -> response.failure() != null)
                .map(Response::member)
                .collect(Collectors.toSet());
        var own = initial.members().stream().filter(this::isOwn).findFirst().orElseThrow();
        if (joins) {
            boolean hasList = peers.stream().anyMatch(peer -> !peer.members().isEmpty());
            if (unknown.isEmpty() || hasWaited(hasList ? SLOW_PEER : LONG_TIMEOUT)) {
                responses.forEach(EmptyMember::warnOfFailure);
                return Optional.of(join(initial, own, peers));
            }
        } else {
            requireUnused(own.id(), peers);
            if (unknown.isEmpty()) {
                return Optional.of(new RecoveryOutcome.Bootstrap(1, initial.clusterId()));
            }
        }
        remind(unknown);
        return Optional.empty();
    }

    private boolean cannotTell(Response response) {
        var peer = response.peer();
        if (peer == null) {
            // One failed lookup or closed connection does not show that a peer is down.
            return !(response.failure() instanceof PeerUnavailableException failure)
                    || failure.kind() == Kind.UNKNOWN
                    || (failure.kind() == Kind.UNREACHABLE && !failedBefore.contains(response.member()));
        }
        // A peer with --auto-repair may wait with data, or for a restore.
        return joins
                ? peer.members().isEmpty()
                : !peer.isBlank() && peer.list() == null && !peer.reports(RepairReport.State.BOOTSTRAP);
    }

    private static void requireUnused(long id, List<PeerObservation> peers) {
        if (peers.stream().anyMatch(peer -> peer.listsAsStarted(id))) {
            throw new StartException("member " + Long.toHexString(id)
                    + " has already been bootstrapped: its cluster is running and lists it, but --data-dir"
                    + " contains no data for it; restore the directory, or remove the member, add it again and"
                    + " start it with --initial-cluster-state=existing. If a majority has permanently lost its data,"
                    + " there is no quorum for that: start the surviving member with the most data once with"
                    + " --force-new-cluster, and add the others again; see docs/operate/disaster-recovery.md");
        }
    }

    private static RecoveryOutcome join(InitialCluster initial, MemberInfo own, List<PeerObservation> peers) {
        if (initial.members().size() == 1) {
            throw new StartException(
                    "could not retrieve cluster information from the given URLs: --initial-cluster lists only this"
                            + " member; to join an existing cluster it must also list that cluster's members, as printed by"
                            + " 'member add'");
        }
        var source = peers.stream()
                .filter(peer -> !peer.members().isEmpty())
                .min(Comparator.comparing(peer -> mismatch(initial, peer).isPresent()))
                .orElseThrow(() -> new StartException(
                        "cannot fetch cluster info from peer urls: could not retrieve cluster information from the"
                                + " given URLs: none of the members in --initial-cluster is reachable at "
                                + initial.members().stream()
                                        .filter(member -> !member.equals(own))
                                        .flatMap(member -> member.peerUrls().stream())
                                        .collect(Collectors.joining(", "))));
        var listed = listed(own, source);
        var mismatch = mismatch(initial, source);
        if (mismatch.isPresent() || listed.isEmpty()) {
            throw new StartException("error validating peerURLs: " + mismatch.orElse("a name does not resolve")
                    + ". The running cluster consists of: "
                    + source.members().stream()
                            .map(member -> Long.toHexString(member.id()) + " "
                                    + (member.name().isEmpty() ? "(not started)" : member.name()) + "="
                                    + String.join(",", member.peerUrls()))
                            .collect(Collectors.joining("; ")));
        }
        requireUnused(listed.get().id(), peers);
        return new RecoveryOutcome.Join(listed.get().id(), source.clusterId(), source.members());
    }

    private static Optional<String> mismatch(InitialCluster initial, PeerObservation source) {
        if (source.members().size() != initial.members().size()) {
            return Optional.of("member count is unequal: --initial-cluster lists "
                    + initial.members().size() + ", the cluster has "
                    + source.members().size() + " (including added members; was 'member add' run?)");
        }
        return initial.members().stream()
                .filter(member -> listed(member, source).isEmpty())
                .findFirst()
                .map(member -> "unmatched member while checking PeerURLs: no member of the cluster has the peer URLs "
                        + String.join(",", member.peerUrls()) + " of " + member.name());
    }

    /** Resolves names only if no member has exactly these URLs. */
    private static Optional<MemberInfo> listed(MemberInfo member, PeerObservation source) {
        return source.members().stream()
                .filter(known -> Set.copyOf(known.peerUrls()).equals(Set.copyOf(member.peerUrls())))
                .findFirst()
                .or(() -> source.members().stream()
                        .filter(known -> ResolvedUrls.same(known.peerUrls(), member.peerUrls()))
                        .findFirst());
    }

    private static void warnOfFailure(Response response) {
        if (response.failure() != null) {
            var urls = response.member().peerUrls();
            var url = urls.getLast();
            var reason = String.valueOf(response.failure().getMessage()).replace("no response from " + url + ": ", "");
            LOG.atWarn()
                    .addKeyValue("address", url + "/members")
                    .addKeyValue("error", "Get \"" + url + "/members\": " + reason)
                    .log("failed to get cluster response");
        }
    }

    private void remind(List<Response> unknown) {
        if (hasWaited(nextReminder)) {
            // The initial members of a new cluster start at about the same time, and may be slow.
            var level = nextReminder.equals(TIMEOUT) ? Level.INFO : Level.WARN;
            nextReminder = nextReminder.plus(REMINDER);
            for (var response : unknown) {
                LOG.atLevel(level)
                        .addKeyValue(
                                "reason",
                                "cannot tell whether " + response.member().name()
                                        + " knows this empty member from an earlier start; start or repair that"
                                        + " member, or, only if the cluster is new, stop it and its proxy")
                        .addKeyValue("error", response.failure() == null ? "it has no member list" : response.failure())
                        .log("startup of this member is delayed");
            }
        }
    }

    private boolean isOwn(MemberInfo member) {
        return member.name().equals(options.name());
    }

    private boolean hasWaited(Duration time) {
        return time.toNanos() <= parts.environment().ticker().nanos() - begunNanos;
    }

    @Override
    public CompletionStage<RepairReport> report() {
        long id = clusterId;
        return CompletableFuture.completedFuture(
                RepairReport.withoutData(RepairReport.State.BOOTSTRAP, "the data directory is empty", id != 0, id));
    }

    @Override
    public void called(PeerCall call) {}

    @Override
    public LogDigest logDigest() {
        return LogDigest.NONE;
    }

    /** Closes the peer port. Call it on the loop, or after that has stopped. */
    @Override
    public void close() {
        listener.close();
        if (client != null) {
            client.close();
        }
    }
}
