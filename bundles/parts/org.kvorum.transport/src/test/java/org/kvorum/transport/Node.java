// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.itests.support.Await.await;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.kvorum.api.kv.KvHash;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.MemberStatus;
import org.kvorum.api.member.RepairReport;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.api.transport.LogDigest;
import org.kvorum.api.transport.PeerCall;
import org.kvorum.api.transport.PeerHandler;
import org.kvorum.api.transport.PeerLeaseResponse;
import org.kvorum.api.transport.PeerQuery;
import org.kvorum.api.transport.PeerService;
import org.kvorum.api.transport.PeerVersions;
import org.kvorum.api.transport.PromoteReply;
import org.kvorum.api.transport.SendFailure;
import org.kvorum.api.transport.Transport;
import org.kvorum.api.transport.TransportFactory;
import org.kvorum.api.transport.TransportOptions;
import org.kvorum.bytes.Bytes;
import org.kvorum.env.system.SystemEnvironment;
import org.kvorum.raft.Message;
import org.kvorum.settings.MemberSettings;

/** A member that only records the calls of its transport. */
final class Node implements PeerHandler, PeerService, AutoCloseable {
    static final long CLUSTER = 0xc1;

    /** Shorter than in production, but not too short for a busy machine. */
    static final Duration TIMEOUT = Duration.ofSeconds(2);

    final long id;
    final Transport transport;
    final Path snapDirectory;
    final Queue<Message> messages = new ConcurrentLinkedQueue<>();
    final AtomicInteger received = new AtomicInteger();
    final Queue<SendFailure> failures = new ConcurrentLinkedQueue<>();
    final Queue<Boolean> snapshots = new ConcurrentLinkedQueue<>();
    final Queue<Long> disconnected = new ConcurrentLinkedQueue<>();
    final Queue<PeerCall> calls = new ConcurrentLinkedQueue<>();
    final Set<Long> removedIds = ConcurrentHashMap.newKeySet();
    final AtomicInteger toldRemoved = new AtomicInteger();
    volatile boolean full;
    volatile boolean forgetful;

    private final Queue<Throwable> broken = new ConcurrentLinkedQueue<>();

    /** The URL where it listens; port 0 stands for a free one. */
    private final String listening;

    private Node(long id, Path directory, Duration timeout, List<String> advertised) throws IOException {
        this(id, directory, timeout, advertised, new NettyTransportFactory(Metrics.none()), "http://127.0.0.1:0");
    }

    private Node(
            long id, Path directory, Duration timeout, List<String> advertised, TransportFactory factory, String url)
            throws IOException {
        this.listening = url;
        this.id = id;
        this.snapDirectory = directory.resolve(Long.toHexString(id)).resolve("snap");
        var options = new TransportOptions(
                id, CLUSTER, "3.7.5", "3.0.0", advertised, snapDirectory, timeout, timeout, timeout);
        this.transport = factory.listen(List.of(url), new SystemEnvironment()).open(options, this, this);
        transport.start();
    }

    static Node start(long id, Path directory) throws IOException {
        return new Node(id, directory, TIMEOUT, List.of());
    }

    /** Starts a node that listens at a Unix domain socket. */
    static Node atFile(long id, Path directory) throws IOException {
        var file = directory.resolve("socket-" + id);
        return new Node(id, directory, TIMEOUT, List.of(), new NettyTransportFactory(Metrics.none()), "unix://" + file);
    }

    /** Starts a node that uses TLS with these settings, in addition to the defaults. */
    static Node secured(long id, Path directory, Map<String, String> settings) throws IOException {
        return secured(id, directory, settings, Metrics.none());
    }

    static Node secured(long id, Path directory, Map<String, String> settings, Metrics metrics) throws IOException {
        return secured(id, directory, settings, metrics, TIMEOUT);
    }

    static Node secured(long id, Path directory, Map<String, String> settings, Metrics metrics, Duration timeout)
            throws IOException {
        var all = new HashMap<>(Map.of(
                "name", "m",
                "data-dir", directory.resolve(Long.toHexString(id)).toString(),
                "listen-peer-urls", "https://127.0.0.1:0"));
        all.putAll(settings);
        var factory = new NettyTransportFactory(metrics).securedBy(new MemberSettings(all));
        return new Node(id, directory, timeout, List.of(), factory, "https://127.0.0.1:0");
    }

    static Node patient(long id, Path directory) throws IOException {
        return patient(id, directory, Metrics.none());
    }

    static Node patient(long id, Path directory, Metrics metrics) throws IOException {
        return new Node(
                id,
                directory,
                Duration.ofMinutes(2),
                List.of(),
                new NettyTransportFactory(metrics),
                "http://127.0.0.1:0");
    }

    /** Starts a node whose timeouts, and all times that follow from them, are short. */
    static Node hasty(long id, Path directory) throws IOException {
        return new Node(id, directory, Duration.ofMillis(25), List.of());
    }

    static Node advertising(long id, Path directory, String url) throws IOException {
        return new Node(id, directory, TIMEOUT, List.of(url));
    }

    /** Connects two nodes directly. */
    static void connect(Node a, Node b) {
        a.transport.addPeer(b.id, List.of(b.url()));
        b.transport.addPeer(a.id, List.of(a.url()));
    }

    int port() {
        return ((InetSocketAddress) transport.addresses().get(0)).getPort();
    }

    String url() {
        return listening.startsWith("unix") ? listening : listening.replaceFirst(":0$", ":" + port());
    }

    void heartbeat(Node to, long commit) {
        transport.send(List.of(new Message.Heartbeat(to.id, id, 1, commit, Bytes.EMPTY)));
    }

    /** Sends heartbeats repeatedly until one arrives. */
    void reach(Node to) {
        long mark = -1 >>> 1;
        await(Long.toHexString(id) + " reaches " + Long.toHexString(to.id), () -> {
            heartbeat(to, mark);
            return to.messages.stream()
                    .anyMatch(message -> message instanceof Message.Heartbeat heartbeat
                            && heartbeat.from() == id
                            && heartbeat.commit() == mark);
        });
    }

    void forget() {
        messages.clear();
        failures.clear();
    }

    @Override
    public boolean process(Message message) {
        if (full) {
            return false;
        }
        received.incrementAndGet();
        if (!forgetful) {
            messages.add(message);
        }
        return true;
    }

    /** Returns whether the connection to the other node works. */
    boolean isActive(Node other) {
        return transport.activeSinceNanos(other.id).isPresent();
    }

    @Override
    public boolean isRemoved(long id) {
        return removedIds.contains(id);
    }

    @Override
    public void reportUnreachable(long id, SendFailure cause) {
        failures.add(cause);
    }

    @Override
    public void reportSnapshot(long id, boolean arrived) {
        snapshots.add(arrived);
    }

    @Override
    public void called(PeerCall call) {
        calls.add(call);
    }

    @Override
    public void disconnected(long id) {
        disconnected.add(id);
    }

    @Override
    public void removed() {
        toldRemoved.incrementAndGet();
    }

    @Override
    public void failed(Throwable cause) {
        broken.add(cause);
    }

    @Override
    public List<MemberInfo> members() {
        return List.of(
                new MemberInfo(0xf000000000000001L, "", List.of("http://h:1"), List.of(), true),
                new MemberInfo(2, "a<b", List.of("http://h:2", "http://h:3"), List.of("http://h:4"), false));
    }

    @Override
    public MemberStatus status() {
        return new MemberStatus(-1, -2, 3, -4, true, 5, 6, 7, "3.7.0", "3.7.0", 8, 9, -1, List.of(), 10);
    }

    @Override
    public PeerVersions versions() {
        return new PeerVersions("3.7.5", "3.7.0", "3.7.0");
    }

    @Override
    public CompletionStage<PeerLeaseResponse> renewLease(long leaseId) {
        return CompletableFuture.completedFuture(leaseReply(leaseId, new PeerLeaseResponse.Renewed(leaseId, 60)));
    }

    @Override
    public CompletionStage<List<Long>> renewLeases(List<Long> leaseIds) {
        return CompletableFuture.completedFuture(
                leaseIds.stream().map(id -> id == 404 ? 0L : 60L).toList());
    }

    @Override
    public CompletionStage<PeerLeaseResponse> leaseTimeToLive(long leaseId, boolean withKeys) {
        var keys = withKeys ? List.of(Bytes.utf8("a"), Bytes.utf8("b")) : List.<Bytes>of();
        return CompletableFuture.completedFuture(
                leaseReply(leaseId, new PeerLeaseResponse.Alive(leaseId, 30, 60, keys)));
    }

    private static PeerLeaseResponse leaseReply(long leaseId, PeerLeaseResponse found) {
        return switch ((int) leaseId) {
            case 404 -> new PeerLeaseResponse.NotFound();
            case 408 -> new PeerLeaseResponse.Behind();
            case 400 -> new PeerLeaseResponse.Refused("lessor is not primary");
            default -> found;
        };
    }

    @Override
    public CompletionStage<PromoteReply> promote(long memberId, String token) {
        return CompletableFuture.completedFuture(
                switch ((int) memberId) {
                    case 404 -> new PromoteReply.NoSuchMember();
                    case 412 -> new PromoteReply.NotReady("membership: can only promote a learner member");
                    case 500 -> new PromoteReply.Failed();
                    default -> new PromoteReply.Promoted(members());
                });
    }

    @Override
    public CompletionStage<KvHash> hashKv(long revision) {
        return CompletableFuture.completedFuture(
                switch ((int) revision) {
                    case 1 -> new KvHash.Compacted();
                    case 99 -> new KvHash.FutureRevision();
                    default -> new KvHash.Value(-2, 5, revision, 17);
                });
    }

    @Override
    public CompletionStage<LogDigest> logDigest() {
        return CompletableFuture.completedFuture(LogDigest.NONE);
    }

    @Override
    public CompletionStage<Optional<RepairReport>> repairReport() {
        return CompletableFuture.completedFuture(Optional.empty());
    }

    @Override
    public CompletionStage<Void> sendDatabase(long to) {
        return CompletableFuture.failedFuture(new IllegalStateException("no database"));
    }

    @Override
    public CompletionStage<Optional<Bytes>> respond(PeerQuery query) {
        return CompletableFuture.completedFuture(Optional.empty());
    }

    @Override
    public Optional<String> fetchQuery(PeerQuery query) {
        return Optional.empty();
    }

    @Override
    public CompletionStage<Boolean> downgradeEnabled() {
        return CompletableFuture.completedFuture(true);
    }

    @Override
    public void close() {
        transport.close();
        assertThat(broken).isEmpty();
    }
}
