// SPDX-License-Identifier: Apache-2.0
package org.kvorum.raft.simulation;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.kvorum.bytes.Bytes;
import org.kvorum.raft.ConfChange;
import org.kvorum.raft.ConfChangeType;
import org.kvorum.raft.Message;
import org.kvorum.raft.RaftConfig;
import org.kvorum.raft.RaftRole;

/** A cluster in one thread. A random generator with a seed chooses all events, including faults. */
final class Simulation {
    private static final int IDS = 7;

    private final RandomGenerator random;
    private final Invariants invariants = new Invariants();
    private final Network network;
    private final TreeMap<Long, SimulatedMember> members = new TreeMap<>();
    private final boolean preVote;
    private final boolean checkQuorum;
    private final double loss;

    /**
     * The same for all members: otherwise a member with a short timeout and a short log could prevent all others from
     * campaigning.
     */
    private final int electionTicks;

    private long nextCommand;
    private int crashes;
    private int restarts;
    private int stuck;

    Simulation(long seed) {
        random = new Random(seed);
        network = new Network(random);
        preVote = random.nextBoolean();
        checkQuorum = random.nextBoolean();
        loss = random.nextInt(4) * 0.05;
        electionTicks = 5 + random.nextInt(6);
        List<ConfChange> initialMembers = new ArrayList<>();
        for (long id = 1; id <= 1 + random.nextInt(5); id++) {
            initialMembers.add(new ConfChange(0, ConfChangeType.ADD_NODE, id, Bytes.EMPTY));
        }
        for (long id = 1; id <= IDS; id++) {
            members.put(id, new SimulatedMember(config(id), random, invariants, this::send));
        }
        initialMembers.forEach(initialMember -> member(initialMember.nodeId()).found(initialMembers));
        // The other members wait with an empty log until they are added.
        members.values().forEach(SimulatedMember::start);
    }

    private RaftConfig config(long id) {
        return RaftConfig.of(id, new Random(random.nextLong()))
                .withTicks(electionTicks)
                .withElections(preVote, checkQuorum)
                .withFlow(20 + random.nextInt(200), 1 + random.nextInt(5), random.nextBoolean() ? 0 : 1000)
                .withBacklog(random.nextBoolean() ? 0 : 200, 50 + random.nextInt(200));
    }

    // ------------------------------------------------------------ faults

    /** Runs this number of events. */
    void run(int events) {
        for (int i = 0; i < events; i++) {
            event();
        }
    }

    private void event() {
        int dice = random.nextInt(1000);
        var member = anyMember();
        if (dice < 450) {
            deliver(false, loss, 0.02);
        } else if (!member.isRunning()) {
            if (dice < 700) {
                restarts++;
                member.start();
            }
        } else if (dice < 600) {
            member.finishWrite();
        } else if (dice < 720) {
            member.finishApply();
        } else if (dice < 880) {
            member.act(raft -> raft.tick());
        } else if (dice < 925) {
            member.act(raft -> raft.propose(commands()));
        } else if (dice < 950) {
            member.read(Bytes.bigEndian(nextCommand++));
        } else {
            rareEvent(member, dice - 950);
        }
    }

    private void rareEvent(SimulatedMember member, int dice) {
        if (dice < 3) {
            crashes++;
            member.crash();
        } else if (dice < 8) {
            member.checkpoint();
        } else if (dice < 20) {
            member.compact();
        } else if (dice < 28) {
            changeMembership(member);
        } else if (dice < 33) {
            long to = anyId();
            member.act(raft -> {
                raft.preferSuccessors(Set.of(to), to % 2 == 0);
                raft.transferLeadership(to);
            });
        } else if (dice < 36) {
            cut();
        } else if (dice < 42) {
            network.heal();
        } else if (dice < 44) {
            member.act(raft -> raft.forgetLeader());
        } else if (dice < 46) {
            long lost = anyId();
            member.act(raft -> raft.reportUnreachable(lost));
        } else if (dice < 48) {
            member.act(raft -> raft.campaign());
        }
    }

    private List<Bytes> commands() {
        List<Bytes> commands = new ArrayList<>();
        for (int i = 0; i <= random.nextInt(4); i++) {
            commands.add(Bytes.bigEndian(nextCommand++).concat(Bytes.wrap(new byte[random.nextInt(30)])));
        }
        return commands;
    }

    private void changeMembership(SimulatedMember member) {
        member.act(raft -> raft.proposeConfChange(new ConfChange(nextCommand++, anyType(), anyId(), Bytes.EMPTY)));
    }

    private ConfChangeType anyType() {
        return any(List.of(ConfChangeType.values()));
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private long anyId() {
        return 1L + random.nextInt(IDS);
    }

    private void cut() {
        Set<Long> side = new HashSet<>();
        for (long id = 1; id <= IDS; id++) {
            if (random.nextBoolean()) {
                side.add(id);
            }
        }
        network.cut(side);
    }

    /** Returns mostly a member of the cluster, sometimes one that is not in it. */
    private SimulatedMember anyMember() {
        if (random.nextInt(10) == 0) {
            return member(anyId());
        }
        var current = latest().status().confState();
        List<Long> ids = new ArrayList<>(current.voters());

        ids.addAll(current.learners());
        return member(ids.isEmpty() ? anyId() : any(ids));
    }

    private SimulatedMember member(long id) {
        var member = members.get(id);
        if (member == null) {
            throw new AssertionError("no member " + id);
        }
        return member;
    }

    // ------------------------------------------------------------ messages

    private void send(Message message) {
        if (!network.send(message) && message instanceof Message.InstallSnapshot) {
            lost.add(message);
        }
    }

    /** Snapshots that were lost and must be reported to their senders; this must not happen during another call. */
    private final List<Message> lost = new ArrayList<>();

    private void deliver(boolean inOrder, double messageLoss, double repetition) {
        if (!network.isEmpty()) {
            var message = network.next(inOrder, repetition);
            if (!network.loses(message, messageLoss) && member(message.to()).isRunning()) {
                member(message.to()).act(raft -> raft.step(message));
                if (message instanceof Message.InstallSnapshot) {
                    report(message, true);
                }
            } else if (message instanceof Message.InstallSnapshot) {
                report(message, false);
            }
        }
        var reports = List.copyOf(lost);
        lost.clear();
        reports.forEach(message -> report(message, false));
    }

    private void report(Message snapshot, boolean arrived) {
        var sender = member(snapshot.from());
        if (sender.isRunning()) {
            sender.act(raft -> raft.reportSnapshot(snapshot.to(), arrived));
        }
    }

    // ------------------------------------------------------------ recovery

    /**
     * Ends all faults and checks that the cluster recovers: it accepts a proposal, and all members reach the same
     * state.
     */
    void recover() {
        network.heal();
        for (var member : members.values()) {
            if (!member.isRunning()) {
                member.start();
            }
        }
        for (int round = 0; round < 600; round++) {
            calmRound();
            if (round % 20 == 19 && isSettled()) {
                return;
            }
        }
        if (needsRemovedMember()) {
            stuck++;
            return;
        }
        throw new AssertionError("no recovery: " + describe());
    }

    /**
     * A voter that does not know of a removal yet still needs the vote of the removed member. But that member no longer
     * campaigns, and refuses its vote if its own log is longer. Raft cannot solve this if a membership change takes
     * effect when it is applied, as also in etcd: the removed member must keep running until the others know of the
     * removal.
     */
    private boolean needsRemovedMember() {
        var current = latest().state().members();
        for (long id : current.voters()) {
            var known = member(id).state().members();
            if (!current.voters().containsAll(known.voters())) {
                return true;
            }
        }
        return false;
    }

    private void calmRound() {
        for (var member : members.values()) {
            if (member.isRunning()) {
                stopIfRemovedLeader(member);
                if (isPart(member)) {
                    member.act(raft -> raft.tick());
                }
                while (member.finishWrite() || member.finishApply()) {
                    // until nothing is left to do
                }
            }
        }
        for (int i = 0; i < 300 && !network.isEmpty(); i++) {
            deliver(true, 0, 0);
        }
    }

    /** Stops a removed leader that does not step down, as an operator would. */
    private static void stopIfRemovedLeader(SimulatedMember member) {
        var status = member.status();
        if (status.softState().role() == RaftRole.LEADER
                && !status.confState().voters().contains(member.id())) {
            member.crash();
            member.start();
        }
    }

    /** Without this check, members outside the cluster would campaign forever. */
    private boolean isPart(SimulatedMember member) {
        var current = latest().state().members();
        return current.voters().contains(member.id()) || current.learners().contains(member.id());
    }

    private SimulatedMember latest() {
        var latest = members.firstEntry().getValue();
        for (var member : members.values()) {
            if (latest.state().applied() < member.state().applied()) {
                latest = member;
            }
        }
        return latest;
    }

    private boolean isSettled() {
        SimulatedMember leader = null;
        for (var member : members.values()) {
            if (member.status().softState().role() == RaftRole.LEADER
                    && (leader == null
                            || leader.status().hardState().term()
                                    < member.status().hardState().term())) {
                leader = member;
            }
        }
        if (leader == null) {
            return false;
        }

        long before = invariants.lastCommitted();
        leader.act(raft -> raft.propose(commands()));
        for (int i = 0; i < 40; i++) {
            calmRound();
        }
        if (invariants.lastCommitted() <= before) {
            return false;
        }
        var all = new ArrayList<>(leader.state().members().voters());
        all.addAll(leader.state().members().learners());
        for (long id : all) {
            if (member(id).state().applied() != leader.state().applied()
                    || member(id).state().hash() != leader.state().hash()) {
                return false;
            }
        }
        return true;
    }

    String describe() {
        var text = new StringBuilder();
        members.values()
                .forEach(member ->
                        text.append('\n').append(member.isRunning()).append(' ').append(member.status()));
        return text.toString();
    }

    // ------------------------------------------------------------ statistics

    /** Counts what happened in a run, to detect simulations in which nothing happens. */
    record Figures(
            int terms,
            long committed,
            int crashes,
            int restarts,
            int snapshots,
            int reads,
            int memberships,
            int stuck) {
        Figures plus(Figures other) {
            return new Figures(
                    terms + other.terms,
                    committed + other.committed,
                    crashes + other.crashes,
                    restarts + other.restarts,
                    snapshots + other.snapshots,
                    reads + other.reads,
                    memberships + other.memberships,
                    stuck + other.stuck);
        }
    }

    Figures figures() {
        int snapshots = 0;
        int reads = 0;
        for (var member : members.values()) {
            snapshots += member.snapshotsInstalled();
            reads += member.readsAnswered();
        }
        int memberships = (int) invariants.committedEntries().stream()
                .filter(entry -> entry.type() != org.kvorum.raft.EntryType.NORMAL)
                .count();
        return new Figures(
                invariants.terms(),
                invariants.lastCommitted(),
                crashes,
                restarts,
                snapshots,
                reads,
                memberships,
                stuck);
    }
}
