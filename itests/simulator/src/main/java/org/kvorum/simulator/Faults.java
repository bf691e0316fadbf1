// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.bytes.Bytes;
import org.kvorum.checker.history.Compare;
import org.kvorum.checker.history.KeyRange;
import org.kvorum.checker.history.Request;
import org.kvorum.command.AlarmRequest;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.env.sim.DiskStep;
import org.kvorum.simulator.Corruption.Kind;

/** Causes faults, one after the other and several at once, and ends them all at the end. */
final class Faults {
    static final String APPLY_LOOP = "kvorum-apply";

    private static final String WATCHDOG_LOOP = "kvorum-watchdog";
    private static final List<String> VITAL_LOOPS = List.of(APPLY_LOOP, Machine.RAFT_LOOP, "kvorum-wal");

    /** The time in which a member with a slow clock must notice a stall. */
    private static final Duration NOTICE_TIME = Duration.ofMillis(8500);

    private static final int BURSTS_MAX = 2;
    private static final Duration LONGEST = Duration.ofSeconds(6);
    private static final int ACTIVATE = 1;
    private static final int DEACTIVATE = 2;
    private static final int NO_SPACE = 1;

    private final World world;
    private final SimNetwork network;
    private final EventLoop loop;
    private final Scenario scenario;
    private final Dice dice;
    private final List<Fault> kinds;
    private final Reshaping reshaping;
    private final CorruptionFaults corruptions;
    private boolean started;
    private boolean over;
    private boolean watchdogsRun;
    private boolean catchingUp;
    private int bursts;

    Faults(World world, SimNetwork network, Reshaping reshaping) {
        this.world = world;
        this.network = network;
        this.loop = world.loop();
        this.scenario = world.scenario();
        this.dice = world.dice("faults");
        this.reshaping = reshaping;
        this.corruptions = new CorruptionFaults(world, reshaping);
        this.kinds = scenario.get(Scenario.FAULTS);
        this.watchdogsRun =
                Stream.of(Fault.PAUSE, Fault.SLOW_LOOP, Fault.LONG_TASKS).noneMatch(scenario::has);
    }

    CorruptionFaults corruptions() {
        return corruptions;
    }

    /** Starts the faults, unless they have started already. */
    void start() {
        if (started) {
            return;
        }
        started = true;
        reshaping.start();
        corruptions.start();
        if (!kinds.isEmpty()) {
            again();
        }
        if (dice.chance(0.15)) {
            loop.schedule(dice.between(Duration.ZERO, scenario.get(Scenario.FAULTY)), this::alarm);
        }
        if (scenario.get(Scenario.QUOTA_BYTES) != 0) {
            makeSpace();
        }
        if (scenario.has(Fault.KILL) || scenario.has(Fault.POWER)) {
            network.watchElections(this::election);
        }
    }

    /** Acts as the operator of a cluster that reaches its quota. The clients delete and compact meanwhile. */
    private void makeSpace() {
        if (world.leader()
                .flatMap(Machine::member)
                .filter(leader -> !leader.maintenance().alarms(0).isEmpty())
                .isPresent()) {
            world.trace().count("alarms at the quota");
            world.machines().forEach(Machine::defragment);
            later(dice.millis(50, 300), () -> alarm(DEACTIVATE));
        }
        later(dice.millis(300, 1500), this::makeSpace);
    }

    /** Kills some members that take part in an election, because then it matters what a member remembers. */
    private void election(String name) {
        if (over || !dice.chance(0.25)) {
            return;
        }
        world.machines().stream()
                .filter(machine -> machine.name().equals(name))
                .findFirst()
                .ifPresent(machine -> loop.schedule(dice.between(Duration.ZERO, Duration.ofMillis(8)), () -> {
                    if (scenario.has(Fault.POWER)) {
                        world.crash(machine);
                    } else {
                        world.kill(machine);
                    }
                    loop.schedule(dice.millis(1, 60), () -> world.start(machine));
                }));
    }

    private void again() {
        loop.schedule(dice.between(Duration.ZERO, scenario.get(Scenario.CALM)), this::strike);
    }

    private void strike() {
        if (!over) {
            var any = dice.oneOf(world.machines());
            strike(dice.oneOf(kinds), dice.chance(0.25) ? world.leader().orElse(any) : any);
            again();
        }
    }

    /** Ends all faults and causes no more. */
    void heal() {
        over = true;
        network.heal();
        world.machines().forEach(Machine::heal);
        corruptions.repairManually();
        world.machines().forEach(world::start);
        disarm();
        settle();
    }

    private void settle() {
        // A member may be added after the faults have ended.
        world.machines().forEach(Machine::heal);
        reshaping.settle();
        loop.schedule(Duration.ofMillis(500), this::settle);
    }

    /** Clears alarms whenever they appear, because a member with a slow disk may raise one late. */
    private void disarm() {
        alarm(DEACTIVATE);
        loop.schedule(Duration.ofSeconds(1), this::disarm);
    }

    private Duration aWhile() {
        return dice.between(
                Duration.ofMillis(5), dice.chance(0.3) ? LONGEST : Duration.ofMillis(LONGEST.toMillis() / 6));
    }

    private void later(Runnable undo) {
        later(aWhile(), undo);
    }

    private void later(Duration time, Runnable undo) {
        loop.schedule(time, () -> {
            if (!over) {
                undo.run();
            }
        });
    }

    private void killAtSync(Machine machine, FaultyDisk.Files files) {
        machine.disk()
                .killAtSync(
                        files,
                        dice.below(4),
                        () -> later(dice.millis(1, 60), () -> {
                            world.start(machine);
                            machine.disk().cutPowerAtSync(files, dice.chance(0.7) ? 0 : dice.below(8));
                        }));
    }

    private void failSync(Machine machine, FaultyDisk.Files files) {
        machine.disk()
                .failSync(
                        files,
                        dice.below(4),
                        () -> later(dice.millis(1, 60), () -> {
                            world.start(machine);
                            if (dice.chance(0.5)) {
                                machine.disk().cutPowerAtSync(files, dice.chance(0.7) ? 0 : dice.below(8));
                            }
                        }));
    }

    private void strike(Fault fault, Machine machine) {
        switch (fault) {
            case LOSS -> {
                network.lose(dice.chance(0.3) ? 0.5 : 0.08);
                later(() -> network.lose(0));
            }
            case DUPLICATION -> {
                network.duplicate(0.2);
                later(() -> network.duplicate(0));
            }
            case REORDERING -> {
                network.reorder(true);
                later(() -> network.reorder(false));
            }
            case DELAY -> {
                network.delayMore(
                        dice.oneOf(List.of(Duration.ofMillis(30), Duration.ofMillis(300), Duration.ofMillis(1500))));
                later(() -> network.delayMore(Duration.ZERO));
            }
            case PARTITION -> partition(machine);
            case ONE_WAY_PARTITION -> cutOneWay(machine, dice.oneOf(world.machines()));
            case KILL -> {
                world.kill(machine);
                later(() -> world.start(machine));
            }
            case POWER -> {
                if (machine.isRunning()) {
                    machine.crashSoon(dice.chance(0.3) ? 0 : dice.below(40));
                }
                // Cut the power later even if the member writes nothing meanwhile.
                later(() -> {
                    world.crash(machine);
                    later(() -> world.start(machine));
                });
            }
            case BLACKOUT -> {
                if (dice.chance(0.3)) {
                    world.machines().forEach(world::crash);
                    world.machines().forEach(each -> later(() -> world.start(each)));
                }
            }
            case POWER_AT_SYNC -> machine.disk().cutPowerAtSync(anyFiles(), dice.below(4));
            case KILL_AT_SYNC -> killAtSync(machine, anyFiles());
            case RESTART -> (dice.chance(0.15) ? world.machines() : List.of(machine)).forEach(world::stop);
            case STALLED_LOOP ->
                stall(machine, anyLoop(machine), dice.chance(0.15) ? dice.millis(6000, 15_000) : aWhile());
            case SLOW_LOOP -> {
                var slow = anyLoop(machine);
                machine.slowLoop(slow, Duration.ofMillis(dice.oneOf(List.of(2, 20, 200))));
                later(() -> machine.slowLoop(slow, Duration.ZERO));
            }
            case LONG_TASKS -> {
                machine.hiccup(dice.oneOf(List.of(0.002, 0.02, 0.1)));
                later(dice.millis(1000, 6000), () -> machine.hiccup(0));
            }
            case PAUSE -> machine.pause(aWhile());
            case SLOW_DISK -> {
                machine.disk().slow(dice.oneOf(List.of(5L, 30L, 200L)));
                later(() -> machine.disk().slow(1));
            }
            case STALLED_DISK -> machine.disk().stall(anyFiles(), aWhile());
            case FULL_DISK -> {
                machine.disk().fill(dice.between(0, 8192));
                later(machine.disk()::empty);
            }
            case IO_ERROR -> {
                var all = List.of(DiskStep.values());
                var usual = List.of(DiskStep.READ, DiskStep.WRITE, DiskStep.SYNC);
                var steps = dice.chance(0.3) ? all : List.of(dice.oneOf(dice.chance(0.6) ? usual : all));
                machine.disk().fail(steps, anyFiles(), dice.oneOf(List.of(0.02, 0.2, 1.0)));
                later(machine.disk()::stopFailing);
            }
            case WRONG_BYTES ->
                corruptions.atRest(machine, Kind.FLIPPED_BIT, Kind.FLIPPED_BIT, Kind.LOST_WRITE, Kind.MISPLACED_WRITE);
            case WRONG_FILE ->
                corruptions.atRest(machine, Kind.SHORT_FILE, Kind.MISSING_FILE, Kind.MISSING_FILE, Kind.OLDER_FILE);
            case WRONG_PAGE -> corruptions.whileRunning(machine);
            case EMPTY_DISK -> corruptions.empty(machine);
            case MISPLACED_DISKS -> corruptions.misplaceDisks();
            case RETURNED_VOLUME -> corruptions.returnVolume();
            case SWAPPED_VOLUMES -> corruptions.swapVolumes(machine);
            case REUSED_ADDRESS -> corruptions.reuseAddress(machine);
            case CLOCK_JUMP ->
                machine.environment()
                        .setWallClockOffset(dice.chance(0.5) ? Duration.ZERO : dice.millis(-3_600_000, 3_600_000));
            case LEADER_TRANSFER -> transfer();
            case MEMBERSHIP -> reshaping.change();
            case RESIZE -> reshaping.resize();
            case LONG_READER -> {
                var reader = new LongReader(world, machine, aWhile());
                machine.member().ifPresent(dice.chance(0.6) ? reader::readBackup : reader::readKeys);
            }
            case BURST -> machine.member().ifPresent(this::burst);
            case ENGINE_SWITCH -> machine.switchEngine();
            case FAILED_SYNC -> failSync(machine, anyFiles());
            case EVICTION -> machine.disk().evictPageCache();
            case CUT_CATCH_UP -> {
                if (!catchingUp) {
                    catchingUp = true;
                    world.kill(machine);
                    missChanges(machine, List.copyOf(world.machines()), dice.oneOf(List.of(1, 2, 2, 3, 3, 4)));
                }
            }
        }
    }

    private void missChanges(Machine absent, List<Machine> known, int changes) {
        later(dice.millis(400, 900), () -> {
            if (changes == 0) {
                cutCatchUp(absent, dice.chance(0.8) ? known : world.machines());
            } else {
                reshaping.changeVoters();
                missChanges(absent, known, changes - 1);
            }
        });
    }

    /** Some of the machines are cut off. The member begins to catch up with the others, and restarts in that group. */
    private void cutCatchUp(Machine behind, List<Machine> some) {
        var group = new ArrayList<>(some);
        group.removeIf(each -> each == behind || dice.chance(0.5));
        var before = separate(group);
        later(dice.millis(1, 4000), () -> {
            behind.disk()
                    .killDuringWrite(() -> later(Duration.ZERO, () -> {
                        join(before);
                        group.add(behind);
                        var after = separate(group);
                        later(dice.millis(1, 60), () -> world.start(behind));
                        later(dice.millis(2500, 5000), () -> join(after));
                    }));
            world.start(behind);
            later(dice.millis(3000, 5000), () -> {
                join(before);
                catchingUp = false;
            });
        });
    }

    /** Stalls a loop, and checks that the member notices it if requests wait for this loop for long. */
    private void stall(Machine machine, String stalled, Duration duration) {
        machine.stallLoop(stalled, duration);
        // A watchdog that is held up itself notices nothing.
        watchdogsRun &= !stalled.equals(WATCHDOG_LOOP);
        int incarnation = machine.incarnation();
        if (machine.process().isPresent() && VITAL_LOOPS.contains(stalled) && NOTICE_TIME.compareTo(duration) < 0) {
            loop.schedule(NOTICE_TIME, () -> {
                if (watchdogsRun && machine.runs(incarnation)) {
                    world.trace().count("long stalls");
                    if (machine.process().flatMap(KvorumMember::fault).isEmpty()) {
                        world.violation(
                                "health",
                                machine.name() + " is healthy, although " + stalled + " has stood still for "
                                        + NOTICE_TIME);
                    }
                }
            });
        }
    }

    private FaultyDisk.Files anyFiles() {
        return dice.oneOf(List.of(FaultyDisk.Files.values()));
    }

    private String anyLoop(Machine machine) {
        var loops = machine.environment().loopNames();
        return loops.isEmpty() || dice.chance(0.2) ? APPLY_LOOP : dice.oneOf(loops);
    }

    /**
     * Proposes transactions whose condition is false. They fill the log and the messages, but change nothing, so the
     * history does not need them.
     */
    private void burst(KvorumMember member) {
        if (BURSTS_MAX < ++bursts) {
            return;
        }
        world.trace().count("bursts");
        var none = Bytes.utf8("none");
        var never = new Compare(Compare.Target.VERSION, Compare.Result.EQUAL, KeyRange.single(none), 1, Bytes.EMPTY);
        boolean large = dice.chance(0.3);
        var put = Request.Put.of(none, Bytes.utf8("x".repeat(large ? 100_000 : 10)));
        for (int i = 0; i < (large ? 12 : 600); i++) {
            var unused = Translation.call(
                    member, new Request.Txn(List.of(never), List.of(put), List.of()), Caller.process());
        }
    }

    private void partition(Machine machine) {
        // Usually separate one member, perhaps the leader, from all others; sometimes create two random groups.
        var group = new ArrayList<Machine>();
        if (dice.chance(0.7)) {
            group.add(dice.chance(0.5) ? world.leader().orElse(machine) : machine);
            // Among five, the leader and one follower are a minority too.
            if (5 <= world.machines().size() && dice.chance(0.6)) {
                group.add(dice.oneOf(world.machines()));
            }
        } else {
            world.machines().forEach(each -> {
                if (dice.chance(0.5)) {
                    group.add(each);
                }
            });
        }
        var pairs = separate(group);
        // Usually long enough for the others to elect a new leader.
        later(dice.chance(0.4) ? aWhile() : dice.millis(1500, 5000), () -> join(pairs));
    }

    /** Cuts all links between the group and the others, and returns them. */
    private List<List<Machine>> separate(List<Machine> group) {
        var pairs = new ArrayList<List<Machine>>();
        for (var inside : group) {
            for (var outside : world.machines()) {
                if (!group.contains(outside)) {
                    pairs.add(List.of(inside, outside));
                    pairs.add(List.of(outside, inside));
                }
            }
        }
        pairs.forEach(pair -> network.cut(pair.get(0).name(), pair.get(1).name()));
        return pairs;
    }

    /** Restores the links, and forgets them. */
    private void join(List<List<Machine>> pairs) {
        pairs.forEach(pair -> network.join(pair.get(0).name(), pair.get(1).name()));
        pairs.clear();
    }

    private void cutOneWay(Machine from, Machine to) {
        if (from != to) {
            network.cut(from.name(), to.name());
            later(() -> network.join(from.name(), to.name()));
        }
    }

    private void transfer() {
        world.leader().flatMap(Machine::member).ifPresent(leader -> {
            var members = leader.cluster().members();
            var unused = leader.maintenance().moveLeader(dice.oneOf(members).id(), Caller.process());
        });
    }

    private void alarm() {
        if (!over) {
            alarm(ACTIVATE);
            later(() -> alarm(DEACTIVATE));
        }
    }

    private void alarm(int action) {
        for (var machine : world.machines()) {
            var member = machine.member().filter(KvorumMember::isLeader);
            if (member.isPresent()) {
                world.trace().add(() -> "alarm NOSPACE " + (action == ACTIVATE ? "on" : "off"));
                // The alarm may belong to a member that was removed meanwhile.
                var whose = action == ACTIVATE
                        ? member.get().cluster().members().stream()
                                .map(MemberInfo::id)
                                .toList()
                        : member.get().maintenance().alarms(0).stream()
                                .map(AlarmRequest::memberId)
                                .toList();
                for (long id : whose) {
                    var unused = Translation.propose(member.get(), new AlarmRequest(action, id, NO_SPACE));
                }
            }
        }
    }
}
