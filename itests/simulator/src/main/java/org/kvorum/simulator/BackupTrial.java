// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.backup.BackupException;
import org.kvorum.api.backup.RecoveryTarget;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.member.BackupStatus;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.checker.history.KeyValue;
import org.kvorum.command.CompactionRequest;
import org.kvorum.command.PutRequest;
import org.kvorum.command.RangeRequest;
import org.kvorum.simulator.SimMount.State;

/**
 * Runs one sequence of {@link BackupSearch}. After each action, it records the keys that clients see. It checks that:
 *
 * <ul>
 *   <li>a restore or an undo to such a time gives exactly these keys, or refuses for a reason;
 *   <li>a backup that is reported as current has the last write;
 *   <li>no object of the target is lost or changed, and an unrelated cluster adds none;
 *   <li>{@code --restore-if-empty} starts no empty cluster, unless it has seen an empty directory.
 * </ul>
 */
final class BackupTrial {
    private static final Duration SETTLING = Duration.ofSeconds(7);
    private static final int SNAPSHOT_COUNT = 30;
    private static final String FIRST_KEY = "k1";

    private record Observed(String after, Instant time, Map<String, String> keys) {}

    private final String cluster;
    private final SimMount mount = new SimMount();
    private final Run run;
    private final SimNetwork network;
    private final List<Machine> machines = new ArrayList<>();
    private final List<Observed> observed = new ArrayList<>();

    /** The states that the backup does not have yet. */
    private final List<Observed> unsaved = new ArrayList<>();

    /** Those whose disks were then detached. A restore has no evidence of them. */
    private final List<Observed> untraceable = new ArrayList<>();

    private List<Map<Path, Bytes>> earlier = List.of();
    private List<Map<Path, Bytes>> original = List.of();
    private Map<Path, Bytes> objects = Map.of();
    private boolean sawBareMountPoint;
    private int writes;

    BackupTrial(String cluster) {
        this.cluster = cluster;
        var scenario = Scenario.of(1)
                .with(Scenario.FAULTS, List.of())
                .with(Scenario.AUTO_REPAIR, cluster.equals("restore-if-empty"))
                .with(Scenario.DURABLE_ENGINE, true)
                .with(Scenario.SNAPSHOT_COUNT, SNAPSHOT_COUNT)
                .with(Scenario.CATCH_UP_ENTRIES, 5)
                .with(Scenario.SCRUB_INTERVAL, Duration.ZERO)
                .with(Scenario.BATCH_INTERVAL, Duration.ofMillis(100))
                .with(Scenario.PRE_VOTE, true)
                .with(Scenario.STRICT_RECONFIG, false)
                .with(Scenario.QUOTA_BYTES, 0)
                .with(Scenario.LITTLE_MEMORY, false)
                .with(Scenario.SMALL_HEAP, false)
                .with(Scenario.CLOCK_DRIFT, 0.0)
                .with(Scenario.LATENCY, Duration.ofMillis(2))
                .with(Scenario.SYNC_TIME, Duration.ofMillis(2));
        run = new Run(scenario, mount, false);
        var loop = run.simulation.newEnvironment("network").newEventLoop("network", cause -> {
            throw new AssertionError(cause);
        });
        network = new SimNetwork(loop, run.simulation::nanos, scenario, run.trace);
    }

    /** Runs the actions, and then ends all faults. A violation is an {@link AssertionError}. */
    void run(List<String> actions) throws IOException {
        bootstrap();
        write(1);
        pass(Duration.ofSeconds(1));
        machines.forEach(Machine::stop);
        earlier = disks();
        step("restart");
        for (var action : actions) {
            step(action);
        }
        network.heal();
        mount.set(State.MOUNTED);
        if (leader().isEmpty()) {
            // The longest backoff of --restore-if-empty.
            pass(Duration.ofMinutes(1));
        }
        step("write");
        // A restart loses the entries that the log no longer has, and the times that a learner has given to others.
        boolean lossy = actions.contains("restart") && (actions.contains("write many") || cluster.equals("learner"));
        checkRecovery(!lossy
                && actions.stream()
                        .allMatch(action -> action.matches("write.*|compact|restart|disk snapshot|target .*")));
    }

    private void bootstrap() throws IOException {
        mount.create(run.simulation);
        int voters = cluster.equals("three members") ? 3 : 1;
        var backup = "--backup-to=" + SimMount.URL;
        for (int i = 0; i < voters; i++) {
            // Like those of etcd, the entries of a member without a backup have no timestamps.
            add(
                    voters,
                    cluster.equals("learner") ? "--backup-to=" : backup,
                    "--restore-if-empty=" + cluster.equals("restore-if-empty"));
        }
        pass(SETTLING);
        if (cluster.equals("learner")) {
            await(leader().orElseThrow().cluster().addMember(List.of(World.peerUrl(2)), true, Caller.process()));
            add(2, backup, "--initial-cluster-state=existing");
            pass(SETTLING);
        }
    }

    private void add(int members, String... flags) {
        var all = new ArrayList<>(List.of(flags));
        all.addAll(List.of("--initial-cluster=" + World.initialMembers(members), "--backup-log-interval=200ms"));
        var machine = new Machine(run, network, machines.size() + 1, true, () -> all);
        machines.add(machine);
        requireNone(machine.start());
    }

    // ------------------------------------------------------------ actions

    private void step(String action) throws IOException {
        switch (action) {
            case "write" -> write(1);
            case "write many" -> write(2 * SNAPSHOT_COUNT);
            case "compact" ->
                leader().ifPresent(member ->
                        await(member.propose(new CompactionRequest(member.keys().revision(), true), Caller.process())));
            case "restart" -> {
                machines.forEach(Machine::stop);
                kill();
            }
            case "crash" -> kill();
            case "force-new-cluster" -> {
                kill();
                machines.get(0).setOwnFlags("--force-new-cluster=true");
            }
            case "disk snapshot" -> earlier = disks();
            case "earlier disks" -> attach(earlier::get);
            case "original disks" -> attach(original::get);
            case "empty disks" -> attach(any -> Map.of());
            case "restore", "restore without bump" -> restore(action.equals("restore"));
            case "cut off" -> {
                var last = machines.get(machines.size() - 1).name();
                for (var other : machines.subList(0, machines.size() - 1)) {
                    network.cut(last, other.name());
                    network.cut(other.name(), last);
                }
            }
            case "reconnect" -> network.heal();
            default -> mount.set(State.valueOf(action.replace("target ", "").toUpperCase(Locale.ROOT)));
        }
        for (var machine : machines) {
            if (!machine.isRunning()) {
                requireNone(machine.start());
                machine.setOwnFlags();
            }
        }
        // An idle member that stands by polls the target only every 12 seconds.
        pass(SETTLING.multipliedBy(action.equals("target mounted") ? 2 : 1));
        observe(action);
        pass(Duration.ofMillis(10));
    }

    private void write(int overwrites) {
        leader().ifPresent(member -> {
            var name = Bytes.utf8("k" + ++writes);
            for (int i = 0; i <= overwrites; i++) {
                var put = new PutRequest(i == 0 ? name : Bytes.utf8("last"), name, 0, false, false, false);
                await(member.propose(put, Caller.process()));
            }
        });
    }

    private List<Map<Path, Bytes>> disks() {
        return machines.stream().map(Machine::files).toList();
    }

    private void kill() {
        machines.forEach(Machine::kill);
        machines.forEach(machine -> network.processEnded(machine.name(), false));
        // No message of these processes must reach the next ones.
        run.simulation.runFor(Duration.ofMillis(100));
    }

    private void attach(IntFunction<Map<Path, Bytes>> disks) {
        kill();
        original = disks();
        for (int i = 0; i < machines.size(); i++) {
            machines.get(i).setFiles(disks.apply(i));
        }
        untraceable.addAll(unsaved);
        unsaved.clear();
    }

    /** Restores all members to the first write, so that the later ones are discarded. */
    private void restore(boolean bump) throws IOException {
        attach(any -> Map.of());
        var now = machines.getFirst().environment().clock().instant();
        for (var machine : machines) {
            try (var backup = mount.read(machine)) {
                var plan = backup.plan(
                        new RecoveryTarget.Revision(3),
                        backup.timelines().get(0).id());
                machine.restore(backup, plan, bump ? plan.defaultBump(now) : 0);
            }
        }
    }

    private void await(CompletableFuture<?> request) {
        require(run.simulation.runUntil(request::isDone, Duration.ofMinutes(1)), "a request does not end");
    }

    private void pass(Duration time) {
        run.simulation.runFor(time);
        for (var machine : machines) {
            requireNone(machine.bury());
            machine.hasNewMember();
        }
    }

    private Optional<KvorumMember> leader() {
        return machines.stream()
                .flatMap(machine -> machine.member().stream())
                .filter(KvorumMember::isLeader)
                .findFirst();
    }

    // ------------------------------------------------------------ the oracle

    private void observe(String action) throws IOException {
        var before = objects;
        objects = mount.objects();
        require(objects.entrySet().containsAll(before.entrySet()), "an object of the target is lost or changed");
        sawBareMountPoint |= mount.state() == State.BARE;
        var leader = leader().orElse(null);
        if (leader == null) {
            return;
        }
        var all = KeyRange.prefix(Bytes.EMPTY);
        var rows = (RangeResult.Rows) Machine.storeOf(leader).range(RangeRequest.of(all.key(), all.rangeEnd()));
        var now = new Observed(
                observed.size() + " (" + action + ")",
                machines.get(0).environment().clock().instant(),
                keys(Translation.kvs(rows.kvs())));
        observed.add(now);
        unsaved.add(now);
        if (!now.keys.containsKey(FIRST_KEY)) {
            require(!cluster.equals("restore-if-empty") || sawBareMountPoint, "an empty cluster serves clients");
            require(objects.equals(before), "an unrelated cluster has written to the target");
        }
        for (var machine : machines) {
            var status = machine.process()
                    .map(member -> member.diagnostics().backup())
                    .orElse(BackupStatus.OFF);
            if (mount.state() == State.MOUNTED && !status.target().isEmpty() && Restores.isCurrent(status)) {
                try (var backup = mount.read(machine)) {
                    long saved = backup.plan(new RecoveryTarget.Latest(), status.timeline())
                            .end()
                            .revision();
                    require(
                            saved == rows.revision(),
                            machine.name() + " reports no lag, but the backup ends at revision " + saved + " of "
                                    + rows.revision());
                }
                unsaved.clear();
            }
        }
    }

    /** Restores and undoes to each recorded time; {@code harmless} if no action was a reason to refuse. */
    private void checkRecovery(boolean harmless) throws IOException {
        var current = observed.get(observed.size() - 1).keys;
        var undos = machines.stream()
                .filter(machine ->
                        !cluster.equals("learner") && machine.member().isPresent())
                .map(machine -> new SimUndo(run.simulation, machine))
                .toList();
        for (var then : observed.subList(0, observed.size() - 1)) {
            if (!untraceable.contains(then)) {
                compare("a restore", then, restored(then.time), harmless);
            }
            undos.forEach(undo -> compare("an undo", then, undo.to(then.time, current), harmless));
        }
    }

    private static void compare(String what, Observed then, Optional<Map<String, String>> result, boolean harmless) {
        require(
                result.map(then.keys::equals).orElse(!harmless),
                what + " to the time after action " + then.after
                        + result.map(keys -> " gives " + keys + " instead of " + then.keys)
                                .orElse(" is refused"));
    }

    private Optional<Map<String, String>> restored(Instant time) throws IOException {
        var spare = Machine.spare(run, network);
        try (var backup = mount.read(spare)) {
            spare.restore(backup, backup.plan(new RecoveryTarget.Time(time), ""));
        } catch (BackupException refusal) {
            return Optional.empty();
        }
        var file = Objects.requireNonNull(spare.environment().disk().contentOf(Database.FILE));
        return Optional.of(keys(new Database(file).state().kvs()));
    }

    private static Map<String, String> keys(List<KeyValue> pairs) {
        var keys = new TreeMap<String, String>();
        pairs.forEach(pair -> keys.put(pair.key().toStringUtf8(), pair.value().toStringUtf8()));
        // A revision bump leaves a record without a key.
        keys.remove("");
        return keys;
    }

    private static void requireNone(Optional<String> violation) {
        require(violation.isEmpty(), violation.orElse(""));
    }

    private static void require(boolean holds, String violation) {
        if (!holds) {
            throw new AssertionError(violation);
        }
    }
}
