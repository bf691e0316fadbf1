// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport;

import java.io.IOException;
import java.net.SocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.member.StepProgress;
import org.kvorum.api.storage.SnapshotContent;
import org.kvorum.api.transport.PeerClient;
import org.kvorum.api.transport.PeerService;
import org.kvorum.api.transport.SendFailure;
import org.kvorum.api.transport.Transport;
import org.kvorum.raft.Message;
import org.kvorum.sockets.AddressText;
import org.kvorum.text.MemberUrl;
import org.kvorum.transport.net.HttpPeerClient;
import org.kvorum.transport.peer.Activity;
import org.kvorum.transport.peer.Peer;
import org.kvorum.transport.peer.TransportContext;
import org.kvorum.transport.server.Directory;
import org.kvorum.transport.server.ReceivedSnapshotFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The peers of one member, and the port to which they connect. Calls from other threads are passed to the loop. */
final class NettyTransport implements Transport, Directory {
    private static final Logger LOG = LoggerFactory.getLogger(NettyTransport.class);

    /** Limits the number of unknown peers, which introduce themselves in requests, to save memory. */
    private static final int REMOTES_MAX = 64;

    private final TransportContext local;
    private final NettyListener listener;
    private final PeerService service;
    private final PeerClient client;
    /** Owned by the loop. */
    private final Map<Long, Peer> peers = new HashMap<>();

    private final Map<Long, Activity> activities = new ConcurrentHashMap<>();
    private boolean flushing;
    private boolean closed;

    NettyTransport(TransportContext local, NettyListener listener, PeerService service) {
        this.local = local;
        this.listener = listener;
        this.service = service;
        this.client = new HttpPeerClient(local.loop(), local.requests(), local.headers()::stamp, () -> {});
    }

    @Override
    public void start() throws IOException {
        ReceivedSnapshotFile.deleteLeftovers(
                local.environment().disk(), local.options().snapDirectory());
        listener.port().serve(local, this, service);
        for (var address : addresses()) {
            LOG.atInfo()
                    .addKeyValue("address", AddressText.of(address))
                    .log("serving peer traffic " + (listener.port().isSecure() ? "securely" : "insecurely"));
        }
    }

    @Override
    public List<SocketAddress> addresses() {
        return listener.port().addresses();
    }

    @Override
    public void addPeer(long id, List<String> urls) {
        var parsed = parse(urls);
        local.loop().run(() -> add(id, parsed, false));
    }

    @Override
    public void addRemote(long id, List<String> urls) {
        var parsed = parse(urls);
        local.loop().run(() -> add(id, parsed, true));
    }

    private void add(long id, List<MemberUrl> urls, boolean remote) {
        var known = peers.get(id);
        if (closed
                || id == local.options().localId()
                || local.handler().isRemoved(id)
                || (known != null && (remote || !known.isRemote()))) {
            return;
        }
        if (known != null) {
            known.close();
        }
        var peer = new Peer(id, urls, remote, local);
        peers.put(id, peer);
        activities.put(id, peer.activity());
        LOG.atInfo()
                .addKeyValue("remote-peer-id", Long.toHexString(id))
                .addKeyValue(
                        "remote-peer-urls", urls.stream().map(MemberUrl::text).toList())
                .log("added remote peer");
        peer.start();
    }

    @Override
    public void removePeer(long id) {
        local.loop().run(() -> {
            var peer = peers.remove(id);
            activities.remove(id);
            if (peer != null) {
                peer.close();
                LOG.atInfo()
                        .addKeyValue("removed-remote-peer-id", Long.toHexString(id))
                        .log("removed remote peer");
            }
        });
    }

    @Override
    public void updatePeer(long id, List<String> urls) {
        var parsed = parse(urls);
        local.loop().run(() -> {
            var peer = peers.get(id);
            if (peer != null) {
                peer.update(parsed);
                LOG.atInfo()
                        .addKeyValue("updated-remote-peer-id", Long.toHexString(id))
                        .addKeyValue("urls", urls)
                        .log("updated remote peer");
            }
        });
    }

    @Override
    public void send(List<Message> messages) {
        for (var message : messages) {
            if (message instanceof Message.InstallSnapshot) {
                throw new IllegalArgumentException("a snapshot is not sent without its database");
            }
        }
        local.loop().run(() -> sendNow(messages));
    }

    private void sendNow(List<Message> messages) {
        if (closed) {
            return;
        }
        for (var message : messages) {
            long to = message.to();
            if (to == 0 || to == local.options().localId()) {
                continue;
            }
            var peer = peers.get(to);
            if (peer == null) {
                local.handler().reportUnreachable(to, SendFailure.UNKNOWN_PEER);
            } else {
                peer.send(message);
            }
        }
        if (!flushing) {
            // Flush after the other tasks that are due: they may send more to the same peers.
            flushing = true;
            local.loop().executor().execute(this::flush);
        }
    }

    private void flush() {
        flushing = false;
        peers.values().forEach(Peer::flush);
    }

    @Override
    public void sendSnapshot(Message.InstallSnapshot message, SnapshotContent database) {
        local.loop()
                .run(
                        () -> {
                            var peer = peers.get(message.to());
                            if (peer != null && !closed) {
                                peer.sendSnapshot(message, database);
                                return;
                            }
                            local.files().execute(() -> {
                                database.close();
                                local.loop().run(() -> local.handler().reportSnapshot(message.to(), false));
                            });
                        },
                        database::close);
    }

    @Override
    public StepProgress incomingSnapshot() {
        return listener.incomingSnapshot();
    }

    @Override
    public OptionalLong activeSinceNanos(long id) {
        var activity = activities.get(id);
        return activity == null ? OptionalLong.empty() : activity.sinceNanos();
    }

    @Override
    public boolean acceptsBoundProposals(long id) {
        var activity = activities.get(id);
        return activity != null && activity.acceptsBoundProposals();
    }

    @Override
    public PeerClient client() {
        return client;
    }

    @Override
    public void close() {
        local.loop().run(() -> {
            closed = true;
            peers.values().forEach(Peer::close);
            peers.clear();
            local.requests().close();
        });
        listener.closeAll();
    }

    @Override
    public @Nullable Peer peer(long id) {
        var peer = peers.get(id);
        return peer == null || peer.isRemote() ? null : peer;
    }

    @Override
    public void introduce(long id, List<String> urls) {
        long remotes = peers.values().stream().filter(Peer::isRemote).count();
        if (peers.containsKey(id) || REMOTES_MAX <= remotes) {
            return;
        }
        try {
            add(id, parse(urls), true);
        } catch (IllegalArgumentException e) {
            LOG.atWarn()
                    .addKeyValue("from", Long.toHexString(id))
                    .addKeyValue("error", e.getMessage())
                    .log("unknown peer sent no valid URL");
        }
    }

    private static List<MemberUrl> parse(List<String> urls) {
        if (urls.isEmpty()) {
            throw new IllegalArgumentException("a peer without URLs");
        }
        return urls.stream().map(MemberUrl::ofPeer).toList();
    }
}
