// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.HeldLock;
import org.kvorum.api.client.KvEntry;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.client.rpc.Messages;
import org.kvorum.command.RangeRequest;
import org.kvorum.concurrent.EventLoop;

/**
 * The applications of a run, which outlive its clusters, and the two rules of the client. After the faults, everything
 * works again or has told its owner, within {@link #RECOVERY_MAX}. Nothing that is abandoned stays held.
 */
final class ClientApps {
    /** The time that the documentation of the client states. */
    static final Duration RECOVERY_MAX = Duration.ofSeconds(30);

    /**
     * With these faults, members are replaced: their addresses change, and one may end a watch with a permanent error.
     */
    static final Set<Fault> MEMBER_FAULTS = EnumSet.of(
            Fault.MEMBERSHIP,
            Fault.RESIZE,
            Fault.CUT_CATCH_UP,
            Fault.EMPTY_DISK,
            Fault.WRONG_BYTES,
            Fault.WRONG_FILE,
            Fault.WRONG_PAGE);

    /** The holder of a lock in a lost cluster learns that within this time. */
    private static final Duration TTL_MAX = Duration.ofSeconds(10);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final ThreadLocal<ClientApps> CURRENT = new ThreadLocal<>();

    @SuppressWarnings("UnusedVariable") // keeps the logger, and so its filter, from being collected
    private static final java.util.logging.Logger CLIENT_LOG = captureLog();

    private final Run run;
    private final List<ClientApp> apps = new ArrayList<>();
    private final Map<Machine, SimEdge> edges = new HashMap<>();
    private @Nullable World world;
    private @Nullable EventLoop loop;
    private long faultsEnd;
    private long lostAt = -TTL_MAX.toNanos();

    private long token;
    private int disasters;
    private boolean restoring;
    private boolean undetectable;
    private boolean healed;

    ClientApps(Run run) {
        this.run = run;
    }

    /** An exception that the client logs is a bug, unless a listener has thrown it. */
    private static java.util.logging.Logger captureLog() {
        var log = java.util.logging.Logger.getLogger("org.kvorum.client");
        log.setUseParentHandlers(false);
        log.setFilter(line -> {
            var current = CURRENT.get();
            current.run.trace.add(() -> "a client logs: " + line.getMessage());
            if (line.getThrown() != null && !(line.getThrown() instanceof ClientApp.ListenerFailure)) {
                current.broken(line.getThrown());
            }
            return false;
        });
        return log;
    }

    /** Starts the applications of the scenario, unless they run already. */
    void start(World first) {
        if (loop != null || !run.scenario.hasApplications()) {
            return;
        }
        CURRENT.set(this);
        world = first;
        loop = run.simulation.newEnvironment("applications").newEventLoop("network", this::broken);
        for (int i = 1; i <= run.scenario.get(Scenario.APPLICATIONS); i++) {
            var app = new ClientApp(run, "app" + i, loop);
            apps.add(app);
            app.connector.execute(app::start);
        }
        strike(new Dice(run.scenario.seed(), "faults of applications"));
        poll();
    }

    private World world() {
        return Objects.requireNonNull(world);
    }

    void later(Duration delay, Runnable action) {
        Objects.requireNonNull(loop).schedule(delay, action);
    }

    void broken(Throwable cause) {
        run.violation("client", World.stack(cause));
    }

    List<String> machines() {
        return world().machines().stream().map(Machine::name).toList();
    }

    /** Returns the client port of a machine; empty if its process does not run. */
    Optional<SimEdge> edge(String name) {
        return world().machines().stream()
                .filter(machine -> machine.name().equals(name))
                .findFirst()
                .flatMap(machine -> machine.process()
                        .map(member -> edges.compute(
                                machine,
                                (same, edge) -> edge != null && edge.isRunning()
                                        ? edge
                                        : new SimEdge(machine, member, this::broken))));
    }

    private void strike(Dice dice) {
        later(dice.millis(0, 5000), () -> {
            if (!healed) {
                var time = dice.oneOf(apps).connector.strike(machines());
                faultsEnd = Math.max(faultsEnd, run.simulation.nanos() + time.toNanos());
                strike(dice);
            }
        });
    }

    // ------------------------------------------------------------ disasters

    /**
     * Records a disaster. With the same cluster ID, the new cluster may pass its former revision before a client
     * reaches it. The documentation names this limit.
     */
    void clusterLost(boolean keepsClusterId) {
        disasters++;
        restoring = true;
        undetectable |= keepsClusterId;
        lostAt = run.simulation.nanos();
        token = 0;
    }

    void moveTo(World heir) {
        world = heir;
    }

    void restored() {
        restoring = false;
    }

    int disasters() {
        return disasters;
    }

    boolean isRecovering() {
        return restoring || run.simulation.nanos() - lostAt < TTL_MAX.toNanos();
    }

    boolean mayHaveUndetectableRestore() {
        return undetectable;
    }

    // ------------------------------------------------------------ the checks

    private void poll() {
        later(POLL_INTERVAL, this::poll);
        checkExclusion();
    }

    void checkExclusion() {
        if (!isRecovering()) {
            checkExclusion("lock", ClientApp::holdsLock);
            checkExclusion("election", ClientApp::isLeader);
            var shares = apps.stream().flatMap(ClientApp::shares).toList();
            int writers = Collections.frequency(shares, "write");
            if (writers > (shares.contains("read") ? 0 : 1)
                    || Collections.frequency(shares, "permit") > ClientApp.PERMITS) {
                run.violation("lock", shares + " are held at the same time");
            }
        }
    }

    private void checkExclusion(String what, Predicate<ClientApp> holds) {
        var holders = apps.stream().filter(holds).map(app -> app.name).toList();
        if (holders.size() > 1) {
            run.violation(what, holders + " hold it at the same time");
        }
    }

    void locked(ClientApp app, HeldLock lock) {
        run.trace.count("locks");
        checkExclusion();
        if (lock.isHeld() && !isRecovering()) {
            if (lock.revision() < token) {
                run.violation("lock", app.name + " has the fencing token " + lock.revision() + " after " + token);
            }
            token = lock.revision();
        }
    }

    /** Ends the faults of the applications, and checks both rules. The cluster has healed. */
    void finish() {
        healed = true;
        apps.forEach(ClientApp::settle);
        world().goUntil(() -> false, Duration.ofNanos(Math.max(0, faultsEnd - run.simulation.nanos())));
        expect("recovery", this::problems);

        long[] revision = {0};
        apps.get(0).connector.execute(() -> write(written -> revision[0] = written));
        expect(
                "recovery",
                () -> apps.stream()
                        .filter(app -> revision[0] == 0 || !app.hasSeen(revision[0]))
                        .map(app -> app.name + " has not seen revision " + revision[0])
                        .toList());

        apps.forEach(app -> app.connector.execute(app::closeAll));
        expect("release", this::leftovers);
        apps.forEach(app -> app.connector.execute(app::shutDown));
        expect(
                "release",
                () -> apps.stream()
                        .filter(app -> app.connector.connections() > 0)
                        .map(app -> app.name + " is connected")
                        .toList());
        CURRENT.remove();
    }

    /** Writes a key until that succeeds: a request may still be lost on a half-open connection. */
    private void write(LongConsumer then) {
        apps.get(0).put(0, revision -> {
            if (revision == 0) {
                write(then);
            } else {
                then.accept(revision);
            }
        });
    }

    private void expect(String checker, Supplier<List<String>> problems) {
        long start = run.simulation.nanos();
        while (run.isClean() && !problems.get().isEmpty()) {
            if (run.simulation.nanos() - start > RECOVERY_MAX.toNanos()) {
                run.violation(checker, "after " + RECOVERY_MAX + " without faults: " + problems.get());
            }
            world().goUntil(() -> false, POLL_INTERVAL);
        }
    }

    private List<String> problems() {
        var leader = world().leader().flatMap(Machine::member);
        if (leader.isEmpty()) {
            return List.of("the cluster has no leader");
        }
        var member = leader.get();
        var names = apps.stream().map(app -> app.name).toList();
        var problems = new ArrayList<String>();
        apps.forEach(app -> problems.addAll(app.problems(read(member, "data/"), names, leases(member), !undetectable)));
        read(member, "lock/").forEach(entry -> problems.add(entry.keyText() + " is still in the queue"));
        var candidates =
                read(member, "election/").stream().map(KvEntry::text).sorted().toList();
        // If a candidate's key was lost undetectably, it notices that only when its turn comes.
        var expected =
                undetectable ? names.stream().filter(candidates::contains).toList() : names;
        if (!candidates.equals(expected)
                || apps.stream().filter(ClientApp::isLeader).count() != 1) {
            problems.add("the election has the candidates " + candidates + ", and the leaders "
                    + apps.stream()
                            .filter(ClientApp::isLeader)
                            .map(app -> app.name)
                            .toList());
        }
        return List.copyOf(problems);
    }

    private List<String> leftovers() {
        var problems = new ArrayList<String>();
        world().leader()
                .flatMap(Machine::member)
                .ifPresentOrElse(
                        member ->
                                leases(member).forEach(id -> problems.add("lease " + Long.toHexString(id) + " exists")),
                        () -> problems.add("the cluster has no leader"));
        apps.forEach(app -> app.connector.calls().forEach(method -> problems.add(app.name + " calls " + method)));
        return problems;
    }

    private static List<Long> leases(KvorumMember member) {
        return member.leases().lessor().leases();
    }

    /** Reads keys of the namespace from the store, without a client. */
    private static List<KvEntry> read(KvorumMember member, String prefix) {
        var keys = KeyRange.prefix(Bytes.utf8(ClientApp.NAMESPACE + prefix));
        var rows = (RangeResult.Rows) Machine.storeOf(member).range(RangeRequest.of(keys.key(), keys.rangeEnd()));
        return rows.kvs().stream()
                .map(Messages::entry)
                .map(kv -> new KvEntry(
                        kv.key().slice(ClientApp.NAMESPACE.length(), kv.key().length()),
                        kv.value(),
                        kv.createRevision(),
                        kv.modRevision(),
                        kv.version(),
                        kv.lease()))
                .toList();
    }
}
