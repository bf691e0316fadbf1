// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static java.util.stream.Collectors.toSet;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.command.Envelope;
import org.kvorum.command.PutRequest;
import org.kvorum.command.RangeRequest;
import org.kvorum.env.sim.DiskStep;
import org.kvorum.raft.Entry;
import org.kvorum.raft.EntryType;

/**
 * Three simulated members, on which an operator performs the actions of the {@link OperatorSearch}. There are no other
 * faults. A supervisor restarts each member that exits.
 */
final class OperatedCluster extends Operator<Map<Path, Bytes>> {
    private static final Duration TICK = Duration.ofMillis(100);
    private static final Duration RESTART_DELAY = Duration.ofSeconds(2);
    private static final Duration PAUSE = Duration.ofSeconds(8);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Path FINDING = Path.of("/data/member/kvorum/finding");

    private final Run run;
    private final SimNetwork network;
    private final boolean automation;
    private final List<Node> nodes = new ArrayList<>();
    private final Set<String> beforeWrongDisks = new TreeSet<>();
    private final Set<String> acknowledged = new TreeSet<>();

    /** The acknowledged keys, without those of a second cluster. */
    private final Set<String> replicated = new TreeSet<>();

    private final Map<Entry, Bytes> predecessors = new HashMap<>();

    /** The entries that have followed different entries in two WALs. */
    private final Set<Entry> mergePoints = new HashSet<>();

    /** The entries that have been the first ones after a Raft snapshot. */
    private final Set<Entry> afterSnapshots = new HashSet<>();

    private boolean denying;

    /** Whether a wrong disk has broken an assumption of Raft, so that etcd may also fail with an intact quorum. */
    private boolean raftIsUnsafe;

    private int writes;
    private Bytes snapshot = Bytes.EMPTY;
    private Optional<String> violation = Optional.empty();

    /** The last time at which a host was stopped or had no link. */
    private long disconnectedNanos;

    /** The simulated side of a host. */
    private static final class Node {
        final Machine machine;
        long linkNanos;
        long aliveNanos;

        /** The ID whose WAL it has lost, for as long as a reachable peer knows that ID; otherwise 0. */
        long lostId;

        /** Whether it has voted or followed a leader on a wrong disk. Its original disk is then rolled back. */
        boolean tookPart;

        /** Whether it may have lost committed entries that only one of the others has. */
        boolean lostCommitted;

        /** Whether it has not started since it got an empty or restored disk. */
        boolean newLog;

        /** Whether its member has exited by itself on the attached disk. */
        boolean exited;

        Node(Machine machine) {
            this.machine = machine;
        }
    }

    /**
     * Creates the machines.
     *
     * @param automation whether the flags are set; otherwise this cluster is the oracle
     */
    OperatedCluster(long seed, boolean automation) {
        super(Map.of());
        var scenario = Scenario.of(seed)
                .with(Scenario.FAULTS, List.of())
                .with(Scenario.MEMBERS, 3)
                .with(Scenario.DURABLE_ENGINE, true)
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
            var machine = new Machine(run, network, number, true, List::of);
            // Any member may have a reason to stop.
            machine.setCorrupt(true);
            nodes.add(new Node(machine));
        }
        network.watchElections(this::checkVoter);
    }

    private Node node(Host host) {
        return nodes.get(host.number - 1);
    }

    private Machine machine(Host host) {
        return node(host).machine;
    }

    @Override
    protected String peerUrl(Host host) {
        return World.peerUrl(host.number);
    }

    @Override
    protected void boot(Host host) {
        long now = run.simulation.nanos();
        // A member with a new log gives a running leader the time to reach it.
        if (!node(host).newLog || host.late || leaders().stream().allMatch(leader -> Reshaping.voters(leader) == 1)) {
            disconnectedNanos = now;
        }
        node(host).newLog = false;
        node(host).linkNanos = now + (host.late ? LINK_DELAY.toNanos() : 0);
        connect();
        spawn(host);
    }

    private void spawn(Host host) {
        configure(host);
        node(host).aliveNanos = run.simulation.nanos();
        var unused = machine(host).start();
        if (!machine(host).isRunning()) {
            network.processEnded(host.name, false);
        }
    }

    private boolean repairs(Host host) {
        return automation && host.autoRepair && !host.etcd;
    }

    private void configure(Host host) {
        boolean repairs = repairs(host);
        var flags = new ArrayList<>(flags(host));
        flags.add("--auto-repair=" + repairs);
        flags.add("--replace-if-empty=" + (repairs && host.replaceIfEmpty));
        machine(host).setOwnFlags(flags.toArray(String[]::new));
    }

    @Override
    protected void kill(Host host) {
        machine(host).kill();
        network.processEnded(host.name, false);
    }

    @Override
    protected Map<Path, Bytes> copyDisk(Host host) {
        return machine(host).files();
    }

    @Override
    protected void attach(Host host, Map<Path, Bytes> disk) {
        checkNoMerge();
        node(host).lostId = disk.isEmpty() && !host.onOriginal ? machine(host).lastId() : 0;
        node(host).lostCommitted = host.hadWrongDisk && !haveSameLog(except(List.of(host)));
        node(host).newLog = disk.isEmpty();
        node(host).exited = false;
        machine(host).setFiles(disk);
    }

    /** Returns whether the original disks are attached, and have the same committed entries. */
    private boolean haveSameLog(List<Host> members) {
        if (members.stream().anyMatch(host -> !host.onOriginal)) {
            return false;
        }
        var logs = members.stream()
                .flatMap(host -> WalCopy.of(copyDisk(host)).stream())
                .toList();
        return logs.stream().allMatch(log -> logs.stream().allMatch(log::covers));
    }

    private void deleteFinding(Host host) {
        var files = copyDisk(host);
        if (files.remove(FINDING) != null) {
            node(host).exited = false;
            machine(host).setFiles(files);
        }
    }

    @Override
    protected void saveSnapshot(Host host) {
        snapshot = Objects.requireNonNull(copyDisk(host).get(Database.FILE));
    }

    @Override
    protected void restoreSnapshot(Host host) {
        // A restore writes a WAL, so the member cannot know that it has lost one.
        node(host).lostId = 0;
        configure(host);
        try {
            machine(host).restore(new Database(snapshot.toByteArray()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    protected void addMember(Host endpoint, Host added) {
        retry("member add", leader -> leader.cluster().addMember(List.of(peerUrl(added)), false, Caller.process()));
    }

    @Override
    protected void removeMember(Host endpoint, Host removed) {
        long id = machine(removed).lastId();
        retry("member remove", leader -> leader.cluster().removeMember(id, Caller.process()));
    }

    @Override
    protected void moveLeader(Host target) {
        long id = machine(target).lastId();
        retry("move-leader", leader -> leader.maintenance().moveLeader(id, Caller.process()));
    }

    private void retry(String command, Function<KvorumMember, CompletableFuture<?>> request) {
        for (int second = 0; second < TIMEOUT.toSeconds(); second++) {
            for (var leader : leaders()) {
                if (succeeds(request.apply(leader))) {
                    pause(TICK);
                    return;
                }
            }
            pause(Duration.ofSeconds(1));
        }
        violated(command + " fails");
    }

    private boolean succeeds(CompletableFuture<?> request) {
        return await(request::isDone, PAUSE) && !request.isCompletedExceptionally();
    }

    @Override
    protected void awaitServing(List<Host> members) {
        if (!await(() -> members.stream().allMatch(host -> serving(host).isPresent()), TIMEOUT)) {
            violated("members do not serve after a correct procedure: " + members);
        }
    }

    @Override
    protected void deny(List<Host> targets) {
        var steps = List.of(DiskStep.LIST, DiskStep.OPEN);
        targets.forEach(host -> machine(host).disk().fail(steps, FaultyDisk.Files.ALL, 1));
        denying = true;
        settle();
        denying = false;
        targets.forEach(host -> machine(host).disk().stopFailing());
    }

    @Override
    protected void pause(Duration duration) {
        await(() -> false, duration);
    }

    @Override
    protected void settle() {
        pause(hosts.stream().anyMatch(host -> host.late) ? PAUSE.plus(LINK_DELAY) : PAUSE);
    }

    @Override
    protected void forgetWrites() {
        acknowledged.clear();
    }

    /**
     * Checks that the running, connected members with intact disks serve all keys that the cluster has acknowledged, if
     * they are a quorum. etcd does so whatever the disk of the third member holds, with two exceptions:
     *
     * <ul>
     *   <li>The third member has lost committed entries, and votes while only one of the others has them.
     *   <li>It runs with the ID of another member. {@code --auto-repair} must prevent that.
     * </ul>
     *
     * @param write whether each of them must also acknowledge a write
     */
    void checkIntactQuorum(boolean write) {
        var members = hosts.stream()
                .filter(host -> host.enabled && !host.cut && isIntact(host))
                .toList();
        for (var host : members) {
            long end = run.simulation.nanos() + TIMEOUT.toNanos();
            var keys = Optional.<Set<String>>empty();
            while (keys.isEmpty() && isDemanded(members) && run.simulation.nanos() < end) {
                pause(TICK);
                keys = serving(host)
                        .filter(member -> !write || succeeds(put(member, "check")))
                        .flatMap(this::keys);
            }
            if (isDemanded(members) && !keys.orElse(Set.of()).containsAll(replicated)) {
                violated((keys.isEmpty() ? "an intact quorum does not serve: " : "an intact quorum has lost writes: ")
                        + host);
            }
        }
    }

    private boolean isDemanded(List<Host> members) {
        return 1 < members.size() && !raftIsUnsafe && violation.isEmpty();
    }

    private boolean isIntact(Host host) {
        return !host.hadWrongDisk
                || (host.onOriginal && !node(host).tookPart && steps("proposePendingReplacement") == 0);
    }

    /** Returns the keys by a linearizable read; empty if it fails. */
    private Optional<Set<String>> keys(KvorumMember member) {
        var all = KeyRange.prefix(Bytes.utf8("k"));
        var read = member.keys().range(RangeRequest.of(all.key(), all.rangeEnd()), Caller.process());
        if (!succeeds(read)) {
            return Optional.empty();
        }
        return Optional.of(((RangeResult.Rows) read.join())
                .kvs().stream()
                        .map(pair -> Translation.kv(pair).key().toStringUtf8())
                        .collect(toSet()));
    }

    /** Records what a member does on a wrong disk. */
    private void observe(Host host) {
        machine(host).process().filter(member -> !host.onOriginal).ifPresent(member -> {
            node(host).tookPart |= member.leader() != 0 && member.leader() != member.memberId();
            raftIsUnsafe |= !repairs(host)
                    && member.cluster().members().stream()
                            .anyMatch(self -> self.id() == member.memberId()
                                    && !self.peerUrls().contains(peerUrl(host)));
        });
    }

    /**
     * Undoes all mistakes: connects and starts all members, attaches the original disks in turn, and reboots in the
     * given order.
     */
    void undoMistakes(boolean autoRepair, String order) {
        hosts.forEach(host -> host.cut = false);
        hosts.forEach(this::start);
        var leaderLast = hosts.stream()
                .filter(host -> !host.onOriginal)
                .sorted(Comparator.comparing(host ->
                        machine(host).member().filter(KvorumMember::isLeader).isPresent()))
                .toList();
        leaderLast.forEach(host -> perform("original " + host.name));
        hosts.forEach(host -> host.autoRepair = autoRepair);
        perform("restart all " + order);
    }

    /** Checks that a recovered cluster keeps serving beside the leftover member, also after its own restart. */
    void checkRecovery() {
        hosts.forEach(host -> host.cut = false);
        recovered().forEach(this::start);
        awaitServing(recovered());
        except(recovered()).stream().reduce((first, last) -> last).ifPresent(this::start);
        checkKeepsServing();
        restart(recovered(), () -> {});
        awaitServing(recovered());
        checkKeepsServing();
    }

    private void checkKeepsServing() {
        if (await(
                        () -> recovered().stream()
                                .anyMatch(host -> machine(host).member().isEmpty()),
                        PAUSE)
                || !writes(1)) {
            violated("the recovered cluster has stopped serving");
        } else if (!kept(recovered()).equals(acknowledged)) {
            violated("the recovered cluster has lost writes");
        }
    }

    /** Returns the first violation of an invariant that needs no oracle. */
    Optional<String> violation() {
        return violation;
    }

    private void violated(String text) {
        violation = violation.or(() -> Optional.of(text));
    }

    private boolean await(BooleanSupplier condition, Duration limit) {
        for (long ticks = limit.dividedBy(TICK); 0 < ticks; ticks--) {
            tick();
            BooleanSupplier step = () -> {
                hosts.forEach(this::supervise);
                return condition.getAsBoolean();
            };
            if (run.simulation.runUntil(step, TICK)) {
                return true;
            }
        }
        return false;
    }

    private void tick() {
        connect();
        long now = run.simulation.nanos();
        for (var host : hosts) {
            var node = node(host);
            if (!host.enabled || !hasLink(host)) {
                disconnectedNanos = now;
            }
            if (node.lostId != 0 && !(hasLink(host) && hosts.stream().anyMatch(peer -> knows(peer, node.lostId)))) {
                node.lostId = 0;
            }
            if (node.machine.isRunning()) {
                node.aliveNanos = now;
            } else if (host.enabled && RESTART_DELAY.toNanos() <= now - node.aliveNanos) {
                spawn(host);
            }
        }
        if (quorumHasKeptItsDisks() && violation.isEmpty()) {
            hosts.stream()
                    .filter(host -> !host.onOriginal)
                    .filter(host -> node(host).exited || GRACE.toNanos() <= now - disconnectedNanos)
                    .forEach(this::checkNoSecondCluster);
        }
    }

    private boolean hasLink(Host host) {
        return !host.cut && node(host).linkNanos <= run.simulation.nanos();
    }

    private void connect() {
        network.heal();
        for (var host : hosts) {
            for (var other : hosts) {
                if (!hasLink(host) || !hasLink(other)) {
                    network.cut(host.name, other.name);
                }
            }
        }
    }

    private boolean knows(Host peer, long id) {
        return !peer.hadWrongDisk
                && hasLink(peer)
                && machine(peer).member().isPresent()
                && machine(peer).lastMembers().stream()
                        .anyMatch(member ->
                                member.id() == id && !member.clientUrls().isEmpty());
    }

    private void checkVoter(String name) {
        var host = hosts.stream()
                .filter(each -> each.name.equals(name))
                .findFirst()
                .orElseThrow();
        var node = node(host);
        if (node.lostId != 0 && node.lostId == node.machine.lastId() && (repairs(host) || !host.listsOnlyItself())) {
            violated("an emptied member votes, although a reachable peer knows that it has started: " + name);
        }
        node.tookPart |= !host.onOriginal;
        node.lostCommitted = node.lostCommitted && !isIntact(host) && !haveSameLog(except(List.of(host)));
        raftIsUnsafe |= node.lostCommitted;
    }

    private void checkNoSecondCluster(Host host) {
        serving(host)
                .filter(member -> member.isLeader() && Reshaping.voters(member) == 1)
                .ifPresent(member -> {
                    var unused = put(member, "probe")
                            .thenRun(() -> violated("a second cluster acknowledges writes: " + host));
                });
    }

    boolean quorumHasKeptItsDisks() {
        return hosts.stream().filter(host -> host.hadWrongDisk).count() <= 1;
    }

    private void supervise(Host host) {
        var machine = machine(host);
        if (machine.isRunning()) {
            observe(host);
            var unused = machine.bury();
            machine.hasNewMember();
            if (!machine.isRunning()) {
                node(host).exited |= !denying;
                network.processEnded(machine.name(), false);
            }
        }
    }

    private Optional<KvorumMember> serving(Host host) {
        return machine(host)
                .member()
                .filter(member -> member.leader() != 0 && member.fault().isEmpty());
    }

    private List<KvorumMember> serving() {
        return hosts.stream()
                .filter(host -> !host.superseded)
                .flatMap(host -> serving(host).stream())
                .toList();
    }

    private List<KvorumMember> leaders() {
        return serving().stream().filter(KvorumMember::isLeader).toList();
    }

    private static CompletableFuture<?> put(KvorumMember member, String key) {
        return member.propose(new PutRequest(Bytes.utf8(key), Bytes.EMPTY, 0, false, false, false), Caller.process());
    }

    @Override
    protected void write(int count) {
        var earlier = acknowledged();
        writes(count);
        var originals = hosts.stream().filter(host -> host.onOriginal).toList();
        if (originals.size() < 2) {
            // The operator will detach all copies of the others. Only the loss of an original disk could keep them.
            earlier.addAll(kept(originals));
            acknowledged.retainAll(earlier);
        }
        if (hosts.stream().noneMatch(host -> host.hadWrongDisk)) {
            beforeWrongDisks.addAll(acknowledged);
        }
        if (beforeWrongDisks.isEmpty()) {
            violated("the new cluster takes no writes");
        }
    }

    /** Returns whether all puts were acknowledged. The keys depend only on the earlier actions. */
    private boolean writes(int count) {
        var keys =
                IntStream.range(writes, writes + count).mapToObj(i -> "k" + i).toList();
        writes += count;
        for (var leader : leaders()) {
            var all = CompletableFuture.allOf(keys.stream()
                    .map(key -> put(leader, key).thenRun(() -> {
                        acknowledged.add(key);
                        if (1 < Reshaping.voters(leader)) {
                            replicated.add(key);
                        }
                    }))
                    .toArray(CompletableFuture<?>[]::new));
            await(all::isDone, PAUSE);
            pause(Duration.ofMillis(300));
        }
        return acknowledged.containsAll(keys);
    }

    /** Returns whether the cluster takes a write. */
    boolean isAvailable() {
        return await(() -> 1 < serving().size(), TIMEOUT) && writes(1);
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
            hosts.forEach(host -> serving().forEach(machine(host)::approveRepairAt));
            pause(Duration.ofSeconds(1));
        }
        return false;
    }

    /** Records a violation if an entry follows different entries in two WALs: Raft has then merged two histories. */
    private void checkNoMerge() {
        for (var files : disks()) {
            var wal = WalCopy.of(files);
            // The entry before a snapshot is unknown.
            var before = wal.filter(log -> log.start().index() == 0).isPresent() ? Bytes.EMPTY : null;
            for (var entry : wal.map(WalCopy::entries).orElse(List.of())) {
                if (1 < entry.term() && !entry.data().isEmpty()) {
                    var known = before == null ? null : predecessors.putIfAbsent(entry, before);
                    if (known != null && !known.equals(before)) {
                        mergePoints.add(entry);
                    } else if (before == null && 1 < wal.orElseThrow().start().term()) {
                        afterSnapshots.add(entry);
                    }
                    before = entry.data();
                }
            }
        }
    }

    /** Returns whether a WAL has had entries of two histories. */
    boolean hasMerged() {
        checkNoMerge();
        return !mergePoints.isEmpty();
    }

    /**
     * Returns whether two histories were merged although the members could compare them. They cannot if a snapshot has
     * replaced all entries that differ, and the other log ends with its index and term. etcd merges those logs too.
     */
    boolean hasMergedComparableLogs() {
        return hasMerged() && !afterSnapshots.containsAll(mergePoints);
    }

    /**
     * Returns whether two attached disks have different committed entries. If a snapshot has replaced those, the keys
     * may still show it: none is ever deleted, and each disk has an acknowledged key that the other lacks.
     */
    boolean hasTwoHistories() {
        var keys = hosts.stream().map(host -> kept(List.of(host))).toList();
        return !isChain(logs(), WalCopy::covers) || !isChain(keys, Set::containsAll);
    }

    /**
     * Returns whether the logs show that a majority has voted twice in one term, because of wrong disks. Raft would not
     * truncate the entries of the second leader, but commit them on that member. etcd does so, and its stores diverge
     * if one of the differing entries is a write.
     */
    boolean hadTwoLeadersInOneTerm() {
        var logs = logs();
        return !quorumHasKeptItsDisks()
                && logs.stream().anyMatch(log -> logs.stream().anyMatch(log::breaksLogMatching));
    }

    private static <T> boolean isChain(List<T> all, BiPredicate<T, T> covers) {
        return all.stream()
                .allMatch(one -> all.stream().allMatch(other -> covers.test(one, other) || covers.test(other, one)));
    }

    /**
     * Returns whether a WAL begins after the commit index of the leader. If that leader has just committed a write, the
     * WAL belongs to another history, although it no longer has the entries that differ.
     */
    boolean hasLogBeyondTheLeader() {
        return leaders().stream()
                .anyMatch(leader -> logs().stream()
                        .anyMatch(log ->
                                leader.status().committedIndex() < log.start().index()));
    }

    /**
     * Does what self-repair.md asks for if two logs do not overlap, so that the members cannot compare them: deletes
     * the findings. Returns whether a member had one, and the cluster is then available with one history and all keys.
     */
    boolean resumesWithoutAnOverlap() {
        var logs = logs();
        boolean blocked = disks().stream()
                .filter(files -> files.containsKey(FINDING))
                .flatMap(files -> WalCopy.of(files).stream())
                .anyMatch(log -> logs.stream()
                        .anyMatch(other -> log.commit() < other.start().index()
                                || other.commit() < log.start().index()));
        var before = kept();
        return blocked && resumesWithoutFindings() && violation.isEmpty() && kept().containsAll(before) && !hasMerged();
    }

    /** Deletes the findings. Returns whether a member had one, and the cluster is then available. */
    boolean resumesWithoutFindings() {
        if (disks().stream().noneMatch(files -> files.containsKey(FINDING))) {
            return false;
        }
        restart(hosts, () -> hosts.forEach(this::deleteFinding));
        settle();
        return isAvailable();
    }

    private List<WalCopy> logs() {
        return disks().stream().flatMap(files -> WalCopy.of(files).stream()).toList();
    }

    /** Returns the files of the attached disks. */
    private List<Map<Path, Bytes>> disks() {
        return hosts.stream().map(this::copyDisk).toList();
    }

    /** Returns the keys that were acknowledged. */
    Set<String> acknowledged() {
        return new TreeSet<>(acknowledged);
    }

    /** Returns the keys that were acknowledged before any member had a wrong disk. */
    Set<String> beforeWrongDisks() {
        return beforeWrongDisks;
    }

    /** Returns the acknowledged keys that are in the WAL or the database of any member, outside the quarantine. */
    Set<String> kept() {
        return kept(hosts);
    }

    private Set<String> kept(List<Host> members) {
        var keys = new TreeSet<String>();
        for (var host : members) {
            var files = copyDisk(host);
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
