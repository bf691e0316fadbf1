// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static java.util.stream.Collectors.joining;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Performs the actions of the operator search on three hosts, which a subclass simulates or runs as processes. An
 * action is a command, an object and options. The object is usually a member, or {@code all}.
 *
 * <ul>
 *   <li>{@code bootstrap ORIGIN} is always first. With the option {@code manual}, members have no self-repair.
 *   <li>{@code write few}, {@code many} or {@code compacted} puts keys, in the last case beyond a Raft snapshot.
 *   <li>{@code stop}, {@code start} and {@code restart} control the process, and {@code wait 70} lets seconds pass.
 *   <li>{@code lead} transfers leadership, {@code add} adds a member, and {@code snapshot} copies a disk.
 *   <li>{@code earlier}, {@code empty} and {@code original} restart on that copy, an empty disk, or the original.
 *   <li>{@code other} restarts on a copy of the next member's disk, and {@code restored} on a restored snapshot.
 *   <li>{@code deny} makes the files inaccessible for a while, and {@code cut} cuts or restores the network.
 *   <li>{@code late} delays the network after each start.
 *   <li>{@code auto-repair} and {@code replace-if-empty} toggle that flag.
 *   <li>{@code force}, {@code restore}, {@code rebuild} and {@code replace} are deliberate recoveries.
 *   <li>{@code grow} adds the other hosts to a recovered cluster, each while its old member is still running.
 * </ul>
 *
 * <p>With the option {@code reboot}, all hosts restart. The option {@code m2/0.3/m1/10/m3} is the order of the starts,
 * with the seconds between them. Without it, hosts start at the same time.
 *
 * @param <D> a copy of a disk
 */
public abstract class Operator<D> {
    /** The time from the start of a host until a late link is up. */
    protected static final Duration LINK_DELAY = Duration.ofSeconds(3);

    /** A second cluster may acknowledge writes for this long after the real one can reach it. */
    protected static final Duration GRACE = Duration.ofSeconds(5);

    private static final String AT_ONCE = "m1/0/m2/0/m3";

    protected final List<Host> hosts = List.of(new Host(1), new Host(2), new Host(3));

    private final D empty;
    private final Map<Host, D> snapshots = new HashMap<>();
    private final Map<Host, D> originals = new HashMap<>();
    private List<Host> recovered = List.of();
    private String order = AT_ONCE;

    /** What the operator has configured on a host. */
    public static final class Host {
        public final int number;
        public final String name;

        /** Whether it runs etcd, before a migration. The simulator runs Kvorum with only etcd's flags instead. */
        public boolean etcd;

        /** Whether the supervisor restarts its member. */
        public boolean enabled;

        public boolean cut;
        public boolean late;
        public boolean autoRepair;
        public boolean replaceIfEmpty;
        public boolean onOriginal = true;

        /** Whether it has ever had a wrong disk. */
        public boolean hadWrongDisk;

        /** Whether it belongs to an old cluster that has kept its quorum beside a recovered one. */
        public boolean superseded;

        private List<Host> listed = List.of();
        private String token = "first";
        private boolean joins;
        private boolean forces;

        private Host(int number) {
            this.number = number;
            this.name = "m" + number;
        }

        /**
         * Returns whether its flags name no other member. Without a log, it then votes under its old ID, as in etcd.
         */
        boolean listsOnlyItself() {
            return listed.size() == 1;
        }

        @Override
        public String toString() {
            return name;
        }
    }

    protected Operator(D empty) {
        this.empty = empty;
    }

    protected abstract String peerUrl(Host host);

    /** Starts a stopped host, without waiting. */
    protected abstract void boot(Host host);

    protected abstract void kill(Host host);

    protected abstract D copyDisk(Host host);

    protected abstract void attach(Host host, D disk);

    /** As {@code snapshot save}. */
    protected abstract void saveSnapshot(Host host);

    /** As {@code snapshot restore}, to an empty disk. */
    protected abstract void restoreSnapshot(Host host);

    protected abstract void addMember(Host endpoint, Host added);

    protected abstract void removeMember(Host endpoint, Host removed);

    protected abstract void moveLeader(Host target);

    /** Fails unless these members serve soon. */
    protected abstract void awaitServing(List<Host> members);

    protected abstract void write(int count);

    /** Makes the disks inaccessible for a while. */
    protected abstract void deny(List<Host> targets);

    protected abstract void pause(Duration duration);

    /** Lets the members react to an action. */
    protected abstract void settle();

    /** Called before a recovery, which gives up the earlier writes. */
    protected abstract void forgetWrites();

    /** Returns the members that must serve after a deliberate recovery; empty if there was none. */
    protected final List<Host> recovered() {
        return recovered;
    }

    /** Returns the flags that a start and a restore have in common. */
    protected final List<String> clusterFlags(Host host) {
        var members = host.listed.stream().map(each -> each.name + "=" + peerUrl(each));
        return List.of("--initial-cluster=" + members.collect(joining(",")), "--initial-cluster-token=" + host.token);
    }

    /** Returns the flags of a start that etcd has too. */
    protected final List<String> flags(Host host) {
        var flags = new ArrayList<>(clusterFlags(host));
        flags.add("--initial-cluster-state=" + (host.joins ? "existing" : "new"));
        flags.add("--force-new-cluster=" + host.forces);
        flags.add("--snapshot-count=100");
        flags.add("--snapshot-catchup-entries=5");
        return flags;
    }

    /** Performs an action, and lets the members react. */
    public final void perform(String action) {
        var words = List.of(action.split(" ", -1));
        var object = words.get(1);
        var targets = hosts.stream()
                .filter(host -> object.equals("all") || object.contains(host.name))
                .toList();
        order = words.stream().filter(word -> word.contains("/")).findFirst().orElse(AT_ONCE);
        switch (words.get(0)) {
            case "bootstrap" -> bootstrap(object, !words.contains("manual"));
            case "write" -> write(object.equals("few") ? 2 : object.equals("many") ? 25 : 120);
            case "wait" -> pause(Duration.ofSeconds(Long.parseLong(object)));
            case "snapshot" -> targets.forEach(host -> snapshots.put(host, copyDisk(host)));
            case "lead" -> moveLeader(targets.get(0));
            case "late" -> targets.forEach(host -> host.late ^= true);
            case "add" -> {
                add(except(targets).get(0), targets.get(0), hosts);
                targets.get(0).token = token(words);
            }
            default -> {
                change(words, targets);
                settle();
            }
        }
    }

    private void change(List<String> words, List<Host> targets) {
        var command = words.get(0);
        switch (command) {
            case "stop" -> targets.forEach(this::stop);
            case "start" -> startInOrder(targets);
            case "restart" -> restart(targets, () -> {});
            case "earlier", "empty", "other", "restored", "original" ->
                restart(words.contains("reboot") ? hosts : targets, () -> swapDisks(command, targets));
            case "auto-repair" -> restart(targets, () -> targets.forEach(host -> host.autoRepair ^= true));
            case "replace-if-empty" -> targets.forEach(host -> host.replaceIfEmpty ^= true);
            case "cut" -> targets.forEach(host -> host.cut ^= true);
            case "deny" -> deny(targets);
            case "force", "restore", "rebuild" -> recover(words, targets);
            case "grow" -> grow();
            case "replace" -> {
                recovered = except(targets);
                hosts.forEach(host -> host.cut = false);
                recovered.forEach(this::start);
                replace(targets.get(0));
            }
            default -> throw new IllegalArgumentException("unknown action: " + command);
        }
    }

    /** Leaves a cluster that m1 leads, with snapshots and later writes. */
    private void bootstrap(String origin, boolean autoRepair) {
        var first = hosts.get(0);
        var initial = hosts.subList(0, origin.equals("grown") ? 1 : origin.equals("pair") ? 2 : 3);
        for (var host : hosts) {
            host.autoRepair = autoRepair;
            host.etcd = origin.equals("etcd") || origin.equals("migrated");
            host.listed = initial;
        }
        startInOrder(initial);
        awaitServing(initial);
        write(2);
        saveSnapshot(first);
        switch (origin) {
            case "kvorum", "etcd", "pair" -> {}
            case "grown" -> except(initial).forEach(host -> join(host, hosts.subList(0, host.number)));
            case "migrated" -> hosts.forEach(this::replace);
            case "restored" -> {
                restart(hosts, () -> hosts.forEach(this::restore));
                awaitServing(hosts);
            }
            default -> throw new IllegalArgumentException("unknown cluster: " + origin);
        }
        hosts.forEach(host -> snapshots.put(host, copyDisk(host)));
        if (origin.equals("etcd")) {
            restart(hosts, () -> hosts.forEach(host -> host.etcd = false));
            awaitServing(hosts);
        }
        moveLeader(first);
        write(10);
    }

    private void add(Host endpoint, Host host, List<Host> listed) {
        addMember(endpoint, host);
        host.listed = listed;
        host.joins = true;
    }

    private void join(Host host, List<Host> listed) {
        add(except(List.of(host)).get(0), host, listed);
        start(host);
        awaitServing(listed);
    }

    private void grow() {
        var first = recovered.get(0);
        recovered.forEach(host -> host.cut = false);
        awaitServing(recovered);
        for (var host : except(recovered)) {
            var members = Stream.concat(recovered.stream(), Stream.of(host)).toList();
            host.cut = false;
            add(first, host, members);
            settle();
            host.token = first.token;
            host.superseded = false;
            restart(List.of(host), () -> attach(host, empty));
            recovered = members;
            awaitServing(members);
        }
    }

    private void replace(Host host) {
        stop(host);
        var others = except(List.of(host));
        awaitServing(others);
        removeMember(others.get(0), host);
        attach(host, empty);
        host.etcd = false;
        join(host, hosts);
    }

    /** The last of the other members is left as it is. So the old cluster has no quorum, unless an option keeps it. */
    private void recover(List<String> words, List<Host> targets) {
        var others = except(targets);
        if (words.contains("beside-quorum")) {
            others.forEach(host -> host.superseded = true);
        } else if (others.size() == 2) {
            stop(others.get(0));
            var host = targets.get(0);
            boolean sameIds = host.listsOnlyItself()
                    && !words.contains("new-token")
                    && (words.contains("restore") || (words.contains("rebuild") && !host.autoRepair));
            if (sameIds) {
                // As in etcd, the leftover could win the first election. It is started after that.
                stop(others.get(1));
            }
        }
        targets.forEach(this::stop);
        // The old leader steps down.
        pause(Duration.ofSeconds(3));
        forgetWrites();
        recovered = targets;
        for (var host : targets) {
            host.cut = false;
            host.forces = words.contains("force");
            if (!host.forces) {
                host.listed = words.contains("all-listed") ? hosts : targets;
                host.token = token(words);
                host.joins = false;
                if (words.contains("restore")) {
                    restore(host);
                } else {
                    attach(host, empty);
                }
            }
        }
        startInOrder(targets);
        if (words.contains("force")) {
            awaitServing(targets);
            targets.forEach(host -> host.forces = false);
        }
    }

    private static String token(List<String> words) {
        return words.contains("new-token") ? "second" : "first";
    }

    private void restore(Host host) {
        attach(host, empty);
        restoreSnapshot(host);
    }

    private void swapDisks(String disk, List<Host> targets) {
        var before = hosts.stream().map(this::copyDisk).toList();
        for (var host : targets) {
            if (host.onOriginal) {
                originals.put(host, before.get(host.number - 1));
            }
            host.onOriginal = disk.equals("original");
            host.hadWrongDisk |= !host.onOriginal;
            attach(
                    host,
                    switch (disk) {
                        case "earlier" -> snapshots.getOrDefault(host, empty);
                        case "other" -> before.get(host.number % hosts.size());
                        case "original" -> originals.getOrDefault(host, empty);
                        default -> empty;
                    });
            if (disk.equals("restored")) {
                restoreSnapshot(host);
            }
        }
    }

    protected final List<Host> except(List<Host> some) {
        return hosts.stream().filter(host -> !some.contains(host)).toList();
    }

    protected final void restart(List<Host> targets, Runnable meanwhile) {
        targets.forEach(this::stop);
        meanwhile.run();
        startInOrder(targets);
    }

    private void startInOrder(List<Host> targets) {
        var steps = order.split("/", -1);
        var waiting = new ArrayList<>(targets);
        for (int i = 0; !waiting.isEmpty(); i += 2) {
            var host = hosts.get(Integer.parseInt(steps[i].substring(1)) - 1);
            if (waiting.remove(host)) {
                start(host);
                if (!waiting.isEmpty()) {
                    pause(Duration.parse("PT" + steps[i + 1] + "S"));
                }
            }
        }
    }

    private void stop(Host host) {
        host.enabled = false;
        kill(host);
    }

    protected final void start(Host host) {
        if (!host.enabled) {
            host.enabled = true;
            boot(host);
        }
    }
}
