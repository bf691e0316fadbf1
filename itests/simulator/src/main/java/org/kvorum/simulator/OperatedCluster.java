// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.Envelope;
import org.kvorum.command.PutRequest;
import org.kvorum.env.sim.DiskStep;
import org.kvorum.raft.Entry;
import org.kvorum.raft.EntryType;

/**
 * Three members, on which an operator performs the actions of the {@link OperatorSearch}. There are no other faults.
 */
final class OperatedCluster {
    private static final Duration PAUSE = Duration.ofSeconds(8);
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final Run run;
    private final SimNetwork network;
    private final boolean automation;
    private final List<Host> hosts = new ArrayList<>();
    private final Set<String> acknowledged = new TreeSet<>();
    private final Map<Entry, Bytes> predecessors = new HashMap<>();
    private boolean merged;
    private int writes;

    /** A machine, its flags, and its disks that are not attached. */
    private static final class Host {
        final Machine machine;
        Map<Path, Bytes> snapshot = Map.of();
        Map<Path, Bytes> original = Map.of();
        boolean onOriginal = true;
        boolean enabled = true;
        boolean cut;
        boolean autoRepair;
        boolean replaceIfEmpty;

        Host(Machine machine) {
            this.machine = machine;
        }
    }

    /**
     * Creates the machines.
     *
     * @param automation whether the flags are set; otherwise this cluster is the oracle
     */
    OperatedCluster(long seed, boolean automation) {
        var scenario = Scenario.of(seed)
                .with(Scenario.FAULTS, List.of())
                .with(Scenario.MEMBERS, 3)
                .with(Scenario.DURABLE_ENGINE, true)
                .with(Scenario.SNAPSHOT_COUNT, 10_000)
                .with(Scenario.SEGMENT_BYTES, 32 << 10)
                .with(Scenario.BATCH_INTERVAL, Duration.ofMillis(100))
                .with(Scenario.SCRUB_INTERVAL, Duration.ZERO)
                .with(Scenario.HINT_INTERVAL_BYTES, 0)
                .with(Scenario.PRE_VOTE, true)
                .with(Scenario.STRICT_RECONFIG, true)
                .with(Scenario.QUOTA_BYTES, 0)
                .with(Scenario.LITTLE_MEMORY, false)
                .with(Scenario.SMALL_HEAP, false)
                .with(Scenario.CLOCK_DRIFT, 0.0)
                .with(Scenario.LATENCY, Duration.ofMillis(2))
                .with(Scenario.SYNC_TIME, Duration.ofMillis(2))
                .with(Scenario.AUTO_REPAIR, true);
        this.automation = automation;
        run = new Run(scenario, Sabotage.NONE, false);
        var loop = run.simulation.newEnvironment("network").newEventLoop("network", cause -> {
            throw new AssertionError(cause);
        });
        network = new SimNetwork(loop, run.simulation::nanos, scenario, run.trace);
        for (int number = 1; number <= 3; number++) {
            var machine = new Machine(
                    run, network, number, true, () -> List.of("--initial-cluster=" + World.initialMembers(3)));
            // Any member may have a reason to stop.
            machine.setCorrupt(true);
            hosts.add(new Host(machine));
        }
    }

    /** Leaves a cluster that m1 leads, with disk snapshots and later writes. */
    private void bootstrap(boolean withIdsOfEtcd) {
        hosts.forEach(host -> host.autoRepair = !withIdsOfEtcd);
        hosts.forEach(this::start);
        await(() -> serving().size() == 3, PATIENCE);
        write(2);
        hosts.forEach(host -> host.snapshot = host.machine.files());
        if (withIdsOfEtcd) {
            hosts.forEach(host -> host.autoRepair = true);
            restart(hosts, () -> {});
            await(() -> serving().size() == 3, PATIENCE);
        }
        long first = hosts.get(0).machine.lastId();
        serving().stream()
                .filter(KvorumMember::isLeader)
                .findFirst()
                .map(leader -> leader.maintenance().moveLeader(first, Caller.process()))
                .ifPresent(moved -> await(moved::isDone, PATIENCE));
        if (!write(10)) {
            throw new AssertionError("the new cluster takes no writes");
        }
    }

    /** Performs an action, and lets the members react. */
    void perform(String action) {
        var words = action.split(" ", -1);
        var targets = hosts.stream()
                .filter(host -> words[1].equals("all") || words[1].equals(host.machine.name()))
                .toList();
        switch (words[0]) {
            case "bootstrap" -> bootstrap(words[1].equals("etcd"));
            case "write" -> write(words[1].equals("few") ? 2 : 25);
            case "snapshot" -> targets.forEach(host -> host.snapshot = host.machine.files());
            default -> {
                change(words[0], targets);
                await(() -> false, PAUSE);
            }
        }
    }

    private void change(String verb, List<Host> targets) {
        switch (verb) {
            case "stop" -> targets.forEach(this::stop);
            case "start" -> targets.forEach(this::start);
            case "earlier", "empty", "other", "original" -> restart(targets, () -> attach(verb, targets));
            case "auto-repair" -> restart(targets, () -> targets.forEach(host -> host.autoRepair ^= true));
            case "replace-if-empty" -> targets.forEach(host -> host.replaceIfEmpty ^= true);
            case "cut" -> targets.forEach(host -> host.cut ^= true);
            case "deny" -> {
                var steps = List.of(DiskStep.LIST, DiskStep.OPEN);
                targets.forEach(host -> host.machine.disk().fail(steps, FaultyDisk.Files.ALL, 1));
                await(() -> false, PAUSE);
                targets.forEach(host -> host.machine.disk().stopFailing());
            }
            default -> throw new IllegalArgumentException("unknown action: " + verb);
        }
        network.heal();
        for (var host : hosts) {
            hosts.stream()
                    .filter(other -> host.cut || other.cut)
                    .forEach(other -> network.cut(host.machine.name(), other.machine.name()));
            if (host.enabled) {
                // As a service manager does after an exit.
                start(host);
            }
        }
    }

    private void attach(String disk, List<Host> targets) {
        checkNoMerge();
        var before = disks();
        for (var host : targets) {
            int index = hosts.indexOf(host);
            if (host.onOriginal) {
                host.original = before.get(index);
            }
            host.onOriginal = disk.equals("original");
            host.machine.setFiles(
                    switch (disk) {
                        case "earlier" -> host.snapshot;
                        case "other" -> before.get((index + 1) % hosts.size());
                        case "original" -> host.original;
                        default -> Map.of();
                    });
        }
    }

    /** Undoes all mistakes: connects and starts all members, attaches the original disks in turn, and reboots. */
    void undoMistakes() {
        hosts.forEach(host -> host.cut = false);
        change("start", hosts);
        var leaderLast = hosts.stream()
                .filter(host -> !host.onOriginal)
                .map(host -> host.machine)
                .sorted(Comparator.comparing(machine ->
                        machine.member().filter(KvorumMember::isLeader).isPresent()))
                .toList();
        leaderLast.forEach(machine -> perform("original " + machine.name()));
        restart(hosts, () -> hosts.forEach(host -> host.autoRepair = true));
        await(() -> false, PAUSE);
    }

    private void restart(List<Host> targets, Runnable meanwhile) {
        targets.forEach(this::stop);
        meanwhile.run();
        targets.forEach(this::start);
    }

    private void stop(Host host) {
        host.enabled = false;
        host.machine.kill();
        network.processEnded(host.machine.name(), false);
    }

    private void start(Host host) {
        host.enabled = true;
        if (!host.machine.isRunning()) {
            boolean repairs = automation && host.autoRepair;
            host.machine.setOwnFlags(
                    "--auto-repair=" + repairs, "--replace-if-empty=" + (repairs && host.replaceIfEmpty));
            var unused = host.machine.start();
        }
    }

    private boolean await(BooleanSupplier condition, Duration limit) {
        return run.simulation.runUntil(
                () -> {
                    hosts.forEach(host -> supervise(host.machine));
                    return condition.getAsBoolean();
                },
                limit);
    }

    private void supervise(Machine machine) {
        if (machine.isRunning()) {
            var unused = machine.bury();
            machine.hasNewMember();
            if (!machine.isRunning()) {
                network.processEnded(machine.name(), false);
            }
        }
    }

    private List<KvorumMember> serving() {
        return hosts.stream()
                .flatMap(host -> host.machine.member().stream())
                .filter(member -> member.leader() != 0 && member.fault().isEmpty())
                .toList();
    }

    /** Returns whether all puts were acknowledged. The keys depend only on the earlier actions. */
    private boolean write(int count) {
        var keys =
                IntStream.range(writes, writes + count).mapToObj(i -> "k" + i).toList();
        writes += count;
        for (var leader : serving().stream().filter(KvorumMember::isLeader).toList()) {
            var all = CompletableFuture.allOf(keys.stream()
                    .map(key -> leader.propose(
                                    new PutRequest(Bytes.utf8(key), Bytes.EMPTY, 0, false, false, false),
                                    Caller.process())
                            .thenRun(() -> acknowledged.add(key)))
                    .toArray(CompletableFuture<?>[]::new));
            await(all::isDone, PAUSE);
            await(() -> false, Duration.ofMillis(300));
        }
        return acknowledged.containsAll(keys);
    }

    /** Returns whether the cluster takes a write. */
    boolean isAvailable() {
        return await(() -> 1 < serving().size(), PATIENCE) && write(1);
    }

    /** Approves every request for a repair; returns whether that leads to three healthy voters at one revision. */
    boolean recoversWithApprovals() {
        for (int second = 0; second < 120; second++) {
            if (serving().stream()
                                    .filter(member -> Reshaping.voters(member) == 3)
                                    .count()
                            == 3
                    && serving().stream()
                                    .map(member -> member.status().revision())
                                    .distinct()
                                    .count()
                            == 1) {
                return true;
            }
            hosts.forEach(host -> serving().forEach(host.machine::approveRepairAt));
            await(() -> false, Duration.ofSeconds(1));
        }
        return false;
    }

    /** Records a violation if an entry follows different entries in two WALs: Raft has then merged two histories. */
    private void checkNoMerge() {
        for (var files : disks()) {
            var before = Bytes.EMPTY;
            for (var entry : WalCopy.of(files).map(WalCopy::entries).orElse(List.of())) {
                if (1 < entry.term() && !entry.data().isEmpty()) {
                    var known = predecessors.putIfAbsent(entry, before);
                    merged |= known != null && !known.equals(before);
                    before = entry.data();
                }
            }
        }
    }

    /** Returns whether a WAL has had entries of two histories. */
    boolean hasMerged() {
        checkNoMerge();
        return merged;
    }

    /** Returns whether two attached disks have different committed entries. */
    boolean hasTwoHistories() {
        var logs = disks().stream().flatMap(files -> WalCopy.of(files).stream()).toList();
        return logs.stream().anyMatch(log -> logs.stream().anyMatch(other -> !log.covers(other) && !other.covers(log)));
    }

    /** Returns the files of the attached disks. */
    private List<Map<Path, Bytes>> disks() {
        return hosts.stream().map(host -> host.machine.files()).toList();
    }

    /** Returns the keys that were acknowledged. */
    Set<String> acknowledged() {
        return new TreeSet<>(acknowledged);
    }

    /** Returns the acknowledged keys that are in the WAL or the database of any member, outside the quarantine. */
    Set<String> kept() {
        var keys = new TreeSet<String>();
        for (var files : disks()) {
            for (var entry : WalCopy.of(files).map(WalCopy::entries).orElse(List.of())) {
                if (entry.type() == EntryType.NORMAL
                        && !entry.data().isEmpty()
                        && Envelope.decode(entry.data()).command() instanceof PutRequest put) {
                    keys.add(put.key().toStringUtf8());
                }
            }
            var database = files.get(Database.FILE);
            try {
                if (database != null) {
                    new Database(database.toByteArray())
                            .state()
                            .kvs()
                            .forEach(pair -> keys.add(pair.key().toStringUtf8()));
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        keys.retainAll(acknowledged);
        return keys;
    }

    /** Returns how often any member has called a method of its {@code RecoveringMember}. */
    long steps(String method) {
        return run.trace.counts().getOrDefault("repair: " + method, 0L);
    }
}
