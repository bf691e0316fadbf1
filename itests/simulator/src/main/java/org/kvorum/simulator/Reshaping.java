// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.MemberInfo;

/** Changes the members of the cluster, and provides a machine for each of them. */
final class Reshaping {
    private static final int MEMBERS_MAX = 6;
    private static final Duration EQUIP_INTERVAL = Duration.ofMillis(300);

    private final World world;
    private final Dice dice;
    private final Set<String> unwanted = new HashSet<>();
    private int lastNumber;

    /** The applied index of the member list for which the last machine was added. */
    private long equippedIndex;

    Reshaping(World world) {
        this.world = world;
        this.dice = world.dice("membership");
        this.lastNumber = world.scenario().get(Scenario.MEMBERS);
    }

    /** Uses no address of an earlier cluster's members. */
    void continueAfter(Reshaping earlier) {
        lastNumber = earlier.lastNumber;
    }

    /** From now on, starts the members that are added. */
    void start() {
        statusSource().ifPresent(this::equip);
        world.loop().schedule(EQUIP_INTERVAL, this::start);
    }

    /** Starts any change, without waiting for its result. */
    void change() {
        world.leader()
                .ifPresent(machine -> machine.member().ifPresent(leader -> {
                    var members = leader.cluster().members();
                    var learner = members.stream().filter(MemberInfo::learner).findFirst();
                    if (learner.isPresent() && dice.chance(0.6)) {
                        promote(leader, learner.get());
                    } else if (2 < voters(leader) && dice.chance(0.4)) {
                        remove(leader, dice.oneOf(members));
                    } else if (members.size() < MEMBERS_MAX) {
                        add(leader, dice.chance(0.6));
                    }
                    delayApplier(machine);
                }));
    }

    /** Starts to add or remove a voter, without waiting for the result. */
    void changeVoters() {
        world.leader().flatMap(Machine::member).ifPresent(leader -> {
            var members = leader.cluster().members();
            if (members.size() < MEMBERS_MAX && (voters(leader) <= 3 || dice.chance(0.7))) {
                add(leader, false);
            } else {
                remove(leader, dice.oneOf(members));
            }
        });
    }

    /** Starts the next change on the way down to one voter, or from there up to two. */
    void resize() {
        world.leader()
                .ifPresent(machine -> machine.member().ifPresent(leader -> {
                    var learner = leader.cluster().members().stream()
                            .filter(MemberInfo::learner)
                            .findFirst();
                    if (learner.isPresent()) {
                        promote(leader, learner.get());
                    } else if (voters(leader) == 1) {
                        add(leader, dice.chance(0.7));
                    } else {
                        remove(leader, dice.oneOf(leader.cluster().members()));
                    }
                    delayApplier(machine);
                }));
    }

    /** Sometimes lets the leader apply a change later than the others do. */
    private void delayApplier(Machine leader) {
        if (world.scenario().has(Fault.STALLED_LOOP) && dice.chance(0.5)) {
            leader.stallLoop(Faults.APPLY_LOOP, dice.millis(5, 3000));
        }
    }

    private void promote(KvorumMember leader, MemberInfo learner) {
        world.trace().add(() -> "promote " + nameOf(learner));
        boolean alone = voters(leader) == 1;
        var unused =
                leader.cluster().promoteMember(learner.id(), Caller.process()).thenRun(() -> grown(alone));
    }

    private void grown(boolean wasAlone) {
        world.trace().count(wasAlone ? "growths from one voter" : "new voters");
    }

    /** Any request may still succeed much later. So one voter with data is never named in one. */
    private void remove(KvorumMember leader, MemberInfo gone) {
        if (world.machines().stream().noneMatch(machine -> !machine.name().equals(nameOf(gone)) && isKept(machine))) {
            return;
        }
        world.trace().add(() -> "remove " + nameOf(gone));
        unwanted.add(nameOf(gone));
        var unused = leader.cluster()
                .removeMember(gone.id(), Caller.process())
                .thenRun(() -> world.trace().count(voters(leader) == 1 ? "removals down to one voter" : "removals"));
    }

    private boolean isKept(Machine machine) {
        return !mayBeRemoved(machine)
                && machine.lastMembers().stream().anyMatch(each -> each.id() == machine.lastId() && !each.learner());
    }

    void add(KvorumMember leader, boolean asLearner) {
        int number = ++lastNumber;
        boolean alone = voters(leader) == 1;
        world.trace().add(() -> "add m" + number + (asLearner ? " as a learner" : ""));
        var unused = leader.cluster()
                .addMember(List.of(World.peerUrl(number)), asLearner, Caller.process())
                .thenRun(() -> {
                    if (!asLearner) {
                        grown(alone);
                    }
                });
    }

    /** Asks the leader to remove the member of a machine; returns whether it is removed. */
    boolean expel(KvorumMember leader, Machine machine) {
        var member = leader.cluster().members().stream()
                .filter(each -> nameOf(each).equals(machine.name()))
                .findFirst();
        member.ifPresent(gone -> remove(leader, gone));
        return member.isEmpty() && knowsAllMachines(leader);
    }

    /** A leader that is behind does not list a new member, although that was never removed. */
    private boolean knowsAllMachines(KvorumMember leader) {
        return equippedIndex <= leader.status().appliedIndex();
    }

    /** Stops the members that were removed; called after all faults have ended. */
    void settle() {
        if (world.scenario().get(Scenario.AUTO_REPAIR)) {
            return;
        }
        world.leader().flatMap(Machine::member).ifPresent(member -> {
            var status = member.status();
            if (status.appliedIndex() == status.committedIndex() && knowsAllMachines(member)) {
                List.copyOf(world.machines()).stream()
                        .filter(machine -> member.cluster().members().stream()
                                .noneMatch(each -> nameOf(each).equals(machine.name())))
                        .forEach(world::retire);
            }
        });
    }

    /**
     * Returns whether each member needs a removed one for a quorum. That happens, as in etcd, if the removed member
     * ends before the others have learned that the removal is committed. Only {@code --force-new-cluster} helps then.
     */
    boolean isStranded() {
        return !world.scenario().get(Scenario.AUTO_REPAIR)
                && world.leader().isEmpty()
                && world.machines().stream()
                        .flatMap(machine -> machine.process().stream())
                        .filter(Reshaping::knowsItself)
                        .allMatch(member -> member.cluster().members().stream()
                                        .filter(each -> !each.learner()
                                                && !world.isRetired(nameOf(each))
                                                && !hasAppliedItsRemoval(each, member))
                                        .count()
                                <= voters(member) / 2);
    }

    /** After a crash just before its exit, such a member runs again. It refuses its vote if its log is longer. */
    private boolean hasAppliedItsRemoval(MemberInfo listed, KvorumMember by) {
        return world.machines().stream()
                .flatMap(machine -> machine.process().stream())
                .anyMatch(member -> member.memberId() == listed.id()
                        && !knowsItself(member)
                        && by.status().appliedIndex() < member.status().appliedIndex());
    }

    /**
     * Returns whether the removal of a machine's member was requested. A removed member refuses
     * {@code --force-new-cluster}.
     */
    boolean mayBeRemoved(Machine machine) {
        return unwanted.contains(machine.name());
    }

    static boolean knowsItself(KvorumMember member) {
        return member.cluster().members().stream().anyMatch(each -> each.id() == member.memberId());
    }

    static long voters(KvorumMember member) {
        return member.cluster().members().stream()
                .filter(each -> !each.learner())
                .count();
    }

    /** Returns the members that a member knows, for people. */
    static List<String> describe(KvorumMember member) {
        return member.cluster().members().stream()
                .map(each -> nameOf(each) + (each.learner() ? " (learner)" : ""))
                .toList();
    }

    /** Returns the member that has applied the most, and so has the best knowledge of the membership. */
    private Optional<KvorumMember> statusSource() {
        return world.machines().stream()
                .flatMap(machine -> machine.process().stream())
                .max(Comparator.comparingLong(member -> member.status().appliedIndex()));
    }

    private void equip(KvorumMember statusSource) {
        for (var each : statusSource.cluster().members()) {
            var name = nameOf(each);
            if (world.machines().stream().noneMatch(machine -> machine.name().equals(name)) && !world.isRetired(name)) {
                equippedIndex = Math.max(equippedIndex, statusSource.status().appliedIndex());
                world.add(Integer.parseInt(name.substring(1)), () -> arguments(each));
            }
        }
    }

    /** Returns the flags of a joining member, from the current member list. */
    private List<String> arguments(MemberInfo own) {
        var members = statusSource()
                .map(member -> member.cluster().members())
                .filter(known -> !known.isEmpty())
                .orElse(List.of(own));
        return List.of(
                "--initial-cluster-state=existing",
                members.stream()
                        .map(each -> nameOf(each) + "=" + each.peerUrls().get(0))
                        .collect(Collectors.joining(",", "--initial-cluster=", "")));
    }

    private static String nameOf(MemberInfo member) {
        var url = member.peerUrls().get(0);
        return "m" + url.substring(url.lastIndexOf('.') + 1, url.lastIndexOf(':'));
    }
}
