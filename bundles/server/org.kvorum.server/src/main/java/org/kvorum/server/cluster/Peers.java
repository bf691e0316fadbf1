// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.cluster;

import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.cluster.Membership;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.StartException;
import org.kvorum.api.member.StepProgress;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.api.transport.PeerClient;
import org.kvorum.api.transport.Transport;
import org.kvorum.raft.ConfChange;
import org.kvorum.raft.ConfChangeType;
import org.kvorum.raft.Message;
import org.kvorum.support.LoggedNames;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects to the other members as the membership changes, and reports the state of these connections. Thread-safe. */
public final class Peers {
    private static final Logger LOG = LoggerFactory.getLogger(Peers.class);

    private final long memberId;
    private final Membership membership;
    private final LongSupplier leader;
    private final Metrics.Gauge known;

    /** Set once, before the member starts. */
    @SuppressWarnings("NullAway.Init")
    private Transport transport;

    private volatile @Nullable Predicate<Message> filter;

    /**
     * Creates the peers without connecting to them.
     *
     * @param leader returns the leader, 0 for none
     */
    public Peers(long memberId, Membership membership, LongSupplier leader, Metrics metrics) {
        this.memberId = memberId;
        this.membership = membership;
        this.leader = leader;
        this.known = metrics.gauge(
                "etcd_network_known_peers", "1 for each member that this member knows.", "Local", "Remote");
    }

    /** Sets the transport, which can only be opened when the code that serves its requests exists. */
    public void attach(Transport opened) {
        transport = opened;
    }

    public Transport transport() {
        return transport;
    }

    public PeerClient client() {
        return transport.client();
    }

    // ------------------------------------------------------------ membership changes

    /**
     * Starts to serve requests of other members, and connects to all.
     *
     * @param remotes the members of an existing cluster that this member joins; its own membership does not contain
     *     them yet
     * @throws StartException if the data directory cannot be used
     */
    public void connect(List<MemberInfo> remotes) {
        try {
            transport.start();
        } catch (IOException e) {
            throw new StartException("cannot serve peer requests: " + e.getMessage(), e);
        }
        LoggedNames.register(remotes);
        membership.members().forEach(this::add);
        remotes.stream()
                .filter(member -> member.id() != memberId)
                .forEach(member -> transport.addRemote(member.id(), member.peerUrls()));
    }

    /** Connects to the member that an applied change has added or updated. */
    public void connect(ConfChange change) {
        membership.member(change.nodeId()).ifPresent(member -> {
            add(member);
            if (change.type() == ConfChangeType.UPDATE_NODE) {
                update(member);
            }
        });
    }

    /**
     * Updates the connections after a snapshot has replaced the membership.
     *
     * @param before the members until then
     */
    public void replaced(List<MemberInfo> before) {
        before.stream()
                .filter(member -> membership.member(member.id()).isEmpty())
                .forEach(member -> disconnect(member.id()));
        membership.members().forEach(member -> {
            add(member);
            update(member);
        });
    }

    public void disconnect(long id) {
        transport.removePeer(id);
        show(id, 0);
    }

    private void show(long id, int count) {
        known.set(count, Long.toHexString(memberId), Long.toHexString(id));
    }

    private void add(MemberInfo member) {
        // Like etcd, count the member itself as a known peer.
        show(member.id(), 1);
        if (member.id() == memberId) {
            return;
        }
        try {
            transport.addPeer(member.id(), member.peerUrls());
        } catch (IllegalArgumentException e) {
            refused(member, e);
        }
    }

    private void update(MemberInfo member) {
        if (member.id() == memberId) {
            return;
        }
        try {
            transport.updatePeer(member.id(), member.peerUrls());
        } catch (IllegalArgumentException e) {
            refused(member, e);
        }
    }

    private static void refused(MemberInfo member, IllegalArgumentException reason) {
        LOG.atError()
                .addKeyValue("remote-peer-id", Long.toHexString(member.id()))
                .addKeyValue("remote-peer-urls", member.peerUrls())
                .addKeyValue("error", reason.getMessage())
                .log("cannot connect to a peer; correct its peer URLs with 'member update'");
    }

    public void close() {
        transport.close();
    }

    // ------------------------------------------------------------ messages

    /** From now on, exchanges only the messages that pass this filter. */
    public void filterBy(Predicate<Message> next) {
        filter = next;
    }

    /** Returns whether a message passes the filter, if there is one. */
    public boolean passes(Message message) {
        var now = filter;
        return now == null || now.test(message);
    }

    /** Sends messages. Passes snapshots to the consumer instead, because they need the database. */
    public void send(List<Message> all, Consumer<Message.InstallSnapshot> snapshots) {
        var messages = filter == null ? all : all.stream().filter(this::passes).toList();
        int from = 0;
        for (int i = 0; i < messages.size(); i++) {
            if (messages.get(i) instanceof Message.InstallSnapshot snapshot) {
                transport.send(messages.subList(from, i));
                snapshots.accept(snapshot);
                from = i + 1;
            }
        }
        if (from < messages.size()) {
            transport.send(from == 0 ? messages : messages.subList(from, messages.size()));
        }
    }

    // ------------------------------------------------------------ state of the connections

    /** Returns the time since when the connection to the member works, or empty if it does not. */
    public OptionalLong activeSinceNanos(long id) {
        return transport.activeSinceNanos(id);
    }

    /** Returns whether this member and the connected ones are a quorum of the voters. */
    boolean isQuorumReached() {
        return MemberInfo.quorum(voters().count()) <= connectedVoters() + 1;
    }

    /**
     * Returns the time since when this member is connected to its leader, or, if it is the leader, to a quorum;
     * {@link Long#MAX_VALUE} if it is not.
     */
    public long connectedSince() {
        long leading = leader.getAsLong();
        if (leading != memberId) {
            return transport.activeSinceNanos(leading).orElse(Long.MAX_VALUE);
        }
        long needed = MemberInfo.quorum(voters().count()) - 1L;
        if (needed == 0) {
            return Long.MIN_VALUE / 2;
        }
        // A quorum is connected since the connection of its last member.
        return voters().filter(member -> member.id() != memberId)
                .map(member -> transport.activeSinceNanos(member.id()))
                .filter(OptionalLong::isPresent)
                .map(OptionalLong::getAsLong)
                .sorted()
                .skip(needed - 1)
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }

    /** See {@link Transport#incomingSnapshot}. */
    public StepProgress incomingSnapshot() {
        return transport.incomingSnapshot();
    }

    /** Returns the number of other voters that are connected. */
    public long connectedVoters() {
        return voters().filter(member -> transport.activeSinceNanos(member.id()).isPresent())
                .count();
    }

    /** Returns the ids of the other members that are connected. */
    Stream<Long> connected() {
        return membership.members().stream()
                .map(MemberInfo::id)
                .filter(id -> activeSinceNanos(id).isPresent());
    }

    private Stream<MemberInfo> voters() {
        return membership.members().stream().filter(member -> !member.learner());
    }
}
