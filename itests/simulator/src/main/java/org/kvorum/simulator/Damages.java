// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.kvorum.env.sim.MemoryDisk;
import org.kvorum.simulator.Damage.Kind;

/**
 * Damages the files of one member at a time, and acts as its operator. The member may refuse to start, stop, or answer
 * with errors; all other checks stay in force. The operator then replaces the member, or puts the undamaged data back.
 */
final class Damages {
    private static final Duration LOOK_INTERVAL = Duration.ofMillis(300);
    private static final int LOOKS_MAX = 10;
    private static final int CHOICES_MAX = 8;

    private final World world;
    private final Reshaping reshaping;
    private final Dice dice;
    private final Map<String, Map<Path, Bytes>> copies = new HashMap<>();
    private @Nullable Case open;

    /** One member from its damage to its repair. */
    private static final class Case {
        final Machine machine;
        final List<Kind> kinds;

        @Nullable
        Damage damage;
        /** Whether the member has run with the damage. */
        boolean ran;

        boolean replacing;
        int looks;

        Case(Machine machine, List<Kind> kinds) {
            this.machine = machine;
            this.kinds = kinds;
        }
    }

    Damages(World world, Reshaping reshaping) {
        this.world = world;
        this.reshaping = reshaping;
        this.dice = world.dice("damage");
    }

    /** Copies the files of all members, so that there are older ones later. */
    void start() {
        if (Stream.of(Fault.WRONG_BYTES, Fault.WRONG_FILE, Fault.WRONG_PAGE).anyMatch(world.scenario()::has)) {
            world.machines().forEach(machine -> copies.put(machine.name(), machine.files()));
        }
    }

    /** Ends the process, and damages a file before its next start. */
    void atRest(Machine machine, Kind... kinds) {
        if (open != null || machine.member().isEmpty() || machine.mayFail()) {
            return;
        }
        open = new Case(machine, List.of(kinds));
        switch (dice.below(4)) {
            case 0 -> world.kill(machine);
            case 1 -> world.crash(machine);
            default -> world.stop(machine);
        }
        world.loop().schedule(dice.millis(5, 1000), () -> world.start(machine));
    }

    void whileRunning(Machine machine) {
        if (open == null && machine.member().isPresent() && !machine.mayFail()) {
            choice(machine)
                    .of(dice.oneOf(List.of(Kind.FLIPPED_BIT, Kind.LOST_WRITE, Kind.MISPLACED_WRITE)), Database.FILE)
                    .ifPresent(damage -> {
                        var begun = new Case(machine, List.of());
                        begun.ran = true;
                        open = begun;
                        inflict(begun, damage);
                    });
        }
    }

    /** Called before each start; returns whether the member may start. */
    boolean allowsStart(Machine machine) {
        var now = open;
        if (now == null || now.machine != machine) {
            return true;
        }
        if (now.damage == null) {
            var choice = choice(machine);
            Optional<Damage> damage = Optional.empty();
            for (int i = 0; i < CHOICES_MAX && damage.isEmpty(); i++) {
                damage = choice.ofAnyFile(dice.oneOf(now.kinds));
            }
            if (dice.chance(0.5)) {
                copies.put(machine.name(), machine.files());
            }
            damage.ifPresentOrElse(chosen -> inflict(now, chosen), () -> open = null);
        }
        return !now.replacing;
    }

    /** Called after each successful start. */
    void started(Machine machine) {
        var now = open;
        if (now != null && now.machine == machine) {
            now.ran = true;
            world.trace().count("starts in spite of damage");
        }
    }

    private DamageChoice choice(Machine machine) {
        var scenario = world.scenario();
        try {
            return new DamageChoice(
                    dice,
                    machine.files(),
                    copies.getOrDefault(machine.name(), Map.of()),
                    scenario.get(Scenario.DURABLE_ENGINE) && !scenario.has(Fault.ENGINE_SWITCH));
        } catch (IOException e) {
            throw new UncheckedIOException("the database of " + machine.name() + " is damaged without a fault", e);
        }
    }

    private void inflict(Case now, Damage damage) {
        var after = damage.after();
        world.trace().add(() -> now.machine.name() + " suffers " + damage);
        world.trace()
                .count("damage: " + damage.kind() + " of " + (now.ran ? "open " : "")
                        + DamageChoice.groupOf(damage.file()));
        now.damage = damage;
        now.machine.setDamaged(true);
        now.machine.environment().disk().setContent(damage.file(), after == null ? null : after.toByteArray());
        world.loop().schedule(LOOK_INTERVAL, () -> look(now));
    }

    private void look(Case now) {
        if (open != now) {
            return;
        }
        world.loop().schedule(LOOK_INTERVAL, () -> look(now));
        var leader = world.leader().filter(machine -> machine != now.machine).flatMap(Machine::member);
        if (now.replacing) {
            if (leader.isPresent() && reshaping.expel(leader.get(), now.machine)) {
                world.trace().count("damaged members replaced");
                world.retire(now.machine);
                reshaping.add(leader.get(), dice.chance(0.5));
                open = null;
            }
        } else if (now.machine.hasComplained()
                && leader.filter(member -> 3 <= Reshaping.voters(member)).isPresent()
                && dice.chance(0.4)) {
            now.replacing = true;
            world.kill(now.machine);
        } else if (now.machine.hasComplained() || LOOKS_MAX < ++now.looks) {
            mend();
        }
    }

    /** Puts the undamaged data back, and restarts the member. */
    void mend() {
        var now = open;
        open = null;
        var damage = now == null ? null : now.damage;
        if (now == null || damage == null) {
            return;
        }
        world.trace().add(() -> now.machine.name() + " is mended");
        world.kill(now.machine);
        var disk = now.machine.environment().disk();
        disk.setContent(
                damage.file(),
                now.ran && !isUnreadSegment(damage, disk)
                        ? damage.mended(disk.contentOf(damage.file()))
                        : damage.before().toByteArray());
        now.machine.setDamaged(false);
        world.start(now.machine);
    }

    /**
     * Returns whether the damaged file is an old segment that is still part of the log. No start has read it so far,
     * but a later one may.
     */
    private static boolean isUnreadSegment(Damage damage, MemoryDisk disk) {
        long number = segmentNumber(damage.file());
        boolean purged = damage.after() != null && disk.contentOf(damage.file()) == null;
        return 0 <= number
                && !purged
                && !damage.kind().isInOneBlock()
                && disk.files().stream().anyMatch(path -> segmentNumber(path) == number + 1);
    }

    /** Returns -1 for a file that is no segment of the log. */
    private static long segmentNumber(Path path) {
        var name = String.valueOf(path.getFileName());
        return name.endsWith(".wal") ? Long.parseLong(name.substring(0, name.indexOf('-')), 16) : -1;
    }
}
