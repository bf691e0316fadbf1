// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.kvorum.env.sim.DiskStep;
import org.kvorum.env.sim.MemoryDisk;
import org.kvorum.env.sim.SimEnvironment;
import org.kvorum.env.sim.Simulation;

/** The time that the steps of a machine's disk take, and their failures. */
final class FaultyDisk {
    private static final long DISK_BYTES = 256L << 20;

    /** The files that a fault affects. */
    enum Files {
        ALL,
        LOG,
        DATABASE;

        boolean contain(Path path) {
            return switch (this) {
                case ALL -> true;
                case LOG -> path.toString().contains("wal");
                case DATABASE -> path.endsWith("db") || path.toString().endsWith(".snap.db");
            };
        }
    }

    private final Simulation simulation;
    private final SimEnvironment environment;
    private final MemoryDisk disk;
    private final Trace trace;
    private final Dice dice;
    private final String name;
    private final long syncNanos;

    private long slowness = 1;
    private long stalledUntil;
    private Files stalled = Files.ALL;
    private List<DiskStep> failingSteps = List.of();
    private Files failing = Files.ALL;
    private double failures;
    private Files lastSynced = Files.ALL;
    private int syncsLeft = -1;
    private Runnable atLastSync = () -> {};
    private boolean full;
    private boolean failed;
    private long stepsToFailure = -1;

    FaultyDisk(Run run, String name, SimEnvironment environment) {
        this.simulation = run.simulation;
        this.environment = environment;
        this.disk = environment.disk();
        this.trace = run.trace;
        this.dice = new Dice(run.scenario.seed(), "disk of " + name);
        this.name = name;
        this.syncNanos = run.scenario.get(Scenario.SYNC_TIME).toNanos();
        disk.setCapacity(DISK_BYTES);
        disk.setHook((step, path) -> {
            if (simulation.inLoop(Machine.RAFT_LOOP)) {
                run.violation("Raft loop", World.stack(new AssertionError(name + " waits for " + step + " " + path)));
            }
            beforeStep(step, path);
        });
    }

    /** Lets one step fail, after this many others; none if the number is negative. */
    void failOnceAfter(int steps) {
        stepsToFailure = steps;
    }

    /** Returns whether a step may have failed since the process started. */
    boolean hasFailed() {
        return failed;
    }

    /** Called when a process starts. */
    void forgetFailures() {
        failed = full;
    }

    void slow(long factor) {
        trace.add(() -> name + " has a disk slower by " + factor);
        slowness = factor;
    }

    void stall(Files files, Duration duration) {
        trace.add(() -> name + " has a disk that hangs for " + duration + ": " + files);
        stalled = files;
        stalledUntil = simulation.nanos() + duration.toNanos();
    }

    void fill(long bytesLeft) {
        trace.add(() -> name + " has a disk with " + bytesLeft + " bytes left");
        disk.setCapacity(disk.usedBytes() + bytesLeft);
        failed = true;
        full = true;
    }

    void empty() {
        full = false;
        disk.setCapacity(DISK_BYTES);
    }

    /** Makes each of these steps on these files fail with the probability. */
    void fail(List<DiskStep> steps, Files files, double probability) {
        trace.add(() -> name + " has I/O errors at " + steps + " of " + files + ": " + probability);
        failingSteps = steps;
        failing = files;
        failures = probability;
    }

    void stopFailing() {
        failingSteps = List.of();
    }

    /**
     * Cuts the power just before a sync, when the most is unsynced, after this number of other syncs of these files.
     */
    void cutPowerAtSync(Files files, int after) {
        trace.add(() -> name + " loses power after " + after + " more syncs of " + files);
        lastSynced = files;
        syncsLeft = after;
        atLastSync = disk::cutPower;
    }

    /** Kills the process just before a sync, after this number of other syncs of these files, and reports that. */
    void killAtSync(Files files, int after, Runnable killed) {
        trace.add(() -> name + " is killed after " + after + " more syncs of " + files);
        lastSynced = files;
        syncsLeft = after;
        atLastSync = () -> {
            trace.count("kills before a sync");
            disk.killProcess();
            killed.run();
        };
    }

    /** Kills the process anywhere within its next write to the WAL, and reports that. */
    void killDuringWrite(Runnable killed) {
        trace.add(() -> name + " is killed during its next write to the WAL");
        disk.killDuringWrite(Files.LOG::contain, dice.generator(), () -> {
            trace.count("kills during a write");
            killed.run();
        });
    }

    /** Lets one sync fail, after this number of other syncs of these files, and reports that. */
    void failSync(Files files, int after, Runnable done) {
        trace.add(() -> name + " has a failed sync after " + after + " more syncs of " + files);
        lastSynced = files;
        syncsLeft = after;
        atLastSync = () -> {
            trace.count("failed syncs");
            stepsToFailure = 0;
            done.run();
        };
    }

    void evictPageCache() {
        trace.add(() -> name + " loses its clean pages");
        disk.evictPageCache();
    }

    /** Cancels a power failure, a kill or a failed sync that has not happened yet. */
    void keepPower() {
        disk.keepWritesWhole();
        syncsLeft = -1;
        disk.cutPowerAfter(Long.MAX_VALUE);
    }

    void heal() {
        slowness = 1;
        stalledUntil = 0;
        stopFailing();
        keepPower();
        empty();
    }

    private void beforeStep(DiskStep step, Path path) throws IOException {
        if (step.isChanging() && step != DiskStep.WRITE) {
            trace.add(() -> name + " disk " + step + " " + path);
        }
        boolean syncs = step == DiskStep.SYNC || step == DiskStep.SYNC_DIRECTORY;
        if (syncs && 0 <= syncsLeft && lastSynced.contain(path) && syncsLeft-- == 0) {
            atLastSync.run();
            if (disk.isHalted()) {
                return;
            }
        }
        // A start, a stop and the reads of clients run on the loop of the clients, which must not wait.
        if (environment.inLoop()) {
            takeTime(step, path);
        }
        if (stepsToFailure-- == 0 || (failingSteps.contains(step) && failing.contain(path) && dice.chance(failures))) {
            trace.add(() -> name + " disk " + step + " " + path + " fails");
            trace.count("I/O errors");
            failed = true;
            if (step == DiskStep.SYNC) {
                disk.failSync(path, dice.generator());
            }
            throw new IOException("Input/output error");
        }
    }

    private void takeTime(DiskStep step, Path path) {
        long base = switch (step) {
            case SYNC, SYNC_DIRECTORY -> syncNanos;
            case WRITE -> 20_000;
            default -> 5_000;
        };
        if (simulation.nanos() < stalledUntil && stalled.contain(path)) {
            simulation.stallUntil(stalledUntil);
        }
        simulation.stall(Duration.ofNanos(dice.between(base / 4, base) * slowness));
    }
}
