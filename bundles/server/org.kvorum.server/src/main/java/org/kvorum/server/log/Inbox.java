// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.log;

import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.kvorum.raft.Entry;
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
    private final AtomicLong bytes = new AtomicLong();
    private final long bytesMax;
    private final Runnable wake;

    /** Creates an empty inbox; {@code wake} makes the loop call {@link #drain}. */
    Inbox(long bytesMax, Runnable wake) {
        this.bytesMax = bytesMax;
        this.wake = wake;
    }

    /** Adds a message. Returns {@code false} if the inbox is full. */
    boolean offer(Message message) {
        if (MESSAGES_MAX <= size.get() && !(message instanceof Message.InstallSnapshot)) {
            return false;
        }
        long added = bytesOf(message);
        if (0 < added && bytesMax <= bytes.get()) {
            return false;
        }
        bytes.addAndGet(added);
        size.incrementAndGet();
        messages.add(message);
        if (!due.get() && due.compareAndSet(false, true)) {
            wake.run();
        }
        return true;
    }

    private static long bytesOf(Message message) {
        if (message instanceof Message.Append append) {
            return Entry.heapBytes(append.entries());
        }
        return message instanceof Message.Propose proposal ? Entry.heapBytes(proposal.entries()) : 0;
    }

    /** Passes proposals to the intake, and other messages to Raft. Drops the appends after this many bytes of them. */
    void drain(ProposalIntake intake, Raft raft, long appendBytes) {
        long left = appendBytes;
        // Clear before reading the queue: later messages are either seen below or schedule the next run.
        due.set(false);
        for (var message = messages.poll(); message != null; message = messages.poll()) {
            size.decrementAndGet();
            long taken = bytesOf(message);
            bytes.addAndGet(-taken);
            if (message instanceof Message.Propose proposal) {
                intake.add(proposal);
            } else if (0 < left || !(message instanceof Message.Append)) {
                left -= taken;
                raft.step(message);
            }
        }
    }
}
