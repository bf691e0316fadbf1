// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.backup.BackupRepository;
import org.kvorum.simulator.SimTarget.Guest;

/**
 * Makes an operator's mistakes around the backup, one at a time: a second cluster on the same target, a restore drill
 * with the usual flags, short steps of the clocks, and a target that hangs. {@link SimTarget} checks what is written.
 */
final class BackupMistakes {
    private static final int GUEST = 240;
    private static final Duration STEP = Duration.ofSeconds(4);

    private final World world;
    private final Run run;
    private final Restores restores;
    private final Dice dice;
    private @Nullable Machine guest;
    private boolean over;

    BackupMistakes(World world, Run run, Restores restores) {
        this.world = world;
        this.run = run;
        this.restores = restores;
        this.dice = world.dice("mistakes with the backup");
    }

    void start() {
        if (run.scenario.get(Scenario.BACKUP_MISTAKES)) {
            world.loop().schedule(dice.millis(500, 3000), this::strike);
        }
    }

    private void strike() {
        if (over) {
            return;
        }
        dismissGuest();
        switch (dice.below(4)) {
            case 0 -> lastPlan().ifPresent(plan -> invite(Guest.UNRELATED, plan));
            case 1 -> lastPlan().ifPresent(plan -> invite(Guest.DRILL, plan));
            case 2 -> stepClocks();
            default -> {
                run.trace.count("uploads that hang");
                var machine = world.leader().orElse(world.machines().get(0));
                machine.stallLoop("kvorum-backup-snapshot", dice.millis(1000, 15_000));
            }
        }
        world.loop().schedule(dice.between(STEP, Duration.ofSeconds(7)), this::strike);
    }

    private Optional<BackupRepository.Plan> lastPlan() {
        try {
            return restores.last();
        } catch (IOException e) {
            run.violation("backup", "no restore can be planned: " + World.stack(e));
            return Optional.empty();
        }
    }

    private void invite(Guest kind, BackupRepository.Plan plan) {
        run.trace.count(kind == Guest.DRILL ? "restore drills" : "second clusters on the target");
        var network = new SimNetwork(world.loop(), run.simulation::nanos, run.scenario, run.trace);
        var machine = Machine.alone(run, network, GUEST);
        guest = machine;
        run.target.watch(machine, kind, plan.timeline());
        if (kind == Guest.DRILL) {
            try (var backup = machine.readBackup()) {
                machine.restore(backup, plan);
            } catch (IOException e) {
                run.violation("backup", "a drill fails: " + World.stack(e));
            }
        }
        machine.start().ifPresent(reason -> run.violation("backup", reason));
    }

    private void stepClocks() {
        run.trace.count("short steps of the clocks");
        var step = Duration.ofHours(dice.chance(0.5) ? 1 : -1);
        if (step.isNegative()) {
            run.target.clocksStepBack(world.machines());
        }
        world.machines().forEach(machine -> machine.stepClock(step));
        // A step that lasts is another fault.
        world.loop().schedule(STEP.dividedBy(2), () -> world.machines().forEach(Machine::correctClock));
    }

    /** Stops the other cluster, and deletes the timelines of a drill, as the operator is told to. */
    private void dismissGuest() {
        if (guest != null) {
            guest.kill();
            guest = null;
            run.target.deleteGuestTimelines();
        }
    }

    void end() {
        over = true;
        dismissGuest();
    }
}
