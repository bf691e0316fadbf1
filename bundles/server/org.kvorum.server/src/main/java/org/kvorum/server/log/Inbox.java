// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.log;

import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.kvorum.raft.Message;
import org.kvorum.raft.Raft;

/** The messages of other members that wait for the raft loop. Any thread may add; only the loop drains. */
final class Inbox {
    /**
     * The most messages that may wait for the loop. Further ones are rejected, and their sender learns that they are
     * lost.
     */
    private static final int MESSAGES_MAX = 4096;

    private final ConcurrentLinkedQueue<Message> messages = new ConcurrentLinkedQueue<>();
    private final AtomicInteger size = new AtomicInteger();
    private final AtomicBoolean due = new AtomicBoolean();
    private final Runnable wake;

    /** Creates an empty inbox; {@code wake} makes the loop call {@link #drain}. */
    Inbox(Runnable wake) {
        this.wake = wake;
    }

    /** Adds a message. Returns {@code false} if the inbox is full. */
    boolean offer(Message message) {
        if (MESSAGES_MAX <= size.get() && !(message instanceof Message.InstallSnapshot)) {
            return false;
        }
        size.incrementAndGet();
        messages.add(message);
        if (!due.get() && due.compareAndSet(false, true)) {
            wake.run();
        }
        return true;
    }

    /** Passes proposals to the intake, and all other messages to Raft; appends only if they are accepted. */
    void drain(ProposalIntake intake, Raft raft, boolean acceptsEntries) {
        // Clear before reading the queue: later messages are either seen below or schedule the next run.
        due.set(false);
        for (var message = messages.poll(); message != null; message = messages.poll()) {
            size.decrementAndGet();
            if (message instanceof Message.Propose proposal) {
                intake.add(proposal);
            } else if (acceptsEntries || !(message instanceof Message.Append)) {
                raft.step(message);
            }
        }
    }
}
