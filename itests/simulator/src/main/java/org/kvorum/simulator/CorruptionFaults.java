// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.offline.OfflineTools;
import org.kvorum.bytes.Bytes;
import org.kvorum.env.sim.MemoryDisk;
import org.kvorum.simulator.Corruption.Kind;

/**
 * Corrupts the files of one member at a time, and acts as its operator. The member may refuse to start, stop, or answer
 * with errors; all other checks stay in force. The operator then replaces the member, or puts the intact data back.
 *
 * <p>With {@code --auto-repair}, any minority may be corrupt at a time, and the operator only approves repairs. Only
 * corruption that a member has not noticed is taken back, so that the next one can follow.
 */
final class CorruptionFaults {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(300);
    private static final int LOOKS_MAX = 10;
    private static final int CHOICES_MAX = 8;
    private static final int EMPTIED_MAX = 5;

    private final World world;
    private final Reshaping reshaping;
    private final Dice dice;
    private final Map<String, Map<Path, Bytes>> copies = new HashMap<>();
    private final Map<Machine, Case> open = new LinkedHashMap<>();
    private final Map<Machine, Map<Path, Bytes>> misplaced = new LinkedHashMap<>();

    /** The volumes that {@link #empty} has taken away intact. */
    private final Map<Machine, Map<Path, Bytes>> detached = new LinkedHashMap<>();

    private final Set<Machine> swapped = new LinkedHashSet<>();
    private final boolean unaided;
    private int emptied;

    /** One member from its corruption to its repair. */
    private static final class Case {
        final Machine machine;
        final List<Kind> kinds;

        @Nullable
        Corruption corruption;
        /** Whether the member has run with the corruption. */
        boolean ran;

        /** Whether all files are lost. */
        boolean empty;

        /**
         * The member's id and its newest directory of corrupt files before the corruption. A repair changes one of
         * them.
         */
        final String before;

        /** Whether the files may all be intact. Any other case must be repaired without an operator. */
        boolean mayNeedApproval;

        boolean replacing;
        int looks;

        Case(Machine machine, List<Kind> kinds) {
            this.machine = machine;
            this.kinds = kinds;
            this.before = markOf(machine);
        }
    }

    CorruptionFaults(World world, Reshaping reshaping) {
        this.world = world;
        this.reshaping = reshaping;
        this.dice = world.dice("corruption");
        this.unaided = world.scenario().get(Scenario.AUTO_REPAIR);
    }

    /** Copies the files of all members, so that there are older ones later. */
    void start() {
        if (Stream.of(Fault.WRONG_BYTES, Fault.WRONG_FILE, Fault.WRONG_PAGE).anyMatch(world.scenario()::has)) {
            world.machines().forEach(machine -> copies.put(machine.name(), machine.files()));
        }
    }

    /** Ends the process, and corrupts a file before its next start. */
    void atRest(Machine machine, Kind... kinds) {
        if (!mayStrike(machine)) {
            return;
        }
        open.put(machine, new Case(machine, List.of(kinds)));
        switch (dice.below(4)) {
            case 0 -> world.kill(machine);
            case 1 -> world.crash(machine);
            default -> world.stop(machine);
        }
        world.loop().schedule(dice.millis(5, 1000), () -> world.start(machine));
    }

    private boolean mayStrike(Machine machine) {
        return open.size() < (unaided ? (world.machines().size() - 1) / 2 : 1)
                && !open.containsKey(machine)
                && misplaced.isEmpty()
                && swapped.isEmpty()
                && machine.member().isPresent()
                && !machine.mayFail()
                && (!unaided
                        || open.keySet()
                                .containsAll(world.machines().stream()
                                        .filter(each -> !isWhole(each))
                                        .toList()));
    }

    /** Returns whether a member votes, and all members that run know it. One that is down may still be a learner. */
    private boolean isWhole(Machine machine) {
        var id = machine.lastId();
        return world.machines().stream()
                .filter(each -> each == machine || !open.containsKey(each))
                .allMatch(each -> each.lastMembers().stream()
                        .anyMatch(listed -> listed.id() == id
                                && !listed.learner()
                                && !listed.name().isEmpty()));
    }

    /** Ends the process, and deletes all its files. */
    void empty(Machine machine) {
        if (!unaided || EMPTIED_MAX <= emptied || !(open.containsKey(machine) || mayStrike(machine))) {
            return;
        }
        emptied++;
        world.trace().add(() -> machine.name() + " loses all files");
        world.trace().count(open.containsKey(machine) ? "disks emptied during a repair" : "disks emptied");
        world.crash(machine);
        if (!open.containsKey(machine)) {
            detached.put(machine, machine.files());
        }
        replaceVolume(machine, Map.of());
    }

    /** Gives a member a volume back that it has lost. The ID in it may have been replaced since. */
    void returnVolume() {
        detached.keySet().stream()
                .filter(machine -> mayStrike(machine) || (open.containsKey(machine) && open.get(machine).empty))
                .findFirst()
                .ifPresent(machine -> {
                    world.trace().add(() -> machine.name() + " gets its old volume back");
                    world.trace().count("volumes returned");
                    world.crash(machine);
                    replaceVolume(machine, Objects.requireNonNull(detached.remove(machine)));
                });
    }

    private void replaceVolume(Machine machine, Map<Path, Bytes> files) {
        var begun = new Case(machine, List.of());
        begun.empty = true;
        begun.mayNeedApproval = !files.isEmpty();
        open.put(machine, begun);
        machine.setFiles(files);
        machine.setCorrupt(true);
        machine.complain();
        world.loop().schedule(dice.millis(5, 1000), () -> world.start(machine));
        world.loop().schedule(POLL_INTERVAL, () -> poll(begun));
    }

    /** Starts a majority on empty disks, perhaps while the others are down. They must wait, and found no cluster. */
    void misplaceDisks() {
        var machines = new ArrayList<>(world.machines());
        if (!isAllWell() || dice.chance(0.7)) {
            return;
        }
        world.trace().count("majorities without their disks");
        while (misplaced.size() <= world.machines().size() / 2) {
            var machine = machines.remove(dice.below(machines.size()));
            world.trace().add(() -> machine.name() + " starts without its disk");
            world.crash(machine);
            misplaced.put(machine, machine.files());
            machine.setFiles(Map.of());
        }
        misplaced.keySet().forEach(world::start);
        if (dice.chance(0.5)) {
            machines.forEach(world::kill);
        }
        world.loop().schedule(dice.millis(2000, 6000), this::returnDisks);
    }

    private boolean isAllWell() {
        return unaided && open.isEmpty() && world.machines().stream().allMatch(this::mayStrike);
    }

    /** Starts an empty member of another cluster in the place of a member. It must change nothing. */
    void reuseAddress(Machine machine) {
        if (!isAllWell() || dice.chance(0.5)) {
            return;
        }
        world.trace().add(() -> "a member of another cluster takes the address of " + machine.name());
        world.trace().count("addresses reused");
        world.crash(machine);
        misplaced.put(machine, machine.files());
        machine.setFiles(Map.of());
        // The name may be the same, as in a test cluster that is made from the same template.
        machine.setForeignFlags("--initial-cluster-token=test");
        world.start(machine);
        world.loop().schedule(dice.millis(2000, 6000), this::returnDisks);
    }

    /** Lets two members run with each other's volumes for a while. */
    void swapVolumes(Machine machine) {
        var other = dice.oneOf(world.machines());
        if (isAllWell() && other != machine && dice.chance(0.5)) {
            world.trace().count("volumes swapped");
            swapped.addAll(List.of(machine, other));
            swap(true);
            world.loop().schedule(dice.millis(2000, 6000), this::swapBack);
        }
    }

    private void swap(boolean wrong) {
        var both = List.copyOf(swapped);
        world.trace().add(() -> both.get(0).name() + " and " + both.get(1).name() + " swap their volumes");
        both.forEach(world::crash);
        var first = both.get(0).files();
        both.get(0).setFiles(both.get(1).files());
        both.get(1).setFiles(first);
        both.forEach(each -> each.setCorrupt(wrong));
        both.forEach(world::start);
    }

    private void swapBack() {
        if (!swapped.isEmpty()) {
            swap(false);
            swapped.clear();
        }
    }

    private void returnDisks() {
        if (misplaced.isEmpty()) {
            return;
        }
        misplaced.forEach((machine, files) -> {
            if (machine.process().isPresent()) {
                world.violation(
                        "repair", machine.name() + " runs on an empty disk, although the cluster has a history");
            }
            if (machine.isForeign() || dice.chance(0.5)) {
                world.crash(machine);
            } else {
                world.trace().add(() -> machine.name() + " gets its volume while it runs");
                world.trace().count("volumes mounted late");
            }
            machine.setOwnFlags();
            machine.setFiles(files);
        });
        misplaced.clear();
        world.machines().forEach(world::start);
    }

    private static String markOf(Machine machine) {
        var aside = machine.environment().disk().files().stream()
                .filter(path -> path.startsWith("/data/quarantine"))
                .map(path -> path.getName(2).toString())
                .max(Comparator.naturalOrder());
        return machine.lastId() + " " + aside.orElse("");
    }

    /** Ends a case when the member has repaired itself. */
    private void lookForRepair(Case now) {
        var member = now.machine
                .member()
                .filter(each -> each.joined().isDone() && each.fault().isEmpty());
        if (member.isPresent() && isWhole(now.machine) && !markOf(now.machine).equals(now.before)) {
            boolean sameId = now.before.startsWith(now.machine.lastId() + " ");
            world.trace().add(() -> now.machine.name() + " is repaired");
            world.trace().count(sameId ? "stores rebuilt" : "members that replaced themselves");
            if (1 < open.size()) {
                world.trace().count("repairs while another member is corrupt");
            }
            now.machine.setCorrupt(false);
            copies.remove(now.machine.name());
            open.remove(now.machine);
        }
    }

    void whileRunning(Machine machine) {
        if (mayStrike(machine)) {
            choice(machine)
                    .of(dice.oneOf(List.of(Kind.FLIPPED_BIT, Kind.LOST_WRITE, Kind.MISPLACED_WRITE)), Database.FILE)
                    .ifPresent(corruption -> {
                        var begun = new Case(machine, List.of());
                        begun.ran = true;
                        open.put(machine, begun);
                        inflict(begun, corruption);
                    });
        }
    }

    /** Called before each start; returns whether the member may start. */
    boolean allowsStart(Machine machine) {
        var now = open.get(machine);
        if (now == null || now.empty) {
            return true;
        }
        if (now.corruption == null) {
            var choice = choice(machine);
            Optional<Corruption> corruption = Optional.empty();
            for (int i = 0; i < CHOICES_MAX && corruption.isEmpty(); i++) {
                corruption = choice.ofAnyFile(dice.oneOf(now.kinds));
            }
            if (dice.chance(0.5)) {
                copies.put(machine.name(), machine.files());
            }
            corruption.ifPresentOrElse(chosen -> inflict(now, chosen), () -> open.remove(machine));
        }
        return !now.replacing;
    }

    /** Called after each successful start. */
    void started(Machine machine) {
        var now = open.get(machine);
        if (now != null && !now.empty) {
            now.ran = true;
            world.trace().count("starts in spite of corruption");
        }
    }

    private CorruptionChoice choice(Machine machine) {
        var scenario = world.scenario();
        try {
            return new CorruptionChoice(
                    dice,
                    machine.files(),
                    copies.getOrDefault(machine.name(), Map.of()),
                    scenario.get(Scenario.DURABLE_ENGINE) && !scenario.has(Fault.ENGINE_SWITCH));
        } catch (IOException e) {
            throw new UncheckedIOException("the database of " + machine.name() + " is corrupt without a fault", e);
        }
    }

    private void inflict(Case now, Corruption corruption) {
        var after = corruption.after();
        world.trace().add(() -> now.machine.name() + " suffers " + corruption);
        world.trace()
                .count("corruption: " + corruption.kind() + " of " + (now.ran ? "open " : "")
                        + CorruptionChoice.groupOf(corruption.file()));
        now.corruption = corruption;
        // A WAL that has lost a block near its end looks like an older one.
        now.mayNeedApproval = !corruption.kind().isInOneBlock()
                || (0 <= segmentNumber(corruption.file()) && corruption.kind() != Kind.FLIPPED_BIT);
        now.machine.setCorrupt(true);
        now.machine.environment().disk().setContent(corruption.file(), after == null ? null : after.toByteArray());
        world.loop().schedule(POLL_INTERVAL, () -> poll(now));
    }

    private void poll(Case now) {
        if (open.get(now.machine) != now) {
            return;
        }
        world.loop().schedule(POLL_INTERVAL, () -> poll(now));
        var leader = world.leader().filter(machine -> machine != now.machine).flatMap(Machine::member);
        if (unaided && now.machine.hasComplained()) {
            now.machine.complain();
            leader.filter(member -> now.mayNeedApproval).ifPresent(now.machine::approveRepairAt);
            lookForRepair(now);
        } else if (now.replacing) {
            if (leader.isPresent() && reshaping.expel(leader.get(), now.machine)) {
                world.trace().count("corrupt members replaced");
                world.retire(now.machine);
                reshaping.add(leader.get(), dice.chance(0.5));
                open.remove(now.machine);
            }
        } else if (now.machine.hasComplained()
                && leader.filter(member -> 3 <= Reshaping.voters(member)).isPresent()
                && dice.chance(0.4)) {
            now.replacing = true;
            world.kill(now.machine);
        } else if (now.machine.hasComplained() || LOOKS_MAX < ++now.looks) {
            repairManually(now);
        }
    }

    /** Ends the faults: puts the intact data back, unless a member is to repair itself. */
    void repairManually() {
        returnDisks();
        swapBack();
        for (var now : List.copyOf(open.values())) {
            if (!unaided || !now.machine.hasComplained()) {
                repairManually(now);
            }
        }
    }

    /** Puts the intact data back, and restarts the member. */
    private void repairManually(Case now) {
        open.remove(now.machine);
        var corruption = now.corruption;
        if (corruption == null) {
            return;
        }
        world.trace().add(() -> now.machine.name() + " is repaired manually");
        world.kill(now.machine);
        var disk = now.machine.environment().disk();
        disk.setContent(
                corruption.file(),
                now.ran && !isUnreadSegment(corruption, disk) && !isStillLost(corruption, disk)
                        ? corruption.reverted(disk.contentOf(corruption.file()))
                        : corruption.before().toByteArray());
        now.machine.setCorrupt(false);
        world.start(now.machine);
    }

    /**
     * Returns whether the corrupt file is an old segment that is still part of the log. No start has read it so far,
     * but a later one may.
     */
    private static boolean isUnreadSegment(Corruption corruption, MemoryDisk disk) {
        long number = segmentNumber(corruption.file());
        boolean purged = corruption.after() != null && disk.contentOf(corruption.file()) == null;
        return 0 <= number
                && !purged
                && !corruption.kind().isInOneBlock()
                && disk.files().stream().anyMatch(path -> segmentNumber(path) == number + 1);
    }

    /**
     * Returns whether the member can run without the corrupt file, and has not written it again. Without its ancestry,
     * it refuses to write the backup, unless its log proves the ancestry. A snapshot that the start did not need is
     * found by the scrubber.
     */
    private static boolean isStillLost(Corruption corruption, MemoryDisk disk) {
        var now = disk.contentOf(corruption.file());
        return (corruption.file().endsWith(OfflineTools.TIMELINE_FILE)
                        || corruption.file().toString().endsWith(".snapshot"))
                && Objects.equals(now == null ? null : Bytes.wrap(now), corruption.after());
    }

    /** Returns -1 for a file that is no segment of the log. */
    private static long segmentNumber(Path path) {
        var name = String.valueOf(path.getFileName());
        return name.endsWith(".wal") ? Long.parseLong(name.substring(0, name.indexOf('-')), 16) : -1;
    }
}
