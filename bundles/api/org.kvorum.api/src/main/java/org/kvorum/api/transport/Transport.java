// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.transport;

import java.io.IOException;
import java.net.SocketAddress;
import java.util.List;
import java.util.OptionalLong;
import org.kvorum.api.member.StepProgress;
import org.kvorum.api.storage.SnapshotContent;
import org.kvorum.raft.Message;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The connections of one member to its peers. Thread-safe; only {@link #start} and {@link #close} block. Calls of one
 * thread take effect in order.
 *
 * <p>Messages may be lost, even in the middle of a sequence; Raft tolerates that. Messages on one stream arrive in
 * order. A slow peer fills only its own queues.
 */
@ProviderType
public interface Transport extends AutoCloseable {
    /**
     * Starts to respond at its port.
     *
     * @throws IOException if the directory for snapshots cannot be cleaned up
     */
    void start() throws IOException;

    /** Returns the addresses of its port, in the order of the URLs. */
    List<SocketAddress> addresses();

    /**
     * Connects to a member of the cluster; does nothing if it is connected already or is this member.
     *
     * @throws IllegalArgumentException if there is no URL, or one that is not a valid peer URL
     */
    void addPeer(long id, List<String> urls);

    /**
     * Adds a member that is not yet in the membership applied here. The transport can send to it but does not accept
     * its messages. Does nothing if the member is known. A later {@link #addPeer} replaces it.
     */
    void addRemote(long id, List<String> urls);

    /** Removes a member with its connections and queues. */
    void removePeer(long id);

    /**
     * Changes the URLs of a member. Open connections stay open; new ones use the new URLs.
     *
     * @throws IllegalArgumentException as {@link #addPeer}
     */
    void updatePeer(long id, List<String> urls);

    /**
     * Sends each message to the member that it names. Messages to this member itself or to id 0 are dropped silently.
     *
     * <p>If a message cannot be queued, it is dropped and reported to {@link PeerHandler#reportUnreachable}.
     *
     * @throws IllegalArgumentException for an {@link Message.InstallSnapshot}; use {@link #sendSnapshot}
     */
    void send(List<Message> messages);

    /**
     * Sends a snapshot followed by the database. Closes the database, then reports the outcome to
     * {@link PeerHandler#reportSnapshot}, exactly once. It reads and closes the database on a loop that may block.
     */
    void sendSnapshot(Message.InstallSnapshot message, SnapshotContent database);

    /**
     * Returns the monotonic time ({@code Ticker#nanos}) since which the member has been reachable; empty if it is not
     * reachable. A request that fails while the streams to and from the member are open does not change it.
     */
    OptionalLong activeSinceNanos(long id);

    /**
     * Returns whether the process from which the member's last messages came accepts a {@link Message.Propose} with a
     * term. The result may be stale: any other process drops such a message. Cheap.
     */
    default boolean acceptsBoundProposals(long id) {
        return false;
    }

    /** Returns the progress of the snapshot that is arriving, and why the last one could not be saved. Cheap. */
    default StepProgress incomingSnapshot() {
        return StepProgress.NONE;
    }

    /** Returns a client that shares this transport's loop; closing it does nothing. */
    PeerClient client();

    /**
     * Stops listening, closes all connections and returns when that is done. Must not be called on a loop of the
     * transport (deadlock).
     */
    @Override
    void close();
}
