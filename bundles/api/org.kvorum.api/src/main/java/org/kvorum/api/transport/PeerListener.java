// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.transport;

import java.util.function.Consumer;
import org.kvorum.api.env.Environment;
import org.kvorum.api.member.StepProgress;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.raft.Message;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The open port of a member that has no transport yet. It rejects all requests with a reason, so that peers need not
 * wait for a response. Thread-safe.
 */
@ProviderType
public interface PeerListener extends AutoCloseable {
    /**
     * Opens a transport without peers, which owns the port from now on. The port serves requests after
     * {@link Transport#start}.
     *
     * @param handler receives messages and events for the member
     * @param service responds to the requests of other members
     */
    Transport open(TransportOptions options, PeerHandler handler, PeerService service);

    /** Notifies the handler of each peer that connects, and responds with its report, until a transport is started. */
    void serveRecovering(RecoveringPeerHandler handler);

    /**
     * Receives databases while the member is {@linkplain #serveRecovering recovering}, but no other message of the
     * consensus.
     *
     * @param received called on a loop of the transport when a file is durable in the snap directory
     */
    void receiveDatabases(TransportOptions options, Consumer<Message.InstallSnapshot> received);

    /**
     * Starts the loop that will handle the messages of peers. By default it has its own thread. A transport may run it
     * on the thread of its connections instead, so that messages wake only one thread. Close it before the transport.
     *
     * @param name the name of its thread, if it has one of its own
     * @param failure receives the exception if a task throws; the loop has stopped then
     */
    default EventLoop newEventLoop(Environment environment, String name, Consumer<Throwable> failure) {
        return environment.newEventLoop(name, failure);
    }

    /** Returns the progress of the snapshot that is arriving, and why the last one could not be saved. Cheap. */
    default StepProgress incomingSnapshot() {
        return StepProgress.NONE;
    }

    /** Stops listening, unless there is a transport; closing that does the same. Blocks. */
    @Override
    void close();
}
