// SPDX-License-Identifier: Apache-2.0
package org.kvorum.transport.peer;

import java.util.ArrayDeque;
import java.util.List;
import org.kvorum.api.env.MemoryBudget;
import org.kvorum.api.env.MemoryBudget.Share;
import org.kvorum.raft.Entry;
import org.kvorum.raft.Message;

/** Messages that wait for a connection, limited in number and in bytes. Belongs to the loop of the transport. */
final class MessageQueue {
    private static final long MESSAGE_BYTES = 128;
    private static final long ENTRY_BYTES = 32;

    private final ArrayDeque<Message> messages = new ArrayDeque<>();
    private final int messagesMax;
    private final long bytesMax;
    private long bytes;

    /** Creates a queue with space for the proposals of this member, which is more than the appends to a follower. */
    MessageQueue(int messagesMax, MemoryBudget memory) {
        this.messagesMax = messagesMax;
        this.bytesMax = memory.bytes(Share.PROPOSALS);
    }

    /** Adds a message, unless a limit is reached already; returns whether it was added. */
    boolean offer(Message message) {
        if (messagesMax <= messages.size() || bytesMax <= bytes) {
            return false;
        }
        messages.add(message);
        bytes += bytes(message);
        return true;
    }

    boolean isEmpty() {
        return messages.isEmpty();
    }

    Message remove() {
        var message = messages.remove();
        bytes -= bytes(message);
        return message;
    }

    void clear() {
        messages.clear();
        bytes = 0;
    }

    /** Estimates the size of the message in memory and on the network. */
    static long bytes(Message message) {
        if (message instanceof Message.Append append) {
            return bytes(append.entries());
        }
        return message instanceof Message.Propose propose ? bytes(propose.entries()) : MESSAGE_BYTES;
    }

    private static long bytes(List<Entry> entries) {
        long sum = MESSAGE_BYTES;
        for (var entry : entries) {
            sum += ENTRY_BYTES + entry.data().length();
        }
        return sum;
    }
}
