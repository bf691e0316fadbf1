// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static org.kvorum.simulator.Interception.wrap;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.AuthStore;
import org.kvorum.api.auth.AuthStoreFactory;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.backup.BackupRepository;
import org.kvorum.api.backup.Position;
import org.kvorum.api.env.MemoryBudget.Share;
import org.kvorum.api.env.UnsupportedFormatException;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.kv.KvStoreFactory;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.MemberFault;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RepairApproval;
import org.kvorum.api.member.RestartException;
import org.kvorum.api.member.StartException;
import org.kvorum.api.storage.Backend;
import org.kvorum.api.storage.BackendFactory;
import org.kvorum.api.storage.Hints;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.auth.BackendAuthStoreFactory;
import org.kvorum.auth.SimpleTokenProvider;
import org.kvorum.backup.Backups;
import org.kvorum.bytes.Bytes;
import org.kvorum.cluster.BackendMembershipFactory;
import org.kvorum.command.PutRequest;
import org.kvorum.concurrent.Futures;
import org.kvorum.config.CommandLineAction;
import org.kvorum.config.HostSystem;
import org.kvorum.config.SettingsReader;
import org.kvorum.env.sim.PowerFailure;
import org.kvorum.env.sim.SimEnvironment;
import org.kvorum.lease.HeapLessorFactory;
import org.kvorum.mvcc.MvccStoreFactory;
import org.kvorum.policy.FilePolicyFactory;
import org.kvorum.repair.AutoRepairFactory;
import org.kvorum.server.MemberStart;
import org.kvorum.server.RunningMember;
import org.kvorum.server.offline.Offline;
import org.kvorum.server.request.KeyRequests;
import org.kvorum.server.start.MemberParts;
import org.kvorum.server.start.PartList;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.kvorum.spi.backup.BackupTarget;
import org.kvorum.spi.discovery.DiscoveredCluster;
import org.kvorum.spi.storage.StorageEngine;
import org.kvorum.spi.storage.StorageException;
import org.kvorum.spi.storage.StoreOptions;
import org.kvorum.storage.BufferedBackendFactory;
import org.kvorum.storage.bbolt.BboltEngine;
import org.kvorum.storage.bbolt.BboltFormat;
import org.kvorum.storage.memory.MemoryEngine;
import org.kvorum.support.HintFiles;
import org.kvorum.wal.FileWalFactory;
import org.kvorum.watch.LoopWatchHubFactory;

/** A machine with a disk and, while it is running, a member. */
final class Machine {
    static final String RAFT_LOOP = "kvorum-raft";
    static final Path FORCED_FILE = Path.of("/data/member/kvorum/forced");

    /** The methods of the store that never read the disk. */
    private static final Set<String> IN_MEMORY = Set.of(
            "revision",
            "compactRevision",
            "estimateKeys",
            "keys",
            "indexBytes",
            "batchBytes",
            "usage",
            "publish",
            "holdHistory",
            "unpublishedBytes",
            "isCompactingIndex",
            "writtenRevision");

    private static final int SPARE = 250;
    private static final long SMALL_CACHE_BYTES = 64 << 10;

    /** With little memory, the applier sees this many times the bytes that wait for the engine. */
    private static final long PENDING_FACTOR = 1 << 14;

    private static final long PENDING_BYTES_MAX = 64L << 20;

    private final Run run;
    private final List<Authorization.Mode> authModes = new ArrayList<>();
    private final Scenario scenario;
    private final Trace trace;
    private final SimNetwork network;
    private final Dice dice;
    private final SimEnvironment environment;
    private final FaultyDisk disk;
    private final int number;
    private final String name;
    private final Supplier<List<String>> arguments;
    private final boolean initialMember;

    /** The longest time that a task takes, by the name of its loop. */
    private final Map<String, Long> slowLoops = new HashMap<>();

    private final List<CompletableFuture<Void>> defragmentations = new ArrayList<>();

    /** The process, from its start to its end. With {@code --auto-repair}, it may have no running member. */
    private @Nullable MemberStart started;

    private @Nullable RunningMember running;
    private Optional<KvorumMember> process = Optional.empty();
    private @Nullable Throwable broken;
    private @Nullable Throwable refusal;
    private List<String> ownFlags = List.of();
    /** The files at the last start, if one of them was corrupt. */
    private Map<Path, Bytes> filesAtStart = Map.of();

    private boolean foreign;
    private int incarnation;
    private int attended;
    private double hiccups;
    private boolean hasServed;
    private boolean removed;
    private boolean forcing;
    private OptionalLong bumpedFrom = OptionalLong.empty();
    private boolean healed;
    private boolean clockStepped;
    private boolean corrupt;
    private boolean complained;

    /**
     * Creates a machine with an empty disk.
     *
     * @param arguments returns the flags that describe the cluster
     */
    Machine(Run run, SimNetwork network, int number, boolean initialMember, Supplier<List<String>> arguments) {
        this.run = run;
        this.scenario = run.scenario;
        this.trace = run.trace;
        this.network = network;
        this.number = number;
        this.name = "m" + number;
        this.dice = new Dice(scenario.seed(), "machine " + name);
        this.environment = run.simulation.newEnvironment(name);
        this.disk = new FaultyDisk(run, name, environment);
        this.initialMember = initialMember;
        this.arguments = arguments;
        run.machines.add(this);
        environment.setClocks(
                dice.between(-1L << 60, 1L << 60), 1 + scenario.get(Scenario.CLOCK_DRIFT) * dice.between(-2, 2) / 2);
        environment.setTaskTime(this::taskNanos);
        if (scenario.get(Scenario.SMALL_HEAP)) {
            // The data must fit, because nothing would end its alarm.
            boolean little =
                    scenario.get(Scenario.DATA) == Scenario.Data.SMALL && scenario.get(Scenario.DURABLE_ENGINE);
            environment.setHeap(little ? 2L << 20 : 64L << 20);
        }
    }

    /**
     * Returns a machine in another network with the files of this one. Its member starts with
     * {@code --force-new-cluster} until that has succeeded.
     */
    Machine forced(SimNetwork other) {
        var forced = new Machine(
                run, other, number, true, () -> List.of("--initial-cluster=" + name + "=" + World.peerUrl(number)));
        files().forEach((path, content) -> forced.environment.disk().setContent(path, content.toByteArray()));
        // This machine may have forced a cluster at its last start.
        forced.environment.disk().setContent(FORCED_FILE, null);
        forced.forcing = true;
        return forced;
    }

    /** Makes the data directory from a backup. Its log begins at index 1, but does not hold the history of the data. */
    void restore(Database backup) throws IOException {
        var file = Path.of("/data/backup.db");
        environment.disk().setContent(file, backup.content());
        new Offline(parts()).restore(file, settings(), _ -> 0, false);
    }

    /** Returns the revision that the first bump on this machine has raised. */
    OptionalLong bumpedFrom() {
        return bumpedFrom;
    }

    /** Returns a machine that only restores. */
    static Machine spare(Run run, SimNetwork network) {
        return alone(run, network, SPARE);
    }

    /** Returns the only machine of another cluster. */
    static Machine alone(Run run, SimNetwork network, int number, String... flags) {
        var all = new ArrayList<>(List.of(flags));
        all.add("--initial-cluster=m" + number + "=" + World.peerUrl(number));
        return new Machine(run, network, number, true, () -> all);
    }

    /** Opens the continuous backup, at a target without faults. */
    BackupRepository readBackup() throws IOException {
        return readBackup(SimTarget.URL, run.target.seenBy(null));
    }

    BackupRepository readBackup(String url, BackupTarget target) throws IOException {
        return new Backups().read(url, "", new PartList(List.of(environment, target)), new Offline(parts()));
    }

    /** Makes the data directory from a point in time of the continuous backup, with its revision. */
    Position restore(BackupRepository backup, BackupRepository.Plan plan) throws IOException {
        return restore(backup, plan, 0);
    }

    Position restore(BackupRepository backup, BackupRepository.Plan plan, long bumpRevision) throws IOException {
        try (var database = backup.prepare(plan, settings().dataDirectory(), BackupRepository.Progress.NONE)) {
            database.install(settings(), bumpRevision);
            return database.position();
        }
    }

    /** Sets flags for later starts of this machine, which override all others. */
    void setOwnFlags(String... flags) {
        ownFlags = List.of(flags);
        foreign = false;
    }

    /** Like {@link #setOwnFlags}, for flags of another cluster. */
    void setForeignFlags(String... flags) {
        setOwnFlags(flags);
        foreign = true;
    }

    boolean isForeign() {
        return foreign;
    }

    String name() {
        return name;
    }

    SimEnvironment environment() {
        return environment;
    }

    FaultyDisk disk() {
        return disk;
    }

    int incarnation() {
        return incarnation;
    }

    boolean isRunning() {
        return started != null;
    }

    /** Returns whether the process of this incarnation still runs. */
    boolean runs(int which) {
        return started != null && incarnation == which;
    }

    /** Returns the store of a member, for checks that bypass the admission. */
    static KvStore storeOf(KvorumMember member) {
        return ((KeyRequests) Interception.unwrap(member.keys())).store();
    }

    /** Returns the member if it serves clients. */
    Optional<KvorumMember> member() {
        var now = running;
        if (now == null || !now.ready().isDone()) {
            return Optional.empty();
        }
        hasServed = true;
        return process;
    }

    /** Returns the id of the member that has run last; 0 if there was none. */
    long lastId() {
        return process.map(KvorumMember::memberId).orElse(0L);
    }

    /** Returns the term of the member that has run last; 0 if there was none. */
    long lastTerm() {
        return process.map(KvorumMember::term).orElse(0L);
    }

    /** Returns the member list of the member that has run last. */
    List<MemberInfo> lastMembers() {
        return process.map(member -> member.cluster().members()).orElse(List.of());
    }

    /** Returns the member, whether it serves clients or not. */
    Optional<KvorumMember> process() {
        return running == null ? Optional.empty() : process;
    }

    /**
     * Returns whether the member has a reason to stop, or to answer with any error. It never has a reason to answer
     * with wrong data.
     */
    boolean mayFail() {
        return corrupt || disk.hasFailed() || environment.disk().isHalted();
    }

    // ------------------------------------------------------------ life

    /** Starts the member; returns the reason if it fails without an injected fault. */
    Optional<String> start() {
        correctClock();
        incarnation++;
        broken = null;
        defragmentations.clear();
        disk.forgetFailures();
        trace.add(() -> name + " starts");
        filesAtStart = corrupt ? files() : Map.of();
        var settings = settings();
        var initialMembers = new DiscoveredCluster(
                settings.get(Setting.INITIAL_CLUSTER), settings.get(Setting.INITIAL_CLUSTER_TOKEN));
        try {
            started = MemberStart.begin(
                    parts(), settings, request -> CompletableFuture.completedFuture(initialMembers), this::failed);

        } catch (PowerFailure e) {
            return refused(e);
        }
        refusal = null;
        follow(started);
        findMember();
        var reason = refusal;
        return reason == null ? Optional.empty() : refused(reason);
    }

    private void follow(MemberStart start) {
        var unused = start.ready().exceptionally(failure -> {
            if (start.equals(started)) {
                refusal = Futures.unwrap(failure);
            }
            return null;
        });
    }

    /** Returns whether the process has begun to run a member since the last call. */
    boolean hasNewMember() {
        findMember();
        boolean isNew = running != null && attended != incarnation;
        attended = isNew ? incarnation : attended;
        return isNew;
    }

    private void findMember() {
        var now = started == null || running != null ? null : started.running().orElse(null);
        if (now != null) {
            running = now;
            process = Optional.of(run.sabotage.on(now));
            forcing = false;
            if (healed) {
                now.reconfigure(settings());
            }
        }
    }

    /** Ends a process whose start has failed; returns the reason if there is no injected fault. */
    private Optional<String> refused(Throwable reason) {
        boolean halted = environment.disk().isHalted();
        end();
        trace.add(() -> name + " does not start: " + reason.getMessage());
        if (halted || disk.hasFailed()) {
            return Optional.empty();
        }
        boolean repairs = scenario.get(Scenario.AUTO_REPAIR);
        // Corruption that no checksum covers looks like a newer format. An operator must put the file back.
        boolean unknown = corrupt && reason.getCause() instanceof UnsupportedFormatException;
        if (!(reason instanceof StartException || reason instanceof StorageException) || (repairs && !unknown)) {
            return Optional.of(name + " does not start: " + World.stack(reason));
        }
        if (corrupt) {
            complained = !repairs;
            trace.count("starts refused for corruption");
            return changeOf(filesAtStart)
                    .map(path -> name + " has changed " + path + " in a start that it refused: " + reason.getMessage());
        }
        // A joining member may start too early, or find a different member list.
        return !hasServed && !initialMember
                ? Optional.empty()
                : Optional.of(name + " does not start: " + reason.getMessage());
    }

    private Optional<Path> changeOf(Map<Path, Bytes> before) {
        var after = files();
        return java.util.stream.Stream.concat(before.keySet().stream(), after.keySet().stream())
                .filter(path -> !java.util.Objects.equals(before.get(path), after.get(path)))
                .findFirst();
    }

    private void failed(Throwable cause) {
        trace.add(() -> name + " fails: " + cause);
        if (broken == null) {
            broken = cause;
        }
    }

    /**
     * Cleans up after a member that has ended, or restarts it for its repair; returns the cause if it was unexpected.
     */
    Optional<String> bury() {
        if (environment.disk().isHalted()) {
            end();
            return Optional.empty();
        }
        var reason = refusal;
        if (reason != null) {
            return refused(reason);
        }
        var cause = broken;
        var old = started;
        if (cause == null || old == null) {
            return Optional.empty();
        }
        complained |= corrupt;
        if (cause instanceof RestartException && corrupt) {
            restart(old);
            return Optional.empty();
        }
        kill();
        removed |= isRemoval(cause);
        return mayFail() || removed ? Optional.empty() : Optional.of(name + " broke: " + World.stack(cause));
    }

    private void restart(MemberStart old) {
        trace.count("restarts for a repair");
        correctClock();
        network.processEnded(name, false);
        incarnation++;
        started = null;
        running = null;
        defragmentations.clear();
        old.abort();
        filesAtStart = files();
        started = old.restart();
        broken = null;
        follow(started);
    }

    /** Returns whether the member has ended because it was removed. */
    boolean isRemoved() {
        return removed;
    }

    private static boolean isRemoval(Throwable cause) {
        return String.valueOf(cause.getMessage()).contains("removed from the cluster");
    }

    /** Ends the process; unsynced data is lost only if the power has failed. */
    private void end() {
        if (environment.disk().isPowerOff()) {
            crash();
        } else {
            kill();
        }
    }

    /** Kills the process. What it has not synced stays readable, and a later power failure can still lose it. */
    void kill() {
        trace.add(() -> name + " is dead");
        started = null;
        running = null;
        environment.kill();
    }

    /** Simulates a power failure. */
    void crash() {
        trace.add(() -> name + " has no power");
        started = null;
        running = null;
        disk.keepPower();
        environment.crash();
    }

    /** Simulates a power failure after this number of further changes on the disk. */
    void crashSoon(int changes) {
        trace.add(() -> name + " loses power after " + changes + " more changes of its disk");
        environment.disk().cutPowerAfter(changes);
    }

    /**
     * Begins an orderly stop; completes when the member has handed over its leadership, if it can. It never completes
     * if the process ends first.
     */
    CompletableFuture<Void> resign() {
        var now = running;
        trace.add(() -> name + " resigns");
        return now == null ? new CompletableFuture<>() : now.resign();
    }

    /** Stops the member in an orderly way after {@link #resign}, and returns when that is done. */
    void stop() {
        var now = running;
        if (now != null) {
            trace.add(() -> name + " stops");
            trace.count("orderly stops");
            // The member is no longer running for others while it writes its last data.
            started = null;
            running = null;
            try {
                // A stop is the handover, which is done, and this.
                now.abort();
            } catch (StorageException | PowerFailure e) {
                // The member could not write its last data, which is the same as a killed process.
                trace.add(() -> name + " stops badly: " + e);
            }
            if (environment.disk().isPowerOff()) {
                crash();
            } else {
                environment.kill();
            }
        }
    }

    /** Starts a defragmentation, if the member serves clients. */
    void defragment() {
        member().ifPresent(member -> defragmentations.add(member.maintenance().defragment(Caller.process())));
    }

    boolean isDefragmenting() {
        defragmentations.removeIf(CompletableFuture::isDone);
        return !defragmentations.isEmpty();
    }

    /** Starts to move the member's data to the other storage engine. */
    void switchEngine() {
        member().ifPresent(member -> {
            var target = member.maintenance().storage().engine().equals("memory") ? "bbolt" : "memory";
            trace.add(() -> name + " switches to the engine " + target);
            var unused = member.maintenance()
                    .switchEngine(target, Caller.process())
                    .whenComplete((done, error) -> trace.add(() -> name
                            + (error == null
                                    ? " has switched to the engine " + target
                                    : " does not switch: " + error)));
        });
    }

    /** Ends the faults of the loops, the clock and the disk, and raises the quota. */
    void heal() {
        if (healed) {
            return;
        }
        healed = true;
        hiccups = 0;
        slowLoops.clear();
        disk.heal();
        environment.setWallClockOffset(Duration.ZERO);
        var now = running;
        if (now != null && scenario.get(Scenario.QUOTA_BYTES) != 0) {
            now.reconfigure(settings());
        }
    }

    /** Steps the wall clock of a running member, at most until its next start. */
    void stepClock(Duration step) {
        if (running != null) {
            trace.add(() -> name + " has a clock that steps by " + step);
            clockStepped = true;
            environment.setWallClockOffset(step);
        }
    }

    void correctClock() {
        if (clockStepped) {
            clockStepped = false;
            environment.setWallClockOffset(Duration.ZERO);
        }
    }

    // ------------------------------------------------------------ its loops

    void pause(Duration duration) {
        trace.add(() -> name + " stands still for " + duration);
        environment.pause(duration);
    }

    void stallLoop(String loop, Duration duration) {
        trace.add(() -> name + " has a loop " + loop + " that stands still for " + duration);
        environment.stall(loop, duration);
    }

    void slowLoop(String loop, Duration taskMax) {
        trace.add(() -> name + " has a loop " + loop + " whose tasks take up to " + taskMax);
        slowLoops.put(loop, taskMax.toNanos());
    }

    /** Makes any task of any loop take up to 0.3 s with this probability. */
    void hiccup(double probability) {
        trace.add(() -> name + " has long tasks: " + probability);
        hiccups = probability;
    }

    private long taskNanos(String loop) {
        if (hiccups != 0 && dice.chance(hiccups)) {
            return dice.millis(0, 300).toNanos();
        }
        return slowLoops.isEmpty() ? 0 : dice.between(0, slowLoops.getOrDefault(loop, 0L));
    }

    // ------------------------------------------------------------ its files

    /** Returns a copy of all files that are not empty. */
    Map<Path, Bytes> files() {
        var files = new TreeMap<Path, Bytes>();
        for (var path : environment.disk().files()) {
            var content = environment.disk().contentOf(path);
            if (content != null && content.length != 0) {
                files.put(path, Bytes.wrap(content));
            }
        }
        return files;
    }

    /**
     * Returns the size of the database file, without the remains of an interrupted write at its end; 0 if the data is
     * in another engine.
     */
    long databaseBytes() {
        var content = environment.disk().contentOf(Database.FILE);
        boolean used = process()
                .filter(member -> member.maintenance().storage().engine().equals("bbolt"))
                .isPresent();
        return content != null && used ? new Database(content).bytes() : 0;
    }

    /** Replaces all files. */
    void setFiles(Map<Path, Bytes> files) {
        environment.disk().files().forEach(path -> environment.disk().setContent(path, null));
        files.forEach((path, content) -> environment.disk().setContent(path, content.toByteArray()));
    }

    /** Does what {@code kvorumctl repair approve} does at another member, if that one knows of a request. */
    void approveRepairAt(KvorumMember other) {
        for (var report : other.diagnostics().repairs().reports().values()) {
            report.request().filter(request -> request.name().equals(name)).ifPresent(request -> {
                trace.count("approvals");
                var unused = other.cluster()
                        .approveRepair(
                                new RepairApproval(
                                        request.token(),
                                        other.term(),
                                        other.status().revision()),
                                Caller.process());
            });
        }
    }

    /** Records that the member waits for a repair. */
    void complain() {
        complained = true;
    }

    boolean isCorrupt() {
        return corrupt;
    }

    /** Declares whether one of its files is corrupt. */
    void setCorrupt(boolean now) {
        corrupt = now;
        complained = false;
    }

    /**
     * Returns whether the member has refused to start, has stopped, or has reported corruption since a file was
     * corrupt.
     */
    boolean hasComplained() {
        return complained || knowsCorruption();
    }

    /** Returns whether the running member says that its data is corrupt. */
    boolean knowsCorruption() {
        return process()
                .flatMap(KvorumMember::fault)
                .filter(MemberFault::corrupt)
                .isPresent();
    }

    /** Counts the shapes of the database that only much data causes. */
    void countPages() {
        var content = environment.disk().contentOf(Database.FILE);
        if (content != null) {
            var pages = new Database(content).pages();
            if (pages.stream().anyMatch(page -> 3 <= page.depth())) {
                trace.count("trees of three levels");
            }
            if (pages.stream().anyMatch(page -> 0 < page.overflow())) {
                trace.count("trees with overflow pages");
            }
        }
    }

    // ------------------------------------------------------------ what the member is made of

    private MemberParts parts() {
        var metrics = Metrics.none();
        boolean little = scenario.get(Scenario.LITTLE_MEMORY);
        var bbolt = little ? withSmallCache(new BboltEngine()) : new BboltEngine();
        StorageEngine memory = new MemoryEngine();
        var backends = new BufferedBackendFactory(metrics, environment);
        int hintBytes = scenario.get(Scenario.HINT_INTERVAL_BYTES);
        // A script that sets the interval expects no other snapshots.
        boolean byInterval = ownFlags.stream().anyMatch(flag -> flag.startsWith("--backup-snapshot-interval="));
        var parts = new MemberParts(
                environment,
                scenario.get(Scenario.DURABLE_ENGINE) ? bbolt : memory,
                little ? withSmallBuffers(backends) : backends,
                SmallSegments.of(new FileWalFactory(metrics, environment), scenario.get(Scenario.SEGMENT_BYTES)),
                offTheRaftLoop(new MvccStoreFactory(metrics, environment)),
                new HeapLessorFactory(metrics),
                new LoopWatchHubFactory(metrics),
                new BackendMembershipFactory(),
                recordingModes(new BackendAuthStoreFactory().with(() -> List.of(new SimpleTokenProvider()))),
                new FilePolicyFactory(),
                new SimTransportFactory(network, name),
                new BboltFormat(),
                (disk, directory) -> hintBytes == 0 ? Hints.NONE : HintFiles.in(disk, directory, hintBytes),
                metrics,
                () -> List.of(bbolt, memory),
                () -> null,
                new PartList(List.of(
                        environment,
                        new BackendMembershipFactory(),
                        RepairRules.checked(run, network, this, run.sabotage.onRepair(new AutoRepairFactory())),
                        Restores.checked(run, run.sabotage.on(byInterval ? new Backups() : new Backups(30_000))),
                        run.target.seenBy(this))));
        return run.sabotage.on(parts, name);
    }

    /** One step can apply several entries, and so disable authentication and enable it again. */
    private AuthStoreFactory recordingModes(AuthStoreFactory stores) {
        return wrap(AuthStoreFactory.class, stores, (opening, options, open) -> {
            var opened = open.with(options);
            return opened instanceof AuthStore store
                    ? wrap(AuthStore.class, store, (method, arguments, call) -> {
                        var result = call.with(arguments);
                        if (method.equals("apply")) {
                            authModes.add(new Authorization.Mode(store.revision(), store.isEnabled()));
                        }
                        return result;
                    })
                    : opened;
        });
    }

    /** Returns the modes after the auth commands that were applied since the last call. */
    List<Authorization.Mode> takeAuthModes() {
        var modes = List.copyOf(authModes);
        authModes.clear();
        return modes;
    }

    /** A read may wait for the disk, even if a cache has its result in this run. */
    private KvStoreFactory offTheRaftLoop(KvStoreFactory stores) {
        Interception.Instead checked = (method, arguments, call) -> {
            boolean blind = method.equals("put")
                    && arguments[0] instanceof PutRequest put
                    && !(put.prevKv() || put.ignoreValue() || put.ignoreLease());
            if (run.simulation.inLoop(RAFT_LOOP) && blind) {
                run.trace.count(
                        "puts applied by the " + (run.simulation.inLoop("kvorum-wal") ? "WAL" : "Raft") + " loop");
            } else if (run.simulation.inLoop(RAFT_LOOP) && !IN_MEMORY.contains(method)) {
                run.violation("Raft loop", World.stack(new AssertionError(name + " reads the store: " + method)));
            }
            return call.with(arguments);
        };
        return wrap(KvStoreFactory.class, stores, (method, arguments, call) -> {
            if (method.equals("bumpRevision") && arguments[0] instanceof Backend backend && bumpedFrom.isEmpty()) {
                bumpedFrom = OptionalLong.of(stores.revision(backend));
            }
            var result = call.with(arguments);
            return result instanceof KvStore store ? wrap(KvStore.class, store, checked) : result;
        });
    }

    private static StorageEngine withSmallCache(StorageEngine engine) {
        return wrap(StorageEngine.class, engine, (method, arguments, call) -> {
            var result = method.equals("open") && arguments[0] instanceof StoreOptions options
                    ? call.with(new StoreOptions(options.directory(), SMALL_CACHE_BYTES, options.fsync()), Hints.NONE)
                    : call.with(arguments);
            return result instanceof StorageEngine other ? withSmallCache(other) : result;
        });
    }

    private BackendFactory withSmallBuffers(BackendFactory backends) {
        return wrap(BackendFactory.class, backends, (method, arguments, call) -> {
            var result = call.with(arguments);
            return result instanceof Backend backend
                    ? wrap(
                            Backend.class,
                            backend,
                            (inner, given, ask) ->
                                    inner.equals("pendingBytes") ? pendingBytes(backend) : ask.with(given))
                    : result;
        });
    }

    private long pendingBytes(Backend backend) {
        long bytesMax = environment.memory().part(Share.LOG);
        long bytes = backend.pendingBytes() * PENDING_FACTOR * bytesMax / PENDING_BYTES_MAX;
        if (bytesMax < bytes) {
            trace.count("pauses of an applier");
        }
        return bytes;
    }

    private MemberSettings settings() {
        var all = new ArrayList<>(arguments.get());
        all.addAll(List.of(
                "--name=" + name,
                "--listen-peer-urls=" + World.peerUrl(number),
                "--initial-advertise-peer-urls=" + World.peerUrl(number),
                "--data-dir=/data",
                "--force-new-cluster=" + forcing,
                "--snapshot-count=" + scenario.get(Scenario.SNAPSHOT_COUNT),
                "--snapshot-catchup-entries=" + scenario.get(Scenario.CATCH_UP_ENTRIES),
                "--scrub-interval=" + scenario.get(Scenario.SCRUB_INTERVAL).toMillis() + "ms",
                "--max-wals=2",
                "--max-snapshots=2",
                "--storage-engine=" + (scenario.get(Scenario.DURABLE_ENGINE) ? "bbolt" : "memory"),
                // An engine switch copies the data in pieces of this size; there should be several.
                "--backend-batch-limit=" + (scenario.has(Fault.ENGINE_SWITCH) ? 4 : 0),
                "--backend-batch-interval="
                        + scenario.get(Scenario.BATCH_INTERVAL).toMillis() + "ms",
                "--quota-backend-bytes=" + (healed ? 0 : scenario.get(Scenario.QUOTA_BYTES)),
                "--auto-repair=" + scenario.get(Scenario.AUTO_REPAIR),
                "--pre-vote=" + scenario.get(Scenario.PRE_VOTE),
                "--strict-reconfig-check=" + scenario.get(Scenario.STRICT_RECONFIG),
                "--watch-progress-notify-interval=2s"));
        if (scenario.hasBackup()) {
            all.addAll(
                    0,
                    List.of(
                            "--backup-to=" + SimTarget.URL,
                            "--backup-log-interval=200ms",
                            "--backup-snapshot-interval=3s",
                            "--backup-retention-log=" + Restores.RETENTION.toSeconds() + "s",
                            "--backup-retention-age=12s",
                            "--backup-retention-count=1",
                            "--backup-verify-interval=" + (scenario.seed() % 2 == 0 ? "4s" : "0s")));
        }
        if (scenario.get(Scenario.AUTO_REPAIR) && !ownFlags.contains("--auto-repair=false")) {
            all.add(0, "--replace-if-empty");
        }
        all.addAll(ownFlags);
        var outcome = new SettingsReader(new NoHost()).read(all, Map.of());
        if (outcome instanceof CommandLineAction.Run accepted) {
            return accepted.settings();
        }
        throw new IllegalArgumentException(outcome.toString());
    }

    private static final class NoHost implements HostSystem {
        @Override
        public byte[] read(Path file) throws IOException {
            throw new IOException("no such file: " + file);
        }

        @Override
        public Optional<String> defaultRouteAddress() {
            return Optional.empty();
        }
    }
}
