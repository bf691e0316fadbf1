// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.transport;

import java.io.IOException;
import java.nio.file.Path;
import org.kvorum.raft.Message;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Receives the messages and events of the transport for the member. Called on a loop of the transport; must not block.
 */
@ConsumerType
public interface PeerHandler {
    /**
     * Receives a message from a peer. With an {@link Message.InstallSnapshot}, the database file is already durable in
     * the snap directory, and the member owns it.
     *
     * @return whether there was space for the message; otherwise it is dropped
     */
    boolean process(Message message);

    /**
     * Checks a database that was received for a snapshot, before the member gets it. Unlike the other methods, it is
     * called on a thread for files, and blocks.
     *
     * @param index the log index of the snapshot
     * @throws IOException if the file is corrupt, or has the state at another index; the transport then deletes it, and
     *     the leader sends another one
     */
    default void checkDatabase(Path file, long index) throws IOException {}

    /** Returns whether the id belongs to a member that was removed from the cluster. */
    boolean isRemoved(long id);

    /**
     * Called for each attempt to open a stream or to read the status, also if it is rejected, and for each message of
     * another cluster.
     */
    default void called(PeerCall call) {}

    /**
     * Called when a message to the peer was or may have been lost. Raft then sends single probes instead of a stream.
     */
    void reportUnreachable(long id, SendFailure cause);

    /**
     * Called when a snapshot was sent.
     *
     * @param arrived whether the peer received and accepted all of it
     */
    void reportSnapshot(long id, boolean arrived);

    /**
     * Called when a connection from the peer has closed and cannot be reopened: its process has probably exited. This
     * is only a hint, and may come more than once.
     */
    void disconnected(long id);

    /**
     * Called when a peer reports that this member was removed from the cluster. The member must stop. May come more
     * than once.
     */
    void removed();

    /** Called when an invariant of the transport or of a called method is broken. The member must stop. */
    void failed(Throwable broken);
}
