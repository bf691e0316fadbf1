// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Environment;
import org.kvorum.api.kv.KvHash;
import org.kvorum.api.member.Inspection;
import org.kvorum.api.member.MemberHealth;
import org.kvorum.api.transport.LogDigest;
import org.kvorum.api.transport.PeerClient;
import org.kvorum.api.transport.PeerLeaseResponse;
import org.kvorum.api.transport.PeerQuery;
import org.kvorum.api.transport.PeerService;
import org.kvorum.api.transport.PeerUnavailableException;
import org.kvorum.api.transport.PeerVersions;
import org.kvorum.api.transport.PromoteReply;
import org.kvorum.api.transport.TransportOptions;
import org.kvorum.bytes.Bytes;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.raft.Message;
import org.kvorum.raft.RaftCodec;

/** Sends requests to other members over the simulated network, which may lose requests and responses. */
final class SimPeerClient implements PeerClient {
    private final SimNetwork network;
    private final String machine;
    private final @Nullable SimTransport owner;
    private final Environment environment;
    private @Nullable EventLoop own;

    /**
     * Creates a client.
     *
     * @param owner its loop delivers the responses after their delay. Without it, the client has a loop of its own
     *     while the member is recovering; otherwise responses come at once if they can
     */
    SimPeerClient(SimNetwork network, String machine, @Nullable SimTransport owner, Environment environment) {
        this.network = network;
        this.machine = machine;
        this.owner = owner;
        this.environment = environment;
    }

    private Optional<EventLoop> loop() {
        if (owner != null) {
            return Optional.of(owner.loop());
        }
        return network.isListening(machine) ? Optional.of(ownLoop()) : Optional.ofNullable(own);
    }

    private EventLoop ownLoop() {
        if (own == null) {
            own = SimListener.newLoop(environment);
        }
        return own;
    }

    private <T> CompletionStage<T> ask(
            List<String> urls, Duration timeout, Function<SimTransport, CompletionStage<T>> query) {
        return loop().map(here -> ask(urls, timeout, query, here)).orElseGet(() -> askNow(urls, timeout, query));
    }

    private <T> CompletionStage<T> askNow(
            List<String> urls, Duration timeout, Function<SimTransport, CompletionStage<T>> query) {
        var target = network.at(urls);
        if (target != null && network.passes(machine, target.machine()) && network.passes(target.machine(), machine)) {
            var response = query.apply(target).toCompletableFuture();
            return response.isDone() ? response : ask(urls, timeout, query, ownLoop());
        }
        return CompletableFuture.failedFuture(
                target == null
                        ? noMember(urls)
                        : new PeerUnavailableException(
                                "no route to " + urls, PeerUnavailableException.Kind.UNREACHABLE));
    }

    private PeerUnavailableException noMember(List<String> urls) {
        return network.idleAt(urls).isPresent()
                ? new PeerUnavailableException("the member at " + urls + " is starting")
                : new PeerUnavailableException("no member listens at " + urls, PeerUnavailableException.Kind.REFUSED);
    }

    private <T> CompletionStage<T> ask(
            List<String> urls, Duration timeout, Function<SimTransport, CompletionStage<T>> query, EventLoop here) {
        var target = network.at(urls);
        if (target != null) {
            return exchange(target.machine(), target.loop(), 0, timeout, () -> query.apply(target), here);
        }
        var response = new CompletableFuture<T>();
        here.schedule(network.delay(), () -> response.completeExceptionally(noMember(urls)));
        return response;
    }

    private <T> CompletionStage<T> exchange(
            String target,
            EventLoop there,
            int bytes,
            Duration timeout,
            Supplier<CompletionStage<T>> query,
            EventLoop here) {
        var response = new CompletableFuture<T>();
        // Without a route, there is no connection.
        var kind = network.passes(machine, target) && network.passes(target, machine)
                ? PeerUnavailableException.Kind.UNKNOWN
                : PeerUnavailableException.Kind.UNREACHABLE;
        var timer = here.schedule(
                timeout,
                () -> response.completeExceptionally(new PeerUnavailableException("no response from " + target, kind)));
        BiConsumer<T, @Nullable Throwable> reply = (value, failure) -> network.carry(
                target,
                machine,
                bytes,
                () -> here.execute(() -> {
                    timer.cancel();
                    if (failure == null) {
                        response.complete(value);
                    } else {
                        response.completeExceptionally(new PeerUnavailableException("internal error: " + failure));
                    }
                }));
        network.carry(
                machine,
                target,
                bytes,
                () -> there.execute(() -> {
                    var unused = query.get().whenComplete(reply);
                }));
        return response;
    }

    @Override
    public CompletionStage<MemberList> members(List<String> urls, Duration timeout) {
        return ask(
                urls,
                timeout,
                target -> CompletableFuture.completedFuture(
                        new MemberList(target.clusterId(), target.service().members())));
    }

    @Override
    public CompletionStage<PeerVersions> version(List<String> urls, Duration timeout) {
        return ask(
                urls,
                timeout,
                target -> CompletableFuture.completedFuture(target.service().versions()));
    }

    @Override
    public CompletionStage<PeerLeaseResponse> renewLease(List<String> urls, long leaseId, Duration timeout) {
        return ask(urls, timeout, target -> target.service().renewLease(leaseId));
    }

    @Override
    public CompletionStage<List<Long>> renewLeases(List<String> urls, List<Long> leaseIds, Duration timeout) {
        return ask(urls, timeout, target -> target.service().renewLeases(leaseIds));
    }

    @Override
    public CompletionStage<PeerLeaseResponse> leaseTimeToLive(
            List<String> urls, long leaseId, boolean withKeys, Duration timeout) {
        return ask(urls, timeout, target -> target.service().leaseTimeToLive(leaseId, withKeys));
    }

    @Override
    public CompletionStage<PromoteReply> promote(List<String> urls, long memberId, String token, Duration timeout) {
        return ask(urls, timeout, target -> target.service().promote(memberId, token));
    }

    @Override
    public CompletionStage<KvHash> hashKv(List<String> urls, long clusterId, long revision, Duration timeout) {
        return ask(urls, timeout, target -> target.service().hashKv(revision));
    }

    @Override
    public CompletionStage<Boolean> downgradeEnabled(List<String> urls, Duration timeout) {
        return ask(urls, timeout, target -> target.service().downgradeEnabled());
    }

    @Override
    public CompletionStage<Inspection> inspect(List<String> urls, Duration timeout) {
        network.inspections++;
        var report = network.idleAt(urls)
                .map(idle -> exchange(
                        idle.machine(), idle.loop(), 0, timeout, () -> report(idle), loop().orElseGet(this::ownLoop)))
                .orElseGet(() -> ask(urls, timeout, target -> {
                    if (owner != null) {
                        target.called(owner.callTo(0));
                    }
                    return inspection(target.service());
                }));
        return report.whenComplete((response, failure) -> {
            if (owner != null) {
                owner.answered(urls, failure == null);
            }
        });
    }

    private static CompletionStage<Inspection> inspection(PeerService service) {
        var status = Optional.of(service.status()).filter(own -> own.revision() != 0);
        return service.repairReport().thenApply(report -> Inspection.forPeers(status, report));
    }

    private CompletionStage<Inspection> report(SimListener.Idle idle) {
        if (owner != null) {
            idle.handler().called(owner.callTo(0));
        }
        return idle.handler().report().thenApply(report -> Inspection.forPeers(Optional.empty(), Optional.of(report)));
    }

    @Override
    public CompletionStage<Optional<MemberHealth>> probe(
            String url, MemberHealth sender, int paddingBytes, Duration timeout) {
        var target = network.at(List.of(url));
        return target == null
                ? CompletableFuture.failedFuture(noMember(List.of(url)))
                : exchange(
                                target.machine(),
                                target.loop(),
                                paddingBytes,
                                timeout,
                                () -> target.service().health(sender),
                                loop().orElseThrow())
                        .thenApply(health -> {
                            if (owner != null && health.repair().isPresent()) {
                                owner.answered(List.of(url), true);
                            }
                            return Optional.of(health);
                        });
    }

    @Override
    public CompletionStage<LogDigest> logDigest(List<String> urls, Duration timeout) {
        return network.idleAt(urls)
                .map(idle -> exchange(
                        idle.machine(),
                        idle.loop(),
                        0,
                        timeout,
                        () -> CompletableFuture.completedFuture(idle.handler().logDigest()),
                        loop().orElseThrow()))
                .orElseGet(() -> ask(urls, timeout, target -> target.service().logDigest()));
    }

    @Override
    public CompletionStage<Void> requestDatabase(List<String> urls, long to, Duration timeout) {
        return ask(urls, timeout, target -> target.service().sendDatabase(to));
    }

    @Override
    public CompletionStage<Optional<Bytes>> respond(List<String> urls, PeerQuery query, Duration timeout) {
        return ask(urls, timeout, target -> target.service().respond(query));
    }

    @Override
    public CompletionStage<Optional<String>> fetchQuery(List<String> urls, PeerQuery query, Duration timeout) {
        return ask(
                urls,
                timeout,
                target -> CompletableFuture.completedFuture(target.service().fetchQuery(query)));
    }

    @Override
    public CompletionStage<Void> propose(
            List<String> urls, TransportOptions sender, Message.Propose proposal, Duration timeout) {
        var encoded = RaftCodec.encode(proposal);
        return ask(
                urls,
                timeout,
                target -> target.takeProposal(sender.clusterId(), encoded)
                        ? CompletableFuture.<Void>completedFuture(null)
                        : CompletableFuture.<Void>failedFuture(new PeerUnavailableException("refused")));
    }

    @Override
    public void close() {
        if (own != null) {
            own.close();
        }
    }
}
