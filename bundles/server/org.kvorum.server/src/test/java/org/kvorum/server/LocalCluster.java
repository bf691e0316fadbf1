// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.env.Environment;
import org.kvorum.api.env.MemoryBudget;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.MemberChange;
import org.kvorum.api.member.RequestException;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.PutRequest;
import org.kvorum.command.RangeRequest;
import org.kvorum.concurrent.Futures;
import org.kvorum.env.system.SystemEnvironment;
import org.kvorum.itests.support.Await;
import org.kvorum.itests.support.FreePorts;
import org.kvorum.metrics.SeriesRegistry;
import org.kvorum.server.start.MemberParts;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.kvorum.spi.discovery.DiscoveredCluster;
import org.kvorum.spi.storage.StorageEngine;

/** A cluster of members with real parts, connected over the loopback interface. */
public final class LocalCluster implements AutoCloseable {

    private final Path directory;
    private final Map<String, String> settings = new HashMap<>(Map.ofEntries(
            Map.entry("election-timeout", "1000"),
            Map.entry("initial-cluster-token", "t"),
            Map.entry("unsafe-no-fsync", "true"),
            Map.entry("bcrypt-cost", "4"),
            Map.entry("strict-reconfig-check", "false"),
            Map.entry("downgrade-check-time", "100000000"),
            Map.entry("discovery-mode", "static"),
            Map.entry("storage-engine", "memory")));

    /** Peer URLs by name, in the order in which the members were named. */
    private final Map<String, String> urls = new LinkedHashMap<>();

    private final Map<String, Node> nodes = new LinkedHashMap<>();
    private StorageEngine[] moreEngines = {};
    private long heapBytes;
    private UnaryOperator<MemberParts> exchange = UnaryOperator.identity();

    /** A running member. */
    public record Node(
            KvorumMember member,
            CompletableFuture<Void> ready,
            CompletableFuture<Throwable> ended,
            Runnable stepDown,
            Runnable stop,
            Runnable abort) {}

    public LocalCluster(Path directory) {
        this.directory = directory;
    }

    /** Adds storage engines to xodus and memory. */
    public LocalCluster withEngines(StorageEngine... engines) {
        moreEngines = engines.clone();
        return this;
    }

    /** Gives each member that starts after this call a memory budget of its own. */
    public LocalCluster withHeap(long bytes) {
        heapBytes = bytes;
        return this;
    }

    private static Environment environmentWith(MemoryBudget memory) {
        var system = new SystemEnvironment();
        return (Environment) Proxy.newProxyInstance(
                Environment.class.getClassLoader(),
                new Class<?>[] {Environment.class},
                (_, method, arguments) ->
                        method.getName().equals("memory") ? memory : method.invoke(system, arguments));
    }

    /** Replaces parts of members that start after this call. */
    public LocalCluster with(UnaryOperator<MemberParts> parts) {
        exchange = parts;
        return this;
    }

    /** Changes a setting of members that start after this call. */
    public LocalCluster with(String flag, String value) {
        settings.put(flag, value);
        return this;
    }

    /** Starts a new cluster with these members. */
    public LocalCluster found(String... names) throws Exception {
        for (var name : names) {
            url(name);
        }
        for (var name : names) {
            start(name, "new");
        }
        for (var name : names) {
            member(name).joined().get();
        }
        return this;
    }

    /** Starts one member of a new cluster, but not the other one. So it has no leader and does not become ready. */
    KvorumMember foundWithout(String missing, String name) throws Exception {
        url(missing);
        url(name);
        start(name, "new");
        return member(name);
    }

    /** Starts a member of a {@code new} or {@code existing} cluster without waiting until it is ready. */
    public Node begin(String name, String state) throws IOException {
        url(name);
        start(name, state);
        return node(name);
    }

    /** Starts a member that was added to the cluster. */
    public KvorumMember join(String name) throws Exception {
        start(name, "existing");
        node(name).ready().get();
        return member(name);
    }

    /** Returns the peer URL of a member. The first call selects a free port. */
    public String url(String name) throws IOException {
        if (!urls.containsKey(name)) {
            urls.put(name, "http://127.0.0.1:" + FreePorts.of(1)[0]);
        }
        return urls.get(name);
    }

    /** Removes a member from the list, because members that join later must not name it. */
    public void forget(String name) {
        urls.remove(name);
        node(name).stop().run();
        nodes.remove(name);
    }

    /** Stops a member. {@link #restart} starts it again. */
    public void stop(String name) {
        node(name).stop().run();
        nodes.remove(name);
    }

    /** Restarts a stopped member. */
    public KvorumMember restart(String name) throws Exception {
        return join(name);
    }

    public Node node(String name) {
        return Objects.requireNonNull(nodes.get(name), name);
    }

    public KvorumMember member(String name) {
        return node(name).member();
    }

    public List<KvorumMember> members() {
        return nodes.values().stream().map(Node::member).toList();
    }

    /** Waits until all members know the same leader, and returns it. */
    public KvorumMember leader() {
        await(() -> members().stream().filter(KvorumMember::isLeader).count() == 1
                && members().stream().map(KvorumMember::leader).distinct().count() == 1);
        return members().stream().filter(KvorumMember::isLeader).findFirst().orElseThrow();
    }

    /** Returns a member that is not the leader. */
    public KvorumMember follower() {
        long leader = leader().memberId();
        return members().stream()
                .filter(member -> member.memberId() != leader)
                .findFirst()
                .orElseThrow();
    }

    public static void put(KvorumMember member, String key, String value) throws Exception {
        var put = new PutRequest(Bytes.utf8(key), Bytes.utf8(value), 0, false, false, false);
        assertThat(get(member.propose(put, Caller.process()))).isInstanceOf(ApplyResult.Kv.class);
    }

    /** Returns the number of keys in the member's own state. */
    public static long keys(KvorumMember member) throws Exception {
        var zero = Bytes.of((byte) 0);
        var all = new RangeRequest(zero, zero, 0, 0, 0, 0, true, false, true, 0, 0, 0, 0);
        return ((RangeResult.Rows) get(member.keys().range(all, Caller.process()))).count();
    }

    /** Waits until the member's own state has this number of keys. */
    public static void awaitKeys(KvorumMember member, long count) throws Exception {
        Await.every(5).until(() -> count + " keys", () -> keys(member), found -> found == count);
    }

    public static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get();
    }

    /** Promotes a learner as soon as it has caught up. */
    public static MemberChange promote(KvorumMember asked, long id) throws Exception {
        return Await.every(20)
                .ignoring(e -> e instanceof ExecutionException
                        && e.getCause() instanceof RequestException refused
                        && refused.error() == ErrorCode.LEARNER_NOT_READY)
                .until(
                        () -> "the promotion",
                        () -> get(asked.cluster().promoteMember(id, Caller.process())),
                        change -> true);
    }

    public static void await(BooleanSupplier condition) {
        Await.await(condition::getAsBoolean);
    }

    /** Returns the settings of a member of a {@code new} or {@code existing} cluster. */
    public MemberSettings config(String name, String state) throws IOException {
        var own = new HashMap<>(settings);
        var initialMembers = new ArrayList<String>();
        urls.forEach((each, url) -> initialMembers.add(each + "=" + url));
        own.put("name", name);
        own.put("data-dir", directory.resolve(name).toString());
        own.put("listen-peer-urls", url(name));
        own.put("initial-advertise-peer-urls", url(name));
        own.put("initial-cluster", String.join(",", initialMembers));
        own.put("initial-cluster-state", state);
        return new MemberSettings(own);
    }

    private void start(String name, String state) throws IOException {
        var environment = heapBytes == 0 ? new SystemEnvironment() : environmentWith(new MemoryBudget(heapBytes));
        var metrics = new SeriesRegistry(environment);
        var engine = RealParts.engine(String.valueOf(settings.get("storage-engine")));
        var parts = exchange.apply(RealParts.of(engine, environment, metrics, moreEngines));
        var ended = new CompletableFuture<Throwable>();
        var config = config(name, state);
        var members =
                new DiscoveredCluster(config.get(Setting.INITIAL_CLUSTER), config.get(Setting.INITIAL_CLUSTER_TOKEN));
        var start = MemberStart.begin(
                parts, config, request -> CompletableFuture.completedFuture(members), ended::complete);
        await(() -> start.running().isPresent() || start.ready().isDone());
        var member = start.running().orElseThrow(() -> {
            var refusal = start.ready()
                    .handle((none, failure) -> Futures.unwrap(failure))
                    .join();
            start.abort();
            if (refusal instanceof Error error) {
                throw error;
            }
            return (RuntimeException) refusal;
        });
        nodes.put(name, new Node(member, member.ready(), ended, start::stepDown, start::close, start::abort));
    }

    /** Without leadership transfers: one to a member that has just stopped would wait for its timeout. */
    @Override
    public void close() {
        nodes.values().forEach(node -> node.abort().run());
    }
}
