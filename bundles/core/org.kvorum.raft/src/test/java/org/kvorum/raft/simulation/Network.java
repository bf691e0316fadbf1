// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft.simulation;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.kvorum.raft.Message;
import org.kvorum.raft.RaftCodec;

/** The messages in transit. Any of them may be the next to arrive, may arrive twice, or may get lost. */
final class Network {
    private static final int CAPACITY = 400;

    private final RandomGenerator random;
    private final List<Message> underWay = new ArrayList<>();
    private final Set<Long> cutOff = new HashSet<>();

    Network(RandomGenerator random) {
        this.random = random;
    }

    /** Encodes and sends the message. Returns false if the sender notices immediately that it cannot be delivered. */
    boolean send(Message message) {
        if (CAPACITY <= underWay.size()) {
            int evicted = random.nextInt(underWay.size());
            // The result of a snapshot must always be reported, so snapshots are not dropped here.
            if (!(underWay.get(evicted) instanceof Message.InstallSnapshot)) {
                underWay.remove(evicted);
            }
        }
        underWay.add(RaftCodec.decodeMessage(RaftCodec.encode(message)));
        return !isTruncated(message.from(), message.to());
    }

    boolean isEmpty() {
        return underWay.isEmpty();
    }

    /** Removes and returns a random message, or the oldest one if in order. Sometimes leaves a copy. */
    Message next(boolean inOrder, double repetition) {
        int position = inOrder ? 0 : random.nextInt(underWay.size());
        var message = underWay.get(position);
        if (repetition <= random.nextDouble()) {
            underWay.remove(position);
        }
        return message;
    }

    /** Returns whether the message is lost. */
    boolean loses(Message message, double loss) {
        return random.nextDouble() < loss || isTruncated(message.from(), message.to());
    }

    /** Separates these members from all others. */
    void cut(Set<Long> members) {
        cutOff.clear();
        cutOff.addAll(members);
    }

    void heal() {
        cutOff.clear();
    }

    private boolean isTruncated(long from, long to) {
        return cutOff.contains(from) != cutOff.contains(to);
    }
}
