// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.proxy.grpc.ProxyFixture.bytes;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.client.rpc.RequestStream;
import org.kvorum.api.client.rpc.ResponseStream;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.bytes.Bytes;
import org.kvorum.client.rpc.ChannelSource;
import org.kvorum.client.rpc.Messages;
import org.kvorum.client.rpc.Scheduler;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.env.sim.SimEnvironment;
import org.kvorum.env.sim.Simulation;
import org.kvorum.proto.etcdserverpb.PutRequest;
import org.kvorum.proto.etcdserverpb.RangeRequest;
import org.kvorum.proto.etcdserverpb.RangeResponse;
import org.kvorum.proto.etcdserverpb.WatchCreateRequest;
import org.kvorum.proto.etcdserverpb.WatchRequest;
import org.kvorum.proto.etcdserverpb.WatchResponse;
import org.kvorum.proto.mvccpb.Event;

/** Proxies in virtual time, behind a channel that delays messages and loses answers. A seed repeats a run exactly. */
@ParameterizedClass(name = "seed {0}")
@MethodSource("seeds")
@Tag("full")
final class ProxySimulationTest {
    private static final List<ByteString> KEYS = List.of(bytes("a"), bytes("b"));
    private static final int STEPS = 600;

    private final Simulation simulation;
    private final RandomGenerator random;
    private final EventLoop clusterLoop;
    private final ModelCluster cluster;
    private final List<Node> nodes = new ArrayList<>();

    /** Callbacks of futures cannot throw, so they report here. */
    private final List<String> violations = new ArrayList<>();

    /** The number of reads that were answered without the cluster. */
    private int hits;

    private record Node(SimEnvironment machine, EventLoop loop, LossyChannel channel, ProxyServices services) {}

    static LongStream seeds() {
        // With the last one, a late event arrives during a write.
        return LongStream.concat(LongStream.range(0, 20), LongStream.of(224));
    }

    ProxySimulationTest(long seed) {
        this.simulation = new Simulation(seed);
        this.random = simulation.random();
        this.clusterLoop = loop(simulation.newEnvironment("cluster"));
        this.cluster = new ModelCluster(clusterLoop);
    }

    private EventLoop loop(SimEnvironment machine) {
        return machine.newEventLoop("main", failure -> violations.add(failure.toString()));
    }

    private Node start(String leasingPrefix) {
        var machine = simulation.newEnvironment("proxy-" + nodes.size());
        var loop = loop(machine);
        var channel = new LossyChannel(simulation, cluster, clusterLoop, loop);
        var settings = new ProxyServices.Settings(
                "", leasingPrefix, false, new ProxyRegistry.Settings("", "", "", Duration.ZERO));
        var services = new ProxyServices(
                settings,
                ChannelSource.of(channel),
                Scheduler.of(loop, machine.ticker(), machine.random()),
                Metrics.none());
        var node = new Node(machine, loop, channel, services);
        nodes.add(node);
        return node;
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private void pass(int millisMax) {
        simulation.runFor(Duration.ofMillis(random.nextInt(millisMax)));
    }

    private void heal() {
        nodes.forEach(node -> node.channel().faulty = false);
        simulation.runFor(Duration.ofMinutes(2));
    }

    /** Completes with the revision of the write. Some clients leave before the response. */
    private CompletableFuture<Long> put(Node node, ByteString key) {
        var request = Protobuf.encode(PutRequest.newBuilder().setKey(key).build());
        var call = node.services().calls(ApiMethod.PUT).call(ApiMethod.PUT, ClientMetadata.PROXY, request);
        if (node.channel().faulty && random.nextInt(10) == 0) {
            node.loop().schedule(Duration.ofMillis(random.nextInt(20)), () -> call.cancel(false));
        }
        return call.thenApply(Messages::revision);
    }

    /** Reads a key, which must have been changed at the revision or later. */
    private CompletableFuture<Void> read(Node node, ByteString key, boolean serializable, long revisionMin) {
        var request = RangeRequest.newBuilder().setKey(key).setSerializable(serializable);
        var call = node.services()
                .calls(ApiMethod.RANGE)
                .call(ApiMethod.RANGE, ClientMetadata.PROXY, Protobuf.encode(request.build()));
        hits += call.isDone() ? 1 : 0;
        return call.thenAccept(reply -> {
            var pairs =
                    Protobuf.decode(RangeResponse.getDefaultInstance(), reply).getKvsList();
            long revision = pairs.isEmpty() ? 0 : pairs.get(0).getModRevision();
            if (revision < revisionMin) {
                violations.add(key.toStringUtf8() + " of revision " + revision + " instead of " + revisionMin);
            }
        });
    }

    @Test
    void theCacheIsNeverOlderThanAnAnsweredWriteOrAMinute() {
        var node = start("");
        var written = new HashMap<ByteString, Long>();
        for (int step = 0; step < STEPS; step++) {
            var key = any(KEYS);
            var unused = random.nextInt(8) == 0
                    ? put(node, key).thenAccept(revision -> written.merge(key, revision, Math::max))
                    : read(node, key, random.nextInt(4) > 0, written.getOrDefault(key, 0L));
            pass(50);
        }
        assertThat(hits).isGreaterThan(STEPS / 10);

        heal();
        var key = KEYS.get(0);
        var unused = read(node, key, true, 0);
        simulation.runFor(Duration.ofSeconds(1));
        cluster.putDirectly(key);
        simulation.runFor(Duration.ofMinutes(1));
        var last = read(node, key, true, cluster.modRevision(key));
        simulation.runFor(Duration.ofSeconds(1));
        assertThat(last).isCompleted();
        assertThat(violations).isEmpty();
    }

    @Test
    void aLeasedKeyIsNeverOld() {
        start("leasing/");
        start("leasing/");
        for (int step = 0; step < STEPS; step++) {
            var node = any(nodes);
            var key = any(KEYS);
            boolean writes = random.nextInt(12) == 0;
            node.loop().execute(() -> {
                var unused = writes ? put(node, key) : read(node, key, false, cluster.modRevision(key));
            });
            pass(400);
        }
        assertThat(hits).isPositive();
        assertThat(violations).isEmpty();

        heal();
        var writes = nodes.stream().map(node -> put(node, any(KEYS))).toList();
        simulation.runFor(Duration.ofSeconds(10));
        assertThat(writes)
                .as("no leasing key is left behind")
                .allSatisfy(write -> assertThat(write).isCompleted());
    }

    /** After the pause, the read comes before the timers and the events that would report the loss. */
    @Test
    void aProxyThatWasPausedDoesNotTrustItsLease() {
        var paused = start("leasing/");
        var other = start("leasing/");
        var key = KEYS.get(0);
        heal();
        while (hits == 0) {
            var unused = read(paused, key, false, 0);
            simulation.runFor(Duration.ofSeconds(1));
        }
        paused.machine().pause(Duration.ofSeconds(70));
        var reads = new ArrayList<CompletableFuture<Void>>();
        paused.loop().execute(() -> reads.add(read(paused, key, false, cluster.modRevision(key))));
        var write = put(other, key);

        simulation.runFor(Duration.ofSeconds(69));
        assertThat(write).isCompleted();
        simulation.runFor(Duration.ofSeconds(2));
        assertThat(reads).singleElement().satisfies(read -> assertThat(read).isCompleted());
        assertThat(violations).isEmpty();
    }

    @Test
    void watchesGetEachEventOnceAndEndUpShared() {
        var node = start("");
        var clients = new ArrayList<WatchClient>();
        for (int step = 0; step < STEPS; step++) {
            if (clients.isEmpty() || random.nextInt(25) == 0) {
                long start = random.nextBoolean() ? 0 : random.nextInt(1, cluster.history.size() + 5);
                clients.add(new WatchClient(node, any(KEYS), start));
            } else if (random.nextInt(5) == 0) {
                any(clients).setReady(random.nextBoolean());
            } else {
                cluster.putDirectly(any(KEYS));
            }
            pass(200);
        }
        clients.forEach(client -> client.setReady(true));
        heal();
        // These are after every start, and show each watch that it has reached the present.
        for (int i = 0; i < 5; i++) {
            KEYS.forEach(cluster::putDirectly);
            simulation.runFor(Duration.ofSeconds(1));
        }

        for (var client : clients) {
            assertThat(client.events)
                    .isNotEmpty()
                    .isEqualTo(cluster.history.stream()
                            .filter(event -> event.getKv().getKey().equals(client.key)
                                    && event.getKv().getModRevision() >= client.start)
                            .toList());
        }
        assertThat(cluster.watchers).hasSameSizeAs(KEYS);
        assertThat(violations).isEmpty();
    }

    /** A client with one watch. */
    private final class WatchClient implements ResponseStream {
        private final ByteString key;
        private final RequestStream requests;
        private final List<Event> events = new ArrayList<>();

        /** The first revision that the client must see; 0 until the proxy has named it. */
        private long start;

        private boolean ready = true;

        WatchClient(Node node, ByteString key, long start) {
            this.key = key;
            this.start = start;
            this.requests = node.services().open(ApiMethod.WATCH, ClientMetadata.PROXY, this);
            var create = WatchCreateRequest.newBuilder().setKey(key).setStartRevision(start);
            requests.next(Protobuf.encode(
                    WatchRequest.newBuilder().setCreateRequest(create).build()));
        }

        void setReady(boolean now) {
            ready = now;
            if (now) {
                requests.ready();
            }
        }

        @Override
        public boolean isReady() {
            return ready;
        }

        @Override
        public void send(Bytes message) {
            var response = Protobuf.decode(WatchResponse.getDefaultInstance(), message);
            if (response.getCreated() && start == 0) {
                start = response.getHeader().getRevision() + 1;
            }
            events.addAll(response.getEventsList());
        }

        @Override
        public void complete() {
            violations.add("a watch has ended");
        }

        @Override
        public void fail(RpcException error) {
            violations.add("a watch has failed: " + error.text());
        }
    }
}
