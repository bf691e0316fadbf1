// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.mixed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.kvorum.itests.support.FaultProxy;
import org.kvorum.itests.support.FreePorts;
import org.kvorum.simulator.Operator;

/**
 * Performs a sequence of the operator search on real processes, and restarts each one that exits. Time is counted in
 * ticks, which take longer on a busy machine. A host without a link can still send requests that name no sender.
 */
final class OperatedProcesses extends Operator<Path> implements AutoCloseable {
    private static final Duration TICK = Duration.ofMillis(200);
    private static final Duration RESTART_DELAY = Duration.ofSeconds(1);
    private static final Duration PAUSE = Duration.ofSeconds(2);

    private final Kind kind;
    private final Path directory;
    private final List<String> sequence;
    private final boolean holding;
    private final boolean relayed;
    private final List<Node> nodes;
    private final Set<String> acknowledged = new TreeSet<>();
    private Duration connected = Duration.ZERO;
    private int strayWrites;
    private int writes;
    private int copies;

    private final class Node {
        final MixedMember member;
        final int port = FreePorts.of(1)[0];

        @Nullable
        FaultProxy relay;

        volatile boolean linked;

        /** The time since the boot, without the times before a process has opened its peer port. */
        Duration up = Duration.ZERO;

        Duration down = Duration.ZERO;
        boolean starting;
        int exits;
        List<String> ownFlags = List.of();

        Node(Host host) {
            member = new MixedMember(host.name, kind, directory, "http");
        }
    }

    OperatedProcesses(Kind kind, Path parent, List<String> sequence) {
        super(parent.resolve("empty"));
        this.kind = kind;
        this.directory = parent.resolve(kind.name());
        this.sequence = sequence;
        holding = sequence.get(0).contains("relayed");
        relayed = holding || sequence.stream().anyMatch(action -> action.matches("(cut|late) .*"));
        nodes = hosts.stream().map(Node::new).toList();
    }

    void run() {
        sequence.forEach(this::perform);
    }

    private Host host(String name) {
        return hosts.stream().filter(host -> host.name.equals(name)).findFirst().orElseThrow();
    }

    MixedMember member(String name) {
        return node(host(name)).member;
    }

    /** Returns how often the supervisor has restarted a member. */
    int exits(String name) {
        return node(host(name)).exits;
    }

    /** Sets additional flags for the later starts of a member. */
    void setOwnFlags(String name, List<String> flags) {
        node(host(name)).ownFlags = flags;
    }

    private Node node(Host host) {
        return nodes.get(host.number - 1);
    }

    private Admin admin(Host host) {
        return node(host).member.admin();
    }

    private Path data(Host host) {
        return directory.resolve(host.name).resolve("data");
    }

    @Override
    protected String peerUrl(Host host) {
        return node(host).member.peerUrl();
    }

    @Override
    protected void boot(Host host) {
        connected = Duration.ZERO;
        node(host).up = Duration.ZERO;
        spawn(host);
    }

    private void spawn(Host host) {
        var node = node(host);
        node.down = Duration.ZERO;
        node.starting = true;
        node.member.become(host.etcd ? Kind.ETCD : kind);
        hosts.forEach(this::connect);
        var flags = new ArrayList<>(flags(host));
        // Otherwise each membership change waits for 5 s.
        flags.add("--strict-reconfig-check=false");
        flags.add("--listen-peer-urls=http://127.0.0.1:" + listenPort(host));
        if (node.member.kind() == Kind.KVORUM && host.autoRepair) {
            flags.addAll(List.of("--auto-repair", "--replace-if-empty=" + host.replaceIfEmpty));
        }
        flags.addAll(node.ownFlags);
        node.member.spawn(host.name + "=" + peerUrl(host), "new", flags);
    }

    private int listenPort(Host host) {
        return relayed ? node(host).port : URI.create(peerUrl(host)).getPort();
    }

    @Override
    protected void kill(Host host) {
        var member = node(host).member;
        member.close();
        Waiting.until(host + " has exited", member::isAlive, alive -> !alive);
        connect(host);
    }

    private void connect(Host host) {
        var node = node(host);
        node.linked = !host.cut && !(host.late && node.up.compareTo(LINK_DELAY) < 0);
        setRelay(node, holding || (relayed && node.linked && isOpen(node.port)));
    }

    private void setRelay(Node node, boolean open) {
        try {
            if (open && node.relay == null) {
                int target = node.port;
                node.relay = new FaultProxy(
                        FaultProxy.loopback(URI.create(node.member.peerUrl()).getPort()),
                        0,
                        connection -> connection.start(() -> forward(connection, node, target)));
            } else if (!open && node.relay != null) {
                node.relay.unlisten();
                node.relay = null;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Like the proxy of etcd's tests, it holds a connection while the member is down. */
    private void forward(FaultProxy.Connection connection, Node node, int port)
            throws IOException, InterruptedException {
        var first = new byte[4096];
        int count = Math.max(0, connection.client.getInputStream().read(first));
        var head = new String(first, 0, count, StandardCharsets.ISO_8859_1);
        FaultProxy.Filter filter = (piece, length) -> {
            if (!node.linked || nodes.stream().anyMatch(from -> !from.linked && head.contains(from.member.peerUrl()))) {
                throw new IOException("connection lost");
            }
        };
        while (connection.isProxyListening() && !isOpen(port)) {
            Thread.sleep(100);
        }
        if (!connection.isProxyListening()) {
            throw new IOException("connection lost");
        }
        filter.pass(first, count);
        connection.connect(FaultProxy.loopback(port));
        connection.server.getOutputStream().write(first, 0, count);
        connection.forward(filter);
    }

    private static boolean isOpen(int port) {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException refused) {
            return false;
        }
    }

    private void tick() {
        Waiting.pause(TICK);
        for (var host : hosts) {
            var node = node(host);
            node.starting = node.starting && node.member.isAlive() && !isOpen(listenPort(host));
            if (!node.starting) {
                node.up = node.up.plus(TICK);
            }
            connect(host);
            if (host.enabled && !node.member.isAlive()) {
                node.down = node.down.plus(TICK);
                if (RESTART_DELAY.compareTo(node.down) <= 0) {
                    node.exits++;
                    spawn(host);
                }
            }
        }
        probe();
    }

    /** Writes at the only member with a wrong disk, once the others have served beside it for the grace period. */
    private void probe() {
        var wrong = hosts.stream().filter(host -> host.hadWrongDisk).toList();
        if (wrong.size() != 1
                || !recovered().isEmpty()
                || !hosts.stream()
                        .allMatch(host -> host.enabled
                                && node(host).linked
                                && !node(host).up.isZero())) {
            connected = Duration.ZERO;
        } else if (connected.compareTo(GRACE) < 0) {
            connected = !node(wrong.get(0)).starting && except(wrong).stream().allMatch(this::serves)
                    ? connected.plus(TICK)
                    : connected;
        } else {
            var key = "probe" + System.nanoTime();
            if (succeeds(() -> admin(wrong.get(0)).put(key))
                    && succeeds(() -> !admin(except(wrong).get(0)).keys().contains(key))) {
                strayWrites++;
            }
        }
    }

    @Override
    protected void pause(Duration duration) {
        for (long ticks = duration.dividedBy(TICK); 0 < ticks; ticks--) {
            await("the peer ports are open", () -> nodes.stream().noneMatch(node -> node.starting));
            tick();
        }
    }

    @Override
    protected void settle() {
        pause(PAUSE);
    }

    /** Supervises the members until a condition holds. */
    void await(String what, Callable<Boolean> condition) {
        if (!succeeds(condition)) {
            Waiting.until(
                    what + "; see " + directory,
                    () -> {
                        tick();
                        return condition.call();
                    },
                    done -> done);
        }
    }

    private static boolean succeeds(Callable<Boolean> request) {
        try {
            return request.call();
        } catch (IOException failed) {
            return false;
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    @Override
    protected Path copyDisk(Host host) {
        var copy = directory.resolve("disk" + copies++);
        copy(data(host), copy);
        return copy;
    }

    @Override
    protected void attach(Host host, Path disk) {
        copy(disk, data(host));
    }

    private void copy(Path from, Path to) {
        // A running member may delete a file meanwhile.
        Waiting.until(
                from + " is copied",
                () -> execute(List.of("rm", "-rf", to))
                        + (Files.exists(from) ? execute(List.of("cp", "-a", from, to)) : ""),
                String::isEmpty);
    }

    @Override
    protected void saveSnapshot(Host host) {
        assertThat(execute(List.of(
                        Kind.ETCD.tool("etcdctl"),
                        "--dial-timeout=2m",
                        "--endpoints=" + node(host).member.clientUrl(),
                        "snapshot",
                        "save",
                        directory.resolve("snapshot"))))
                .isEmpty();
    }

    @Override
    protected void restoreSnapshot(Host host) {
        var command = new ArrayList<Object>(List.of(
                Kind.ETCD.tool("etcdutl"),
                "snapshot",
                "restore",
                directory.resolve("snapshot"),
                "--name=" + host.name,
                "--data-dir=" + data(host),
                "--initial-advertise-peer-urls=" + peerUrl(host)));
        command.addAll(clusterFlags(host));
        assertThat(execute(command)).isEmpty();
    }

    /** Returns the error; empty after a success. */
    private static String execute(List<?> command) {
        try {
            var process = new ProcessBuilder(
                            command.stream().map(Object::toString).toList())
                    .redirectErrorStream(true)
                    .start();
            var output = new String(process.getInputStream().readAllBytes(), UTF_8);
            return process.onExit().join().exitValue() == 0 ? "" : command + ": " + output;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<Long> ids(Host endpoint, Host host) throws IOException, InterruptedException {
        return admin(endpoint).members().stream()
                .filter(member -> member.peerUrls().contains(peerUrl(host)))
                .map(Admin.Listed::id)
                .toList();
    }

    @Override
    protected void addMember(Host endpoint, Host added) {
        await(
                added + " is added",
                () -> !ids(endpoint, added).isEmpty() || admin(endpoint).addMember(peerUrl(added), false) != 0);
    }

    @Override
    protected void removeMember(Host endpoint, Host removed) {
        await(removed + " is removed", () -> {
            for (long id : ids(endpoint, removed)) {
                admin(endpoint).removeMember(id);
            }
            return true;
        });
    }

    @Override
    protected void moveLeader(Host target) {
        await(target + " leads", () -> {
            var status = admin(target).status();
            for (var host : except(List.of(target))) {
                if (ids(target, host).contains(status.leader())) {
                    admin(host).moveLeader(status.id());
                }
            }
            return status.leader() == status.id();
        });
    }

    private boolean serves(Host host) {
        return succeeds(() -> admin(host).put("serves"));
    }

    @Override
    protected void awaitServing(List<Host> members) {
        await(members + " serve", () -> members.stream().allMatch(this::serves));
    }

    private List<Host> candidates() {
        return recovered().isEmpty() ? hosts : recovered();
    }

    @Override
    protected void write(int count) {
        if (!recovered().isEmpty() && recovered().stream().allMatch(host -> host.enabled && !host.cut)) {
            awaitServing(recovered());
        }
        var endpoint = candidates().stream().filter(this::serves).findFirst();
        for (int i = 0; i < count; i++) {
            var key = "k" + writes++;
            if (endpoint.isPresent() && succeeds(() -> admin(endpoint.get()).put(key))) {
                acknowledged.add(key);
            }
        }
    }

    @Override
    protected void deny(List<Host> targets) {
        throw new UnsupportedOperationException("only the simulator can deny access to a disk");
    }

    @Override
    protected void forgetWrites() {
        acknowledged.clear();
    }

    /**
     * Returns the members that serve twice in one process. One that the supervisor keeps restarting does not. One with
     * a wrong disk is left out, because a race decides whether it serves.
     */
    List<String> serving() {
        pause(GRACE);
        var exits = nodes.stream().map(node -> node.exits).toList();
        var first =
                hosts.stream().filter(host -> host.onOriginal && serves(host)).toList();
        pause(PAUSE);
        return first.stream()
                .filter(host -> serves(host) && node(host).exits == exits.get(host.number - 1))
                .map(host -> host.name)
                .toList();
    }

    /** Waits until a member serves, and returns its keys. */
    Set<String> keysAt(String name) {
        var host = host(name);
        var keys = new TreeSet<String>();
        await(name + " serves", () -> serves(host) && keys.addAll(admin(host).keys()));
        return keys;
    }

    Set<String> acknowledged() {
        return acknowledged;
    }

    /** Returns how many writes a second cluster has acknowledged after the grace period. */
    int strayWrites() {
        return strayWrites;
    }

    @Override
    public String toString() {
        return kind + ": " + strayWrites + " stray writes, exits "
                + nodes.stream().map(node -> node.exits).toList();
    }

    @Override
    public void close() {
        hosts.forEach(this::kill);
        nodes.forEach(node -> setRelay(node, false));
    }
}
