// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.raft.Message;

/**
 * The simulated network between the machines. Each direction between two machines can lose, duplicate, delay and
 * reorder messages independently.
 */
final class SimNetwork {
    private record Wire(String from, String to) {}

    private record Connection(Wire wire, String stream) {}

    private static final int PACKET_BYTES = 1400;
    private static final long RETRANSMIT_NANOS = Duration.ofMillis(200).toNanos();
    private static final long READ_TIMEOUT_NANOS = Duration.ofSeconds(5).toNanos();

    private final EventLoop loop;
    private final LongSupplier nanos;
    private final Dice dice;
    private final Trace trace;
    private final Duration latency;
    private final Map<String, SimTransport> listening = new HashMap<>();
    private final Map<String, SimListener.Idle> idle = new TreeMap<>();
    private final Map<Wire, Long> lastArrivals = new HashMap<>();
    private final Map<String, Message.VoteResponse> votes = new HashMap<>();
    private final Set<Wire> cut = new HashSet<>();

    private final Map<Wire, Integer> sizeLimits = new HashMap<>();
    private final Map<Wire, Double> packetLoss = new HashMap<>();
    private final Map<Connection, Long> blockedUntil = new HashMap<>();
    private final Map<Connection, Long> delayedUntil = new HashMap<>();
    private final Map<String, Long> uplinkBusyUntil = new HashMap<>();
    private final Map<String, Long> bytesTo = new HashMap<>();
    private long uplinkBytesPerSecond;
    private Duration uplinkQueue = Duration.ZERO;
    private Consumer<String> electionWatcher = machine -> {};
    private double loss;
    private double duplication;
    private boolean reordering;
    private Duration extraDelay = Duration.ZERO;

    /** The status requests between members so far. */
    long inspections;

    SimNetwork(EventLoop loop, LongSupplier nanos, Scenario scenario, Trace trace) {
        this.loop = loop;
        this.nanos = nanos;
        this.dice = new Dice(scenario.seed(), "network");
        this.trace = trace;
        this.latency = scenario.get(Scenario.LATENCY);
    }

    // ------------------------------------------------------------ who is there

    void listen(String url, SimTransport transport) {
        listening.put(url, transport);
    }

    void idle(String url, SimListener.Idle member) {
        idle.put(url, member);
    }

    void endIdle(String machine) {
        idle.values().removeIf(member -> member.machine().equals(machine));
    }

    Optional<SimListener.Idle> idleAt(List<String> urls) {
        return urls.stream().map(idle::get).filter(Objects::nonNull).findFirst();
    }

    boolean isListening(String machine) {
        return idle.values().stream().anyMatch(member -> member.machine().equals(machine))
                || listening.values().stream()
                        .anyMatch(transport -> transport.machine().equals(machine));
    }

    void leave(SimTransport transport) {
        listening.values().removeIf(transport::equals);
    }

    /**
     * Called when the process on a machine has ended. Its peers notice the closed connections, except after a power
     * failure.
     */
    void processEnded(String machine, boolean dark) {
        List<SimTransport> gone = listening.values().stream()
                .filter(transport -> transport.machine().equals(machine))
                .distinct()
                .toList();
        listening.values().removeAll(gone);
        endIdle(machine);
        if (dark) {
            return;
        }
        for (var transport : gone) {
            for (var other : everybody()) {
                if (passes(machine, other.machine())) {
                    loop.schedule(delay(), () -> other.lost(transport.localId()));
                }
            }
        }
    }

    List<SimTransport> everybody() {
        return listening.entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .map(Map.Entry::getValue)
                .distinct()
                .toList();
    }

    @Nullable
    SimTransport at(List<String> urls) {
        for (var url : urls) {
            var transport = listening.get(url);
            if (transport != null) {
                return transport;
            }
        }
        return null;
    }

    // ------------------------------------------------------------ what goes wrong

    /** Sets a listener that is called when a machine requests or grants a vote. */
    void watchElections(Consumer<String> watcher) {
        electionWatcher = watcher;
    }

    void electionOn(String machine) {
        electionWatcher.accept(machine);
    }

    void voted(String machine, Message.VoteResponse vote) {
        votes.put(machine, vote);
    }

    /** Returns whether a machine has granted a vote in a term. */
    boolean hasVoted(String machine, long term) {
        var vote = votes.get(machine);
        return vote != null && vote.term() == term;
    }

    /** Checks that a member which has just started knows the last vote that it has granted under its id. */
    void checkVote(Machine machine, Consumer<String> violated) {
        var member = machine.process().orElseThrow();
        var vote = votes.get(machine.name());
        if (vote != null && vote.from() == member.memberId()) {
            var unused = member.diagnostics().raft().thenAccept(status -> {
                var state = status.hardState();
                if (state.term() < vote.term() || (state.term() == vote.term() && state.vote() != vote.to())) {
                    violated.accept(machine.name() + " has sent " + vote + ", but starts with " + state);
                }
            });
        }
    }

    /**
     * Lets a machine forget its last vote, unless any member is a candidate in that term: it could get a second vote.
     */
    void forgetVoteIfDecided(String machine) {
        var vote = votes.get(machine);
        if (vote != null
                && everybody().stream()
                        .map(other -> other.service().status())
                        .noneMatch(status -> status.term() == vote.term() && status.leader() == 0)) {
            votes.remove(machine);
        }
    }

    void cut(String from, String to) {
        trace.add(() -> "nothing passes from " + from + " to " + to);
        cut.add(new Wire(from, to));
    }

    void join(String from, String to) {
        trace.add(() -> "messages pass again from " + from + " to " + to);
        cut.remove(new Wire(from, to));
    }

    void dropLarge(String from, String to, int bytesMax) {
        trace.add(() -> "packets above " + bytesMax + " bytes are lost from " + from + " to " + to);
        sizeLimits.put(new Wire(from, to), bytesMax);
    }

    void losePackets(String from, String to, double probability) {
        trace.add(() -> "packets are lost from " + from + " to " + to + ": " + probability);
        packetLoss.put(new Wire(from, to), probability);
    }

    /** Gives the uplink of each machine a bandwidth, and a queue that holds packets for up to this time. */
    void limitUplinks(long bytesPerSecond, Duration queue) {
        uplinkBytesPerSecond = bytesPerSecond;
        uplinkQueue = queue;
    }

    /** Returns how long the uplink of a machine needs for what it has to send. */
    Duration backlog(String machine) {
        return Duration.ofNanos(Math.max(0, uplinkBusyUntil.getOrDefault(machine, 0L) - nanos.getAsLong()));
    }

    /** Returns the bytes of the Raft messages, snapshots and probes that were sent to a machine. */
    long bytesTo(String machine) {
        return bytesTo.getOrDefault(machine, 0L);
    }

    /**
     * Bulk data waits for all before it. A small message waits only in the queue, which drops packets when it is full.
     */
    private long uplinkNanos(String from, int bytes) {
        if (uplinkBytesPerSecond == 0) {
            return 0;
        }
        long backlog = backlog(from).toNanos();
        if (bytes < 10 * PACKET_BYTES) {
            long queue = uplinkQueue.toNanos();
            return backlog <= queue
                    ? backlog
                    : dice.between(queue / 4, queue) + (dice.chance(0.1) ? queue + RETRANSMIT_NANOS : 0);
        }
        backlog += bytes * 1_000_000_000L / uplinkBytesPerSecond;
        uplinkBusyUntil.put(from, nanos.getAsLong() + backlog);
        return backlog;
    }

    void lose(double probability) {
        trace.add(() -> "messages are lost: " + probability);
        loss = probability;
    }

    void duplicate(double probability) {
        trace.add(() -> "messages are doubled: " + probability);
        duplication = probability;
    }

    void reorder(boolean on) {
        trace.add(() -> "messages overtake each other: " + on);
        reordering = on;
    }

    void delayMore(Duration extra) {
        trace.add(() -> "messages take up to " + extra + " longer");
        extraDelay = extra;
    }

    void heal() {
        trace.add(() -> "the network is whole");
        cut.clear();
        sizeLimits.clear();
        packetLoss.clear();
        blockedUntil.clear();
        uplinkBytesPerSecond = 0;
        loss = 0;
        duplication = 0;
        reordering = false;
        extraDelay = Duration.ZERO;
    }

    boolean passes(String from, String to) {
        return !cut.contains(new Wire(from, to));
    }

    // ------------------------------------------------------------ carrying

    /** The possible results of sending a message. */
    interface Letter {
        void arrives();

        void isLost();
    }

    /**
     * Applies the packet faults as TCP shows them, and then sends. A lost packet is sent again with backoff, and delays
     * its stream. One that is too large blocks its stream until the read timeout, and all messages behind it are lost.
     *
     * @param stream empty for a connection of its own
     */
    void overTcp(String from, String to, String stream, int bytes, Runnable send) {
        var connection = new Connection(new Wire(from, to), stream);
        long now = nanos.getAsLong();
        if (now < blockedUntil.getOrDefault(connection, now)) {
            return;
        }
        if (sizeLimits.getOrDefault(connection.wire, bytes) < bytes) {
            blockedUntil.put(connection, stream.isEmpty() ? now : now + READ_TIMEOUT_NANOS);
            return;
        }
        bytesTo.merge(to, (long) bytes, Long::sum);
        long until = Math.max(delayedUntil.getOrDefault(connection, now), now + uplinkNanos(from, bytes));
        var probability = packetLoss.get(connection.wire);
        for (int sent = 0; probability != null && sent <= bytes; sent += PACKET_BYTES) {
            for (long wait = RETRANSMIT_NANOS; dice.chance(probability); wait = 2 * wait + RETRANSMIT_NANOS) {
                until = Math.max(until, now + Math.min(wait, READ_TIMEOUT_NANOS));
            }
        }
        if (until <= now) {
            send.run();
        } else {
            delayedUntil.put(connection, stream.isEmpty() ? now : until + 1);
            loop.schedule(Duration.ofNanos(until - now), send);
        }
    }

    /** Sends a message from one machine to another. */
    void carry(String from, String to, boolean repeatable, Letter letter) {
        if (!passes(from, to) || dice.chance(loss)) {
            letter.isLost();
            return;
        }
        schedule(from, to, letter);
        if (repeatable && dice.chance(duplication)) {
            schedule(from, to, letter);
        }
    }

    /** Sends a request or a response of this size, whose loss nobody notices. */
    void carry(String from, String to, int bytes, Runnable arrives) {
        overTcp(from, to, "", bytes, () -> carry(from, to, arrives));
    }

    /** Sends a message whose loss nobody notices. */
    void carry(String from, String to, Runnable arrives) {
        carry(from, to, false, new Letter() {
            @Override
            public void arrives() {
                arrives.run();
            }

            @Override
            public void isLost() {}
        });
    }

    private void schedule(String from, String to, Letter letter) {
        long delay = delay().toNanos();
        if (!reordering) {
            // Each connection delivers messages in order.
            var wire = new Wire(from, to);
            long now = nanos.getAsLong();
            long arrival = Math.max(now + delay, lastArrivals.getOrDefault(wire, 0L) + 1);
            lastArrivals.put(wire, arrival);
            delay = arrival - now;
        }
        loop.schedule(Duration.ofNanos(delay), letter::arrives);
    }

    /** Returns the current delay of a message. */
    Duration delay() {
        var time = dice.between(Duration.ofNanos(latency.toNanos() / 10), latency);
        return extraDelay.isZero() ? time : time.plus(dice.between(Duration.ZERO, extraDelay));
    }

    EventLoop loop() {
        return loop;
    }

    Trace trace() {
        return trace;
    }

    Dice dice() {
        return dice;
    }
}
