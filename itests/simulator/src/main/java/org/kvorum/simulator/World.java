// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.checker.FinalState;
import org.kvorum.checker.HistoryChecker;
import org.kvorum.checker.LeaseChecker;
import org.kvorum.checker.LinearizabilityChecker;
import org.kvorum.checker.history.HistoryRecorder;
import org.kvorum.checker.history.Outcome;
import org.kvorum.checker.history.Request;
import org.kvorum.checker.history.Response;
import org.kvorum.command.RangeRequest;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.env.sim.SimEnvironment;

/** One cluster with its clients and its faults, from its start to the check of its history. */
final class World {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    private static final Duration HEALING_MAX = Duration.ofSeconds(30);
    private static final int FAREWELLS_MAX = 3;
    private static final Duration CALM_AFTER = Duration.ofMillis(1500);

    /** Clients and members share the virtual clock, but each call of the clients' clock advances it by a small step. */
    private static final long LEASE_SLACK_NANOS = 1_000_000;

    private static final long FREE_BYTES_MAX = 12L * Database.PAGE_BYTES;
    private static final long CANDIDATES_MAX = 300_000;

    private final Run run;
    private final Scenario scenario;
    private final Trace trace;
    private final int generation;
    private final Dice dice;
    private final SimEnvironment outside;
    private final EventLoop loop;
    private final SimNetwork network;
    private final Set<String> retired = new HashSet<>();
    private final List<Machine> machines = new ArrayList<>();
    private final List<Client> clients = new ArrayList<>();
    private final List<Watching> watchers = new ArrayList<>();
    private final Invariants invariants;
    private final Authorization authorization = new Authorization(this);
    private final EventRecorder statusSource = new EventRecorder(this);
    private final Freshness freshness;
    private final Reshaping reshaping;
    private final Faults faults;
    private final Restores restores;
    private final BackupMistakes backupMistakes;

    private HistoryRecorder recorder = new HistoryRecorder();
    private long startRevision = 1;

    /** The IDs of the members that were restored or forced after a disaster. */
    private List<Long> inheritedIds = List.of();

    private int readers;
    private LongReader.@Nullable Backup backup;

    private World(Run run, int generation) {
        this.run = run;
        this.scenario = run.scenario;
        this.trace = run.trace;
        this.generation = generation;
        this.dice = dice("world");
        this.invariants = new Invariants(trace, message -> violation("invariant", message));
        this.outside = run.simulation.newEnvironment("world");
        this.loop = outside.newEventLoop("clients", this::broken);
        this.network =
                new SimNetwork(outside.newEventLoop("network", this::broken), run.simulation::nanos, scenario, trace);
        this.freshness = new Freshness(this);
        this.reshaping = new Reshaping(this);
        this.faults = new Faults(this, network, reshaping);
        this.restores = new Restores(this, run, () -> Machine.spare(run, network));
        this.backupMistakes = new BackupMistakes(this, run, restores);
    }

    /** Runs the clusters of a run until the end, or until the first violation. */
    static void live(Run run) throws IOException {
        var world = new World(run, 0);
        world.addInitialMembers("etcd-cluster");
        world.startClients();
        world.startMembers();
        var disaster = run.scenario.get(Scenario.DISASTER);
        var faulty = run.scenario.get(Scenario.FAULTY);
        if (disaster != Scenario.Disaster.NONE) {
            faulty = Duration.ofNanos(faulty.toNanos() / 2);
            world.suffer(faulty);
            world = disaster == Scenario.Disaster.RESTORE ? world.restore() : world.forceNewCluster();
        }
        world.suffer(faulty);
        world.heal();
        if (run.isClean() && world.reshaping.isStranded()) {
            run.trace.count("clusters that lost the quorum by a removal");
            world.restartAfterDiskFaults();
            world = world.forceNewCluster();
            world.heal();
        }
        world.end();
    }

    static String peerUrl(int number) {
        return "http://10.0.0." + number + ":2380";
    }

    static String initialMembers(int size) {
        return IntStream.rangeClosed(1, size)
                .mapToObj(i -> "m" + i + "=" + peerUrl(i))
                .collect(Collectors.joining(","));
    }

    private void addInitialMembers(String token) {
        for (int i = 1; i <= scenario.get(Scenario.MEMBERS); i++) {
            var arguments = List.of(
                    "--initial-cluster=" + initialMembers(scenario.get(Scenario.MEMBERS)),
                    "--initial-cluster-token=" + token);
            machines.add(new Machine(run, network, i, true, () -> arguments));
        }
    }

    // ------------------------------------------------------------ the phases

    private void startMembers() {
        machines.forEach(machine -> loop.schedule(dice.millis(0, 300), () -> found(machine)));
        loop.schedule(POLL_INTERVAL, this::poll);
        if (!goUntil(this::isBootstrapped, HEALING_MAX) && run.isClean()) {
            violation("convergence", "the members do not get together at first: " + statuses());
        }
    }

    private boolean isBootstrapped() {
        return machines.stream().allMatch(machine -> machine.member().isPresent());
    }

    private void startClients() {
        var leases = new ArrayList<Long>();
        for (int i = 0; i < scenario.get(Scenario.CLIENTS); i++) {
            clients.add(new Client(this, i, machines.get(i % machines.size()), leases));
        }
        for (int i = 0; i < scenario.get(Scenario.WATCHERS); i++) {
            watchers.add(new Watching(this, 500 + i));
        }
        clients.forEach(Client::start);
        watchers.forEach(Watching::start);
        run.applications.start(this);
        freshness.start();
        if (scenario.hasBackup()) {
            restores.start();
        }
        if (scenario.get(Scenario.USERS)) {
            loop.execute(new Administrator(this)::start);
        }
    }

    private void suffer(Duration duration) {
        run.target.setFaulty(scenario.get(Scenario.BACKUP) != Scenario.Backup.RELIABLE);
        loop.execute(faults::start);
        backupMistakes.start();
        go(duration);
        backupMistakes.end();
    }

    /** Ends all faults, and waits until the members agree. */
    private void heal() {
        loop.execute(() -> {
            trace.add(() -> "healing");
            faults.heal();
            run.target.setFaulty(false);
        });
        go(CALM_AFTER);
        goUntil(this::isConverged, healingMax());
    }

    /** A member that was repaired often is in backoff for minutes. */
    private Duration healingMax() {
        return scenario.get(Scenario.AUTO_REPAIR) ? Duration.ofMinutes(10) : HEALING_MAX;
    }

    /** Waits until all members and watchers have caught up, and checks the history. */
    private void end() {
        if (!run.isClean()) {
            return;
        }
        if (scenario.hasApplications()) {
            run.applications.finish();
            return;
        }
        clients.forEach(Client::stop);
        watchers.forEach(Watching::finish);
        go(CALM_AFTER);
        for (int i = 0; i < FAREWELLS_MAX && run.isClean() && (i == 0 || !isOver()); i++) {
            // A watch that starts after the last revision receives nothing until there is another one.
            clients.get(0).sayGoodbye();
            goUntil(this::isOver, healingMax());
        }
        if (run.isClean() && !isConverged()) {
            violation("convergence", "the members do not come together when all is well again: " + statuses());
        } else if (run.isClean() && !clients.get(0).isIdle()) {
            violation("convergence", "the members take no write when all is well again: " + statuses());
        } else if (run.isClean() && !isOver()) {
            violation(
                    "watch", "not all watches get to revision " + revision() + " when all is well again: " + watchers);
        }
        if (run.isClean() && scenario.hasBackup()) {
            checkBackup();
        }
        if (run.isClean()) {
            hashAll();
            machines.forEach(machine -> machine.member().ifPresent(member -> checkVoters(machine, member)));
            machines.forEach(Machine::countPages);
            judge(List.of(commonState()));
        }
        if (run.isClean()) {
            checkSize(dice.oneOf(machines));
        }
    }

    /** Checks that the backup catches up, once the objects that were on their way have arrived. */
    private void checkBackup() {
        long revision = revision();
        go(Restores.RETENTION);
        if (goUntil(() -> restores.isComplete() && isOver(), healingMax())) {
            restores.checkLatest(revision);
        } else if (run.isClean()) {
            var statuses = machines.stream()
                    .flatMap(machine -> machine.member().stream())
                    .map(member -> member.diagnostics().backup())
                    .toList();
            if (hasLostAncestry()
                    && statuses.stream()
                            .allMatch(status -> status.problems().toString().contains("belongs to another cluster"))) {
                trace.count("targets refused without ancestry");
            } else {
                violation("backup", "the backup does not catch up when all is well again: " + statuses);
            }
        }
    }

    /** Returns whether all members that knew the origin of this cluster have left before one wrote to the target. */
    private boolean hasLostAncestry() {
        return !inheritedIds.isEmpty()
                && !run.target.isWrittenNow()
                && machines.stream().map(Machine::lastId).noneMatch(inheritedIds::contains);
    }

    /** Checks that the consensus counts the same voters as the state machine. */
    private void checkVoters(Machine machine, KvorumMember member) {
        var raft = member.diagnostics().raft();
        goUntil(raft::isDone, HEALING_MAX);
        var listed = member.cluster().members().stream()
                .filter(each -> !each.learner())
                .map(MemberInfo::id)
                .sorted()
                .toList();
        if (raft.isDone() && !raft.isCompletedExceptionally()) {
            var counted = raft.join().confState().voters().stream().sorted().toList();
            if (!counted.equals(listed)) {
                violation(
                        "membership",
                        machine.name() + " counts the votes of " + counted + ", but its voters are " + listed);
            }
        }
    }

    /**
     * Checks that the member reports the size of its file, and that a defragmentation makes it small, even if a backup
     * is being read at first.
     */
    private void checkSize(Machine machine) {
        // The size does not include the temporary pages of a running defragmentation.
        if (!goUntil(() -> !machine.isDefragmenting(), HEALING_MAX)) {
            violation("size", machine.name() + " does not finish an earlier defragmentation");
            return;
        }
        var member = machine.member().orElseThrow();
        if (member.status().dbSizeBytes() < machine.databaseBytes()) {
            violation(
                    "size",
                    machine.name() + " reports and limits " + member.status().dbSizeBytes()
                            + " bytes, but its database has " + machine.databaseBytes());
        }
        new LongReader(this, machine, dice.millis(0, 300)).readBackup(member);
        go(POLL_INTERVAL);
        long inUse = member.status().dbSizeInUseBytes();
        var done = member.maintenance().defragment(Caller.process());
        if (!goUntil(done::isDone, HEALING_MAX) || done.isCompletedExceptionally()) {
            violation("size", machine.name() + " does not defragment when all is well: " + done);
        } else if (inUse + inUse / 2 + FREE_BYTES_MAX < machine.databaseBytes()) {
            violation(
                    "size",
                    machine.name() + " has " + machine.databaseBytes() + " bytes for " + inUse + " in use afterwards");
        }
    }

    private boolean isOver() {
        return clients.stream().allMatch(Client::isIdle)
                && isConverged()
                && watchers.stream().allMatch(watching -> watching.isCompleteUpTo(revision()));
    }

    // ------------------------------------------------------------ disasters

    /**
     * Loses all members, and returns a cluster that is restored from the last backup. Returns this one if there is no
     * backup.
     */
    private World restore() throws IOException {
        if (scenario.hasBackup()) {
            return restoreLatest();
        }
        leader().ifPresent(machine ->
                machine.member().ifPresent(new LongReader(this, machine, Duration.ZERO)::readBackup));
        goUntil(() -> backup != null, CALM_AFTER);
        var source = backup;
        if (source == null || !run.isClean()) {
            return this;
        }
        perish(false);
        trace.count("restores");
        var heir = new World(run, generation + 1);
        heir.addInitialMembers("restored");
        for (var machine : heir.machines) {
            machine.restore(source.database());
        }
        heir.inherit(this, source.revision(), true);
        return heir;
    }

    /** Like {@link #restore}, from the continuous backup. The new cluster has the flags of the lost one. */
    private World restoreLatest() throws IOException {
        var plan = restores.last();
        if (plan.isEmpty() || !run.isClean()) {
            return this;
        }
        perish(true);
        trace.count("restores from the continuous backup");
        var heir = new World(run, generation + 1);
        heir.addInitialMembers("etcd-cluster");
        long revision = 0;
        for (var machine : heir.machines) {
            try (var repository = machine.readBackup()) {
                revision = machine.restore(repository, plan.get()).revision();
            }
        }
        heir.inherit(this, revision, true);
        return heir;
    }

    /**
     * Loses all members but one, and returns the cluster that it makes with {@code --force-new-cluster}. Returns this
     * one if no member is fit for that.
     */
    private World forceNewCluster() {
        var fit = machines.stream()
                .filter(machine ->
                        machine.member().isPresent() && !machine.mayFail() && !reshaping.mayBeRemoved(machine))
                .filter(machine -> machine.member().stream().anyMatch(Reshaping::knowsItself))
                .toList();
        if (fit.isEmpty() || !run.isClean()) {
            return this;
        }
        var survivor = dice.oneOf(fit);
        survivor.heal();
        machines.forEach(invariants::check);
        long least = 1;
        if (dice.chance(0.5) && survivor.resign().isDone()) {
            least = survivor.member().orElseThrow().keys().revision();
            survivor.stop();
        }
        perish(true);
        trace.count("forced clusters");
        // All that any member has applied must stay if it is in this WAL, also after the commit index.
        var wal = WalCopy.of(survivor.files());
        for (var entry : wal.map(WalCopy::entries).orElse(List.of())) {
            least = Math.max(least, invariants.revisionAfter(entry).orElse(0));
        }
        var heir = new World(run, generation + 1);
        heir.reshaping.continueAfter(reshaping);
        heir.machines.add(survivor.forced(heir.network));
        heir.inherit(this, least, wal.filter(this::mayEndWithReplacedEntries).isEmpty());
        if (run.isClean() && heir.startRevision <= invariants.highestRevision()) {
            violation("durability", "the forced cluster uses the revisions after " + heir.startRevision + " again");
        }
        return heir;
    }

    /** Returns whether a later leader may have committed other entries than the last ones of this WAL. */
    private boolean mayEndWithReplacedEntries(WalCopy wal) {
        if (wal.entries().isEmpty()) {
            return false;
        }
        var last = wal.entries().getLast();
        return wal.commit() < last.index()
                && invariants.revisionAfter(last).isEmpty()
                && machines.stream().anyMatch(machine -> last.term() < machine.lastTerm());
    }

    /** A process that has seen a disk fault is not fit for {@link #forceNewCluster}, but the next one is. */
    private void restartAfterDiskFaults() {
        for (var machine : List.copyOf(machines)) {
            if (machine.mayFail()) {
                kill(machine);
                start(machine);
            }
        }
        goUntil(this::isBootstrapped, HEALING_MAX);
    }

    private void perish(boolean keepsClusterId) {
        trace.add(() -> "the cluster is lost");
        machines.forEach(dice.chance(0.5) ? this::kill : this::crash);
        outside.kill();
        run.applications.clusterLost(keepsClusterId);
        run.target.nextGeneration();
    }

    /**
     * Starts the members. Their first state must be at this revision or later.
     *
     * @param sameHistory whether that state must also fit into the history of the lost cluster
     */
    private void inherit(World lost, long least, boolean sameHistory) {
        long begun = run.clock.now();
        run.applications.moveTo(this);
        startMembers();
        if (!goUntil(this::isConverged, HEALING_MAX)) {
            violation("convergence", "the members do not come together after the disaster: " + statuses());
            return;
        }
        var first = commonState();
        var bumpedFrom = machines.getFirst().bumpedFrom();
        long inherited = bumpedFrom.orElse(first.revision());
        if (inherited < least) {
            violation("durability", "the new cluster has the data of revision " + inherited + ", not of " + least);
        }
        if (sameHistory) {
            lost.recordState(
                    begun,
                    new Response.Ranged(inherited, first.kvs(), first.kvs().size()));
        } else {
            trace.count("forced clusters from a log of an earlier term");
        }
        lost.judge(List.of());
        startRevision = first.revision();
        inheritedIds = machines.stream().map(Machine::lastId).toList();
        run.applications.restored();
        recorder = new HistoryRecorder(startRevision, first.kvs());
        startClients();
    }

    // ------------------------------------------------------------ the steps

    private void go(Duration duration) {
        goUntil(() -> false, duration);
    }

    boolean goUntil(BooleanSupplier condition, Duration timeout) {
        return run.isClean()
                && run.simulation.runUntil(() -> afterStep() || condition.getAsBoolean(), timeout)
                && run.isClean();
    }

    /** Cleans up after members that ended in the last step; returns whether to stop. */
    private boolean afterStep() {
        boolean users = scenario.get(Scenario.USERS);
        for (int i = 0; i < machines.size(); i++) {
            var machine = machines.get(i);
            if (users) {
                machine.process().ifPresent(member -> authorization.observe(machine, member));
            }
            if (machine.isRunning()) {
                machine.bury().ifPresent(reason -> violation("member", reason));
                attend(machine);
                if (machine.isRemoved()) {
                    retire(machine);
                    i--;
                } else if (!machine.isRunning()) {
                    network.processEnded(machine.name(), false);
                    loop.schedule(dice.millis(5, 3000), () -> start(machine));
                }
            }
        }
        return !run.isClean();
    }

    static String stack(Throwable cause) {
        var text = new StringWriter();
        cause.printStackTrace(new PrintWriter(text));
        return text.toString();
    }

    private void poll() {
        loop.schedule(POLL_INTERVAL, this::poll);
        machines.forEach(invariants::check);
        if (dice.chance(scenario.get(Scenario.DATA) == Scenario.Data.SMALL ? 0.03 : 0.005)) {
            hashAll();
        }
    }

    private void hashAll() {
        long revision = machines.stream()
                .flatMap(machine -> machine.process().stream())
                .mapToLong(member -> member.keys().revision())
                .min()
                .orElse(0);
        machines.forEach(machine -> invariants.hash(machine, revision));
    }

    boolean isConverged() {
        long applied = -1;
        for (var machine : machines) {
            var member = machine.member();
            if (member.isEmpty()) {
                return false;
            }
            var status = member.get().status();
            if (status.leader() == 0
                    || member.get().fault().isPresent()
                    || (scenario.get(Scenario.AUTO_REPAIR) && Reshaping.voters(member.get()) != machines.size())
                    || status.appliedIndex() != status.committedIndex()
                    || (applied >= 0 && applied != status.appliedIndex())) {
                return false;
            }
            applied = status.appliedIndex();
        }
        return true;
    }

    private List<String> statuses() {
        return machines.stream()
                .map(machine -> machine.name() + ": "
                        + machine.process()
                                .map(member -> member.status() + ", " + member.fault() + ", with "
                                        + Reshaping.describe(member))
                                .orElse("down"))
                .toList();
    }

    private long revision() {
        return machines.stream()
                .flatMap(machine -> machine.member().stream())
                .mapToLong(member -> member.keys().revision())
                .max()
                .orElse(0);
    }

    // ------------------------------------------------------------ the verdict

    /** Returns the keys of the members, and checks that all have the same. */
    private FinalState commonState() {
        var states = machines.stream()
                .flatMap(machine -> machine.member().stream().map(member -> stateOf(machine, member)))
                .toList();
        var first = states.get(0);
        for (var state : states) {
            if (state.revision() != first.revision() || !state.kvs().equals(first.kvs())) {
                violation("convergence", "members differ: " + state + " and " + first);
            }
        }
        return first;
    }

    private static FinalState stateOf(Machine machine, KvorumMember member) {
        var all = KeyRange.prefix(Bytes.EMPTY);
        var rows = (RangeResult.Rows) Machine.storeOf(member).range(RangeRequest.of(all.key(), all.rangeEnd()));
        return new FinalState(machine.name(), rows.revision(), Translation.kvs(rows.kvs()));
    }

    private void judge(List<FinalState> ends) {
        if (scenario.hasApplications()) {
            // The history lacks their requests.
            return;
        }
        statusSource.testify(recorder, startRevision);
        // A leader with a fast clock ends a lease early.
        double drift = scenario.get(Scenario.CLOCK_DRIFT);
        long slack = LEASE_SLACK_NANOS + (long) (Client.TTL_SECONDS_MAX * 1e9 * drift / (1 + drift));
        var checker = new HistoryChecker(new LinearizabilityChecker(CANDIDATES_MAX), new LeaseChecker(slack));
        var history = recorder.history();
        restores.judge(history);
        run.judged(history, checker.check(history, ends));
    }

    void violation(String checker, String message) {
        run.violation(checker, message);
    }

    private void broken(Throwable cause) {
        violation("simulator", stack(cause));
    }

    // ------------------------------------------------------------ for clients and faults

    Scenario scenario() {
        return scenario;
    }

    /** Returns the random numbers for a purpose in this cluster. */
    Dice dice(String purpose) {
        return new Dice(scenario.seed(), purpose + " " + generation);
    }

    Trace trace() {
        return trace;
    }

    HistoryRecorder recorder() {
        return recorder;
    }

    /** Returns the revision at which the history begins. The checker knows nothing about earlier ones. */
    long startRevision() {
        return startRevision;
    }

    /** Adds all keys at a revision to the history, as a serializable read that ends now. */
    void recordState(long begun, Response.Ranged state) {
        var all = Request.Range.serializable(org.kvorum.checker.history.KeyRange.all());
        int id = recorder.invoke(-2 - readers++, begun, all);
        recorder.complete(id, run.clock.now(), new Outcome.Done(state));
    }

    void keep(LongReader.Backup newest) {
        backup = newest;
    }

    Authorization authorization() {
        return authorization;
    }

    Freshness freshness() {
        return freshness;
    }

    Clock clock() {
        return run.clock;
    }

    EventLoop loop() {
        return loop;
    }

    List<Machine> machines() {
        return machines;
    }

    /**
     * Returns the machine whose member considers itself the leader; if there are several, that with the highest term.
     */
    Optional<Machine> leader() {
        return machines.stream()
                .filter(machine ->
                        machine.member().filter(KvorumMember::isLeader).isPresent())
                .max(Comparator.comparingLong(
                        machine -> machine.member().map(KvorumMember::term).orElse(0L)));
    }

    /** Adds a machine for a joining member. */
    void add(int number, Supplier<List<String>> arguments) {
        var machine = new Machine(run, network, number, false, arguments);
        machines.add(machine);
        start(machine);
    }

    /** Removes the machine of a removed member. */
    void retire(Machine machine) {
        trace.add(() -> machine.name() + " is no member any more");
        machines.remove(machine);
        retired.add(machine.name());
        if (scenario.get(Scenario.AUTO_REPAIR)) {
            violation("repair", machine.name() + " was removed for good");
        }
        if (machine.isRunning()) {
            machine.kill();
        }
        network.processEnded(machine.name(), false);
    }

    boolean isRetired(String name) {
        return retired.contains(name);
    }

    /** Starts an initial member for the first time, perhaps with a power failure during the start. */
    private void found(Machine machine) {
        var luck = dice("first start of " + machine.name());
        if (scenario.has(Fault.POWER) && luck.chance(0.5)) {
            machine.crashSoon(luck.below(generation == 0 ? 60 : 12));
        }
        start(machine);
    }

    void start(Machine machine) {
        if (!machine.isRunning()
                && machines.contains(machine)
                && faults.corruptions().allowsStart(machine)) {
            machine.start().ifPresent(reason -> violation("member", reason));
            if (machine.isRunning()) {
                attend(machine);
            } else {
                network.processEnded(machine.name(), true);
                loop.schedule(dice.millis(100, 1000), () -> start(machine));
            }
        }
    }

    private void attend(Machine machine) {
        if (machine.hasNewMember()) {
            statusSource.attend(machine);
            network.checkVote(machine, message -> violation("invariant", message));
            faults.corruptions().started(machine);
        }
    }

    void kill(Machine machine) {
        if (machine.isRunning()) {
            machine.kill();
            network.processEnded(machine.name(), false);
        }
    }

    void crash(Machine machine) {
        if (machine.isRunning()) {
            machine.crash();
            network.processEnded(machine.name(), true);
        }
    }

    /** Stops a member in an orderly way, after it has handed over its leadership, and starts it again later. */
    void stop(Machine machine) {
        int incarnation = machine.incarnation();
        var unused = machine.resign()
                .thenRun(() -> loop.execute(() -> {
                    if (machine.runs(incarnation)) {
                        machine.stop();
                        network.processEnded(machine.name(), false);
                        loop.schedule(dice.millis(5, 3000), () -> start(machine));
                    }
                }));
    }
}
