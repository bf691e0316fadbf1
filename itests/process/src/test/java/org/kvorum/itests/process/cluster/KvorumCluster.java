// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.cluster.Member;
import io.etcd.jetcd.maintenance.StatusResponse;
import io.etcd.jetcd.options.GetOption;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.itests.support.Await;
import org.kvorum.itests.support.Network;

/** Members as processes, each with the flags of its own unit file and its own address. One thread at a time. */
public final class KvorumCluster implements AutoCloseable {
    /** The timeout for everything that must happen, long enough for a busy machine. */
    public static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** A busy machine may delay a member for a second; a test must not lose its leader because of that. */
    private static final List<String> UNHURRIED = List.of("--heartbeat-interval", "250", "--election-timeout", "2500");

    private static final String TOKEN = "etcd-cluster-1";
    private static final int PROXY_HOSTS = 100;

    private final Path directory;
    private final List<String> flags;
    private final @Nullable Network network;
    private final Loopback loopback = Loopback.reserve();
    private final List<ClusterMember> members = new ArrayList<>();
    private int hostsUsed;

    private KvorumCluster(Path directory, @Nullable Network network, String... flags) {
        this.directory = directory;
        this.network = network;
        this.flags = List.of(flags);
    }

    /**
     * Creates this number of members without starting them; each knows all others. The election timeout is long enough
     * for a busy machine, unless the flags change it.
     */
    public static KvorumCluster prepare(Path directory, int size, String... flags) {
        var all = Stream.concat(UNHURRIED.stream(), Stream.of(flags)).toArray(String[]::new);
        return prepare(directory, null, size, all);
    }

    /** Starts this number of members and waits until all are ready. */
    public static KvorumCluster start(Path directory, int size, String... flags) {
        return started(prepare(directory, size, flags));
    }

    /** Starts this number of members, which can reach each other only through the network. */
    public static KvorumCluster startOver(Network network, Path directory, int size, String... flags) {
        return started(prepare(directory, network, size, flags));
    }

    /** Like {@link #startOver}, with another storage engine for the last member. */
    public static KvorumCluster startWithEngine(
            String engine, Network network, Path directory, int size, String... flags) {
        var cluster = prepare(directory, network, size, flags);
        var last = cluster.member(size - 1);
        last.setUnit(last.unit().plus("--storage-engine=" + engine));
        return started(cluster);
    }

    private static KvorumCluster prepare(Path directory, @Nullable Network network, int size, String... flags) {
        var cluster = new KvorumCluster(directory, network, flags);
        var urls = new ArrayList<String>();
        for (int i = 0; i < size; i++) {
            var name = nameOf(++cluster.hostsUsed);
            urls.add(name + "=" + cluster.peerUrl(name));
        }
        for (int i = 1; i <= size; i++) {
            cluster.members.add(cluster.member("m" + i, String.join(",", urls), false));
        }
        return cluster;
    }

    /** Starts the members of a prepared cluster, and waits until all are ready. */
    public static KvorumCluster started(KvorumCluster cluster) {
        try {
            cluster.startAll();
            // on a busy machine, the members may be ready before they have agreed on the version of the cluster
            cluster.awaitHealthy();
            if (Security.ENABLED) {
                cluster.enableAuthentication();
            }
            return cluster;
        } catch (RuntimeException | Error e) {
            cluster.close();
            throw e;
        }
    }

    private void enableAuthentication() {
        var auth = member(0).client().getAuthClient();
        await("the user root", () -> {
            get(auth.userAdd(bytes("root"), bytes("unused")));
            get(auth.userGrantRole(bytes("root"), bytes("root")));
            get(auth.authEnable());
            return Optional.of(true);
        });
    }

    /** Starts all stopped members, and waits until they are ready. */
    public void startAll() {
        var down =
                members.stream().filter(member -> !member.process().isAlive()).toList();
        down.forEach(ClusterMember::spawn);
        down.forEach(member -> member.process().awaitReady());
        introduce();
    }

    /** Tells the network the ids of the members, so that it can identify their connections. */
    public void introduce() {
        if (network != null) {
            ids().forEach((name, id) -> network.introduce(id, name));
        }
    }

    /** Returns the members, in the order of their addresses. */
    public List<ClusterMember> members() {
        return List.copyOf(members);
    }

    /** Returns a member, counted from 0. */
    public ClusterMember member(int index) {
        return members.get(index);
    }

    /** Returns the member with this name. */
    public ClusterMember member(String name) {
        return members.stream()
                .filter(member -> member.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /** Returns the members whose process is running. */
    public List<ClusterMember> alive() {
        return members.stream().filter(member -> member.process().isAlive()).toList();
    }

    /** Returns a running member that is not one of those. */
    public ClusterMember anyBut(ClusterMember... those) {
        return alive().stream()
                .filter(member -> !List.of(those).contains(member))
                .findFirst()
                .orElseThrow();
    }

    /** Returns the member list from a running member. */
    public List<Member> list() {
        return await("a list of members", () -> {
            for (var member : alive()) {
                try {
                    return Optional.of(
                            get(member.client().getClusterClient().listMember()).getMembers());
                } catch (ExecutionException | TimeoutException noAnswer) {
                    // another member may have the list
                }
            }
            return Optional.empty();
        });
    }

    /** Returns the ids of the members by name, including those that have not started yet. */
    public Map<String, Long> ids() {
        var listed = list();
        return members.stream()
                .flatMap(member -> listed.stream()
                        .filter(entry -> entry.getPeerURIs()
                                .contains(URI.create(member.unit().peerUrl())))
                        .map(entry -> Map.entry(member.name(), entry.getId())))
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    /** Returns the id of the member. */
    public long idOf(ClusterMember member) {
        return Optional.ofNullable(ids().get(member.name())).orElseThrow();
    }

    /** Returns the status of the member. */
    public static StatusResponse status(ClusterMember member)
            throws InterruptedException, ExecutionException, TimeoutException {
        return get(member.client().getMaintenanceClient().statusMember(member.clientUrl()));
    }

    /** Waits until all running members report the same leader, and it is one of them. */
    public ClusterMember awaitLeader() {
        return await("a leader", () -> {
            var leaders = new ArrayList<Long>();
            var idsSeen = new HashMap<Long, ClusterMember>();
            for (var member : alive()) {
                var status = status(member);
                leaders.add(status.getLeader());
                idsSeen.put(status.getHeader().getMemberId(), member);
            }
            return leaders.stream().distinct().count() == 1
                    ? Optional.ofNullable(idsSeen.get(leaders.get(0)))
                    : Optional.empty();
        });
    }

    /** Waits until every running member answers a linearizable read. */
    public void awaitHealthy() {
        for (var member : alive()) {
            await(member.name() + " to be healthy", () -> {
                get(member.client().getKVClient().get(bytes("health")));
                return Optional.of(true);
            });
        }
    }

    /**
     * Waits until the member has replaced itself: it has another id, and answers a linearizable read, which a learner
     * does not.
     */
    public void awaitReplaced(ClusterMember member, long oldId) {
        await(member.name() + " to vote under a new id", () -> {
            long id = get(member.client().getKVClient().get(bytes("health")))
                    .getHeader()
                    .getMemberId();
            return Optional.of(id).filter(now -> now != oldId);
        });
        introduce();
    }

    /** Names the present members in {@code --initial-cluster} of all, as an operator does after a replacement. */
    public void updateUnits() {
        var all = members.stream()
                .map(member -> member.name() + "=" + member.unit().peerUrl())
                .collect(Collectors.joining(","));
        members.forEach(member -> member.setUnit(member.unit().withInitialCluster(all, true)));
    }

    /** Waits until all running members, including learners, have the same revision. */
    public void awaitSameRevision() {
        await("the same revision on all", () -> {
            var revisions = new ArrayList<Long>();
            for (var member : alive()) {
                revisions.add(get(member.client()
                                .getKVClient()
                                .get(
                                        bytes("health"),
                                        GetOption.builder()
                                                .withSerializable(true)
                                                .build()))
                        .getHeader()
                        .getRevision());
            }
            return revisions.stream().distinct().count() == 1 ? Optional.of(true) : Optional.empty();
        });
    }

    /** Adds a new member through another one, with an unused address, and returns it without starting it. */
    public ClusterMember add(ClusterMember by, boolean learner)
            throws InterruptedException, ExecutionException, TimeoutException {
        // an address counts as used only after the cluster has accepted it
        var name = nameOf(hostsUsed + 1);
        var added = get(by.client().getClusterClient().addMember(List.of(URI.create(peerUrl(name))), learner));
        hostsUsed++;
        var initialCluster = new ArrayList<String>();
        for (var entry : added.getMembers()) {
            var named = entry.getId() == added.getMember().getId() ? name : entry.getName();
            for (var url : entry.getPeerURIs()) {
                initialCluster.add(named + "=" + url);
            }
        }
        if (network != null) {
            network.introduce(added.getMember().getId(), name);
        }
        var member = member(name, String.join(",", initialCluster), true);
        members.add(member);
        return member;
    }

    /** Removes a member through another one; its process continues until it learns of that. */
    public void remove(ClusterMember by, ClusterMember gone)
            throws InterruptedException, ExecutionException, TimeoutException {
        get(by.client().getClusterClient().removeMember(idOf(gone)));
    }

    /** Kills the member's process and removes it from this object. */
    public void forget(ClusterMember gone) {
        gone.close();
        members.remove(gone);
        if (network != null) {
            network.unlisten(gone.name());
        }
    }

    /** Returns an address that no member has used. */
    public String freshHost() {
        return loopback.host(++hostsUsed);
    }

    private static String nameOf(int host) {
        return "m" + host;
    }

    private static int hostOf(String name) {
        return Integer.parseInt(name.substring(1));
    }

    private String peerUrl(String name) {
        // The proxy finds the sender of a connection only without TLS.
        boolean tls = network == null || Boolean.getBoolean("kvorum.secure.proxy");
        return Unit.url(tls ? Security.scheme() : "http", advertisedHost(name), Unit.PEER_PORT);
    }

    private String advertisedHost(String name) {
        int host = hostOf(name);
        return loopback.host(network == null ? host : host + PROXY_HOSTS);
    }

    private ClusterMember member(String name, String initialCluster, boolean existing) {
        var host = loopback.host(hostOf(name));
        if (network != null) {
            try {
                network.listen(
                        name,
                        new InetSocketAddress(advertisedHost(name), Unit.PEER_PORT),
                        new InetSocketAddress(host, Unit.PEER_PORT));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return new ClusterMember(
                new Unit(name, directory.resolve(name), host, peerUrl(name), TOKEN, initialCluster, existing, flags));
    }

    /** Something that happens sooner or later. */
    public interface Attempt<T> {
        /** Returns the result if there is one; a failed request, or one without a response, counts as none. */
        Optional<T> get() throws InterruptedException, ExecutionException, TimeoutException;
    }

    /** Repeats the attempt until there is a result. */
    public static <T> T await(String what, Attempt<T> attempt) {
        return await(what, TIMEOUT, attempt);
    }

    /** Repeats the attempt until there is a result. */
    public static <T> T await(String what, Duration timeout, Attempt<T> attempt) {
        return Await.every(100)
                .atMost(timeout)
                .ignoring(e -> e instanceof ExecutionException || e instanceof TimeoutException)
                .until(() -> what, attempt::get, Optional::isPresent)
                .orElseThrow();
    }

    /** Waits for the result of a future. */
    public static <T> T get(CompletableFuture<T> future)
            throws InterruptedException, ExecutionException, TimeoutException {
        return future.get(30, TimeUnit.SECONDS);
    }

    static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }

    @Override
    public void close() {
        members.forEach(ClusterMember::close);
        if (network != null) {
            network.close();
        }
        loopback.close();
    }
}
