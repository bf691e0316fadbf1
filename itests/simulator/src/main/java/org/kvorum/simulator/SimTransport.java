// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Disk;
import org.kvorum.api.env.Environment;
import org.kvorum.api.storage.SnapshotContent;
import org.kvorum.api.transport.PeerCall;
import org.kvorum.api.transport.PeerClient;
import org.kvorum.api.transport.PeerHandler;
import org.kvorum.api.transport.PeerService;
import org.kvorum.api.transport.SendFailure;
import org.kvorum.api.transport.Transport;
import org.kvorum.api.transport.TransportOptions;
import org.kvorum.bytes.Bytes;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.raft.Message;
import org.kvorum.raft.RaftCodec;
import org.kvorum.spi.storage.StorageException;

/**
 * The transport of one member in the simulated network. Every message is encoded and decoded, so that objects shared by
 * mistake are detected.
 */
final class SimTransport implements Transport {
    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofSeconds(5);

    private final SimNetwork network;
    private final String machine;
    private final TransportOptions options;
    private final Environment environment;
    private final PeerHandler handler;
    private final PeerService service;
    private final EventLoop loop;
    private final SimPeerClient client;
    private final Map<Long, List<String>> peers = new TreeMap<>();
    /** The times since which peers have been reachable without a failure. */
    private final Map<Long, Long> active = new TreeMap<>();

    private boolean closed;

    SimTransport(
            SimNetwork network,
            String machine,
            TransportOptions options,
            Environment environment,
            PeerHandler handler,
            PeerService service) {
        this.network = network;
        this.machine = machine;
        this.options = options;
        this.environment = environment;
        this.handler = handler;
        this.service = service;
        this.loop = environment.newEventLoop("transport", handler::failed);
        this.client = new SimPeerClient(network, machine, this, environment);
    }

    String machine() {
        return machine;
    }

    long localId() {
        return options.localId();
    }

    long clusterId() {
        return options.clusterId();
    }

    PeerService service() {
        return service;
    }

    EventLoop loop() {
        return loop;
    }

    @Override
    public void start() {
        options.advertisedUrls().forEach(url -> network.listen(url, this));
        dial();
    }

    /** Real streams try again and again to connect to a process that rejects them. */
    private void dial() {
        peers.forEach((id, urls) -> {
            var target = network.at(urls);
            if (target != null
                    && (target.clusterId() != clusterId()
                            || target.service.members().stream().noneMatch(each -> each.id() == localId()))) {
                network.carry(
                        machine,
                        target.machine,
                        () -> target.loop.execute(() -> {
                            target.called(callTo(id));
                            target.rejectsAsRemoved(this);
                        }));
            }
        });
        loop.schedule(Duration.ofSeconds(1), this::dial);
    }

    /** Tells a sender if it was removed. A real stream learns that even from another member than the one it dials. */
    private boolean rejectsAsRemoved(SimTransport sender) {
        boolean removed = !closed && sender.clusterId() == clusterId() && handler.isRemoved(sender.localId());
        if (removed) {
            network.carry(machine, sender.machine, () -> sender.loop.execute(sender.handler::removed));
        }
        return removed;
    }

    void called(PeerCall call) {
        handler.called(call);
    }

    @Override
    public List<SocketAddress> addresses() {
        return List.of(InetSocketAddress.createUnresolved(machine, 2380));
    }

    @Override
    public void addPeer(long id, List<String> urls) {
        if (id != localId()) {
            peers.putIfAbsent(id, List.copyOf(urls));
        }
    }

    @Override
    public void addRemote(long id, List<String> urls) {
        addPeer(id, urls);
    }

    @Override
    public void removePeer(long id) {
        peers.remove(id);
        active.remove(id);
    }

    @Override
    public void updatePeer(long id, List<String> urls) {
        if (peers.containsKey(id)) {
            peers.put(id, List.copyOf(urls));
        }
    }

    @Override
    public void send(List<Message> messages) {
        for (var message : messages) {
            if (message instanceof Message.InstallSnapshot) {
                throw new IllegalArgumentException("snapshots go by sendSnapshot");
            }
            if (message.to() != 0 && message.to() != localId()) {
                send(message);
            }
        }
    }

    private void send(Message message) {
        long to = message.to();
        var urls = peers.get(to);
        if (urls == null) {
            report(to, SendFailure.UNKNOWN_PEER);
            return;
        }
        var encoded = RaftCodec.encode(message);
        var target = network.at(urls);
        if (target == null) {
            loop.schedule(network.delay(), () -> unreachable(to, SendFailure.NOT_REACHED));
            return;
        }
        network.trace().add(() -> machine + " > " + target.machine() + " " + Describe.message(message));
        if (message instanceof Message.VoteRequest request && !request.preVote()) {
            network.electionOn(machine);
        } else if (message instanceof Message.VoteResponse response && response.granted() && !response.preVote()) {
            network.voted(machine, response);
            network.electionOn(machine);
        }
        // Do not duplicate forwarded proposals, because a real stream delivers them at most once.
        boolean repeatable = !(message instanceof Message.Propose);
        var letter = new SimNetwork.Letter() {
            @Override
            public void arrives() {
                // Use the transport that listens there at the time of arrival.
                var receiver = network.at(urls);
                if (receiver == null || receiver.localId() != to) {
                    loop.execute(() -> unreachable(to, SendFailure.CONNECTION_LOST));
                } else {
                    receiver.loop.execute(() -> receiver.take(SimTransport.this, encoded));
                }
            }

            @Override
            public void isLost() {
                if (network.dice().chance(0.3)) {
                    loop.schedule(network.delay(), () -> unreachable(to, SendFailure.CONNECTION_LOST));
                }
            }
        };
        network.overTcp(
                machine,
                target.machine(),
                message instanceof Message.Append ? "appends" : message instanceof Message.TimeoutNow ? "" : "messages",
                encoded.length(),
                () -> network.carry(machine, target.machine(), repeatable, letter));
    }

    /** Returns the attempt to open a stream to an address at which no peer runs; empty if no peer has that address. */
    Optional<PeerCall> call(List<String> urls) {
        var called = peers.entrySet().stream()
                .filter(peer -> peer.getValue().equals(urls))
                .map(Map.Entry::getKey)
                .findFirst();
        called.ifPresent(active::remove);
        return called.map(this::callTo);
    }

    PeerCall callTo(long id) {
        return new PeerCall(clusterId(), localId(), id, options.advertisedUrls());
    }

    /** Notes whether a peer has answered. Real streams connect all members, also those that send no messages. */
    void answered(List<String> urls, boolean answered) {
        var target = network.at(urls);
        peers.forEach((id, known) -> {
            if (known.equals(urls) && answered && target != null && target.localId() == id) {
                active.putIfAbsent(id, environment.ticker().nanos());
                if (target.clusterId() == clusterId() && target.peers.containsKey(localId())) {
                    target.active.putIfAbsent(
                            localId(), target.environment.ticker().nanos());
                }
            } else if (known.equals(urls)) {
                active.remove(id);
            }
        });
    }

    /** Takes a proposal of a process that is no peer; returns whether it was taken. */
    boolean takeProposal(long clusterId, Bytes encoded) {
        var message = RaftCodec.decodeMessage(encoded);
        return !closed
                && clusterId == clusterId()
                && message.to() == localId()
                && !handler.isRemoved(message.from())
                && handler.process(message);
    }

    private void report(long id, SendFailure cause) {
        loop.execute(() -> unreachable(id, cause));
    }

    private void unreachable(long id, SendFailure cause) {
        active.remove(id);
        if (!closed) {
            handler.reportUnreachable(id, cause);
        }
    }

    /** Called when the process of a peer has ended and its connections are closed. */
    void lost(long id) {
        loop.execute(() -> {
            active.remove(id);
            if (!closed && peers.containsKey(id)) {
                handler.disconnected(id);
            }
        });
    }

    private void take(SimTransport sender, Bytes encoded) {
        if (closed) {
            return;
        }
        if (sender.clusterId() != clusterId()) {
            called(sender.callTo(0));
            return;
        }
        if (rejectsAsRemoved(sender)) {
            return;
        }
        // A stream includes the sender's URLs, so that a member can answer before it has applied the membership.
        addRemote(sender.localId(), sender.options.advertisedUrls());
        active.putIfAbsent(sender.localId(), environment.ticker().nanos());
        handler.process(RaftCodec.decodeMessage(encoded));
    }

    // ------------------------------------------------------------ snapshots

    @Override
    public void sendSnapshot(Message.InstallSnapshot message, SnapshotContent database) {
        loop.execute(() -> readAndSend(message, database));
    }

    private void readAndSend(Message.InstallSnapshot message, SnapshotContent database) {
        long to = message.to();
        Bytes content;
        try (database) {
            content = read(database);
        } catch (IOException | StorageException e) {
            handler.reportSnapshot(to, false);
            return;
        }
        var encoded = RaftCodec.encode(message);
        var target = network.at(peers.getOrDefault(to, List.of()));
        var outcome = new SnapshotOutcome(to);
        if (target == null) {
            network.idleAt(peers.getOrDefault(to, List.of()))
                    .ifPresent(idle -> network.carry(
                            machine,
                            idle.machine(),
                            () -> idle.loop()
                                    .execute(() -> idle.listener()
                                            .take(
                                                    (Message.InstallSnapshot) RaftCodec.decodeMessage(encoded),
                                                    content))));
            outcome.is(false);
            return;
        }
        network.trace()
                .add(() -> machine + " > " + target.machine() + " " + Describe.message(message) + " of "
                        + content.length() + " bytes");
        network.carry(
                machine,
                target.machine(),
                content.length(),
                () -> target.loop.execute(() -> target.takeSnapshot(this, encoded, content, outcome)));
        loop.schedule(SNAPSHOT_TIMEOUT.plus(network.backlog(machine)), () -> outcome.is(false));
    }

    private static Bytes read(SnapshotContent database) throws IOException {
        var buffer = ByteBuffer.allocate(Math.toIntExact(database.sizeBytes()));
        while (buffer.hasRemaining()) {
            if (database.read(buffer) < 0) {
                throw new IOException("shorter than announced");
            }
        }
        return Bytes.copyOf(buffer.flip());
    }

    private void takeSnapshot(SimTransport sender, Bytes encoded, Bytes content, SnapshotOutcome outcome) {
        if (closed || sender.clusterId() != clusterId() || handler.isRemoved(sender.localId())) {
            return;
        }
        boolean taken;
        try {
            var message = (Message.InstallSnapshot) RaftCodec.decodeMessage(encoded);
            save(environment.disk(), options.snapDirectory(), message.snapshot().index(), content, handler);
            taken = handler.process(message);
        } catch (IOException e) {
            taken = false;
        }
        boolean arrived = taken;
        network.carry(machine, sender.machine, () -> sender.loop.execute(() -> outcome.is(arrived)));
    }

    static void save(Disk disk, Path directory, long index, Bytes content, @Nullable PeerHandler handler)
            throws IOException {
        disk.createDirectories(directory);
        Path making = directory.resolve("tmp" + index);
        disk.delete(making);
        try (var file = disk.openForWriting(making)) {
            file.write(content.asByteBuffer(), 0);
            file.sync();
        }
        if (handler != null) {
            handler.checkDatabase(making, index);
        }
        disk.rename(making, directory.resolve(String.format(Locale.ROOT, "%016x.snap.db", index)));
        disk.syncDirectory(directory);
    }

    /** The outcome of sending a snapshot, reported once. */
    private final class SnapshotOutcome {
        private final long to;
        private boolean told;

        SnapshotOutcome(long to) {
            this.to = to;
        }

        void is(boolean arrived) {
            if (!told && !closed) {
                told = true;
                handler.reportSnapshot(to, arrived);
            }
        }
    }

    // ------------------------------------------------------------ the rest

    @Override
    public OptionalLong activeSinceNanos(long id) {
        var since = active.get(id);
        return since == null ? OptionalLong.empty() : OptionalLong.of(since);
    }

    @Override
    public boolean acceptsBoundProposals(long id) {
        return true;
    }

    @Override
    public PeerClient client() {
        return client;
    }

    @Override
    public void close() {
        closed = true;
        network.leave(this);
        loop.close();
    }
}
