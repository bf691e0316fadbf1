// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.proxy.grpc.ProxyFixture.bytes;
import static org.kvorum.proxy.grpc.ProxyFixture.metric;
import static org.kvorum.proxy.grpc.ProxyFixture.put;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.support.Await;
import org.kvorum.proto.etcdserverpb.WatchCancelRequest;
import org.kvorum.proto.etcdserverpb.WatchCreateRequest;
import org.kvorum.proto.etcdserverpb.WatchGrpc;
import org.kvorum.proto.etcdserverpb.WatchRequest;
import org.kvorum.proto.etcdserverpb.WatchResponse;

@Timeout(180)
final class WatchProxyTest {
    private static final String WATCHERS = "etcd_debugging_mvcc_watcher_total";

    @TempDir
    private Path directory;

    /** The stream of a client, which reads only when it is told to. */
    private static final class Stream extends ClientCall.Listener<WatchResponse> {
        private final ClientCall<WatchRequest, WatchResponse> call;
        private final BlockingQueue<WatchResponse> received = new LinkedBlockingQueue<>();

        Stream(ManagedChannel client) {
            call = client.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
            call.start(this, new Metadata());
        }

        @Override
        public void onMessage(WatchResponse response) {
            received.add(response);
        }

        Stream watch(String key, long start) {
            var create = WatchCreateRequest.newBuilder().setKey(bytes(key)).setStartRevision(start);
            call.sendMessage(WatchRequest.newBuilder().setCreateRequest(create).build());
            return this;
        }

        WatchResponse next() {
            call.request(1);
            try {
                var response = received.poll(60, TimeUnit.SECONDS);
                assertThat(response).isNotNull();
                return response;
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        }

        /** Returns the values of the next events. */
        List<String> values(int count) {
            var values = new ArrayList<String>();
            while (values.size() < count) {
                next().getEventsList()
                        .forEach(event -> values.add(event.getKv().getValue().toStringUtf8()));
            }
            return values;
        }
    }

    private static List<String> numbers(int from, int to) {
        return IntStream.range(from, to).mapToObj(String::valueOf).toList();
    }

    private static void await(Callable<Boolean> condition) {
        Await.every(20).until(condition);
    }

    @Test
    void equalWatchesShareOneWatchOfTheCluster() throws Exception {
        try (var cluster = new ProxyFixture(directory, 1)) {
            var client = cluster.client(cluster.proxy());
            for (int i = 0; i < 20; i++) {
                put(client, "k", String.valueOf(i));
            }
            int port = cluster.members.get(0).clientEndpoint().getPort();
            var streams = new ArrayList<Stream>();
            for (int i = 0; i < 30; i++) {
                // revision 2 has the value 0
                var stream = new Stream(client).watch("k", i % 3 == 0 ? 0 : 2 + i % 20);
                assertThat(stream.next().getCreated()).isTrue();
                streams.add(stream);
            }
            await(() -> metric(port, "/metrics", WATCHERS) == 1);
            for (int i = 20; i < 40; i++) {
                put(client, "k", String.valueOf(i));
            }
            for (int i = 0; i < 30; i++) {
                int from = i % 3 == 0 ? 20 : i % 20;
                assertThat(streams.get(i).values(40 - from)).isEqualTo(numbers(from, 40));
            }
            streams.forEach(stream -> stream.call.cancel("done", null));
            await(() -> metric(port, "/metrics", WATCHERS) == 0);
        }
    }

    @Test
    void aWatchContinuesOnAnotherMember() throws Exception {
        try (var cluster = new ProxyFixture(directory, 3)) {
            var client = cluster.client(cluster.proxy());
            var last = cluster.client(cluster.members.get(2));
            var stream = new Stream(client).watch("k", 0);
            assertThat(stream.next().getCreated()).isTrue();
            put(last, "k", "0");
            assertThat(stream.values(1)).containsExactly("0");
            // the proxy is connected to the first one
            cluster.members.get(0).kill();
            for (int i = 1; i < 10; i++) {
                put(last, "k", String.valueOf(i));
            }
            assertThat(stream.values(9)).isEqualTo(numbers(1, 10));
        }
    }

    @Test
    void aClientThatReadsLateGetsAllEvents() throws Exception {
        try (var cluster = new ProxyFixture(directory, 1)) {
            var client = cluster.client(cluster.proxy());
            var slow = new Stream(cluster.client(cluster.proxy())).watch("k", 0);
            var fast = new Stream(client).watch("k", 0);
            assertThat(slow.next().getCreated()).isTrue();
            assertThat(fast.next().getCreated()).isTrue();
            var large = "x".repeat(100_000);
            for (int i = 0; i < 100; i++) {
                put(client, "k", i + large);
                assertThat(fast.values(1)).containsExactly(i + large);
            }
            assertThat(slow.values(100))
                    .isEqualTo(IntStream.range(0, 100).mapToObj(i -> i + large).toList());
        }
    }

    /** The member allows fewer streams than there are watches. */
    @Test
    void differentWatchesShareAStreamToTheCluster() throws Exception {
        try (var cluster = new ProxyFixture(directory, 1, "max-concurrent-streams", "10")) {
            var client = cluster.client(cluster.proxy());
            var stream = new Stream(client);
            for (int i = 0; i < 50; i++) {
                assertThat(stream.watch("k" + i, 0).next().getWatchId()).isEqualTo(i);
            }
            put(client, "k7", "7");
            put(client, "k42", "42");
            assertThat(stream.values(2)).containsExactly("7", "42");
        }
    }

    @Test
    void aCanceledWatchEndsAndOthersOfTheStreamContinue() throws Exception {
        try (var cluster = new ProxyFixture(directory, 1)) {
            var client = cluster.client(cluster.proxy());
            var stream = new Stream(client).watch("a", 0);
            assertThat(stream.next().getWatchId()).isZero();
            stream.watch("b", 0);
            assertThat(stream.next().getWatchId()).isEqualTo(1);
            stream.call.sendMessage(WatchRequest.newBuilder()
                    .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(0))
                    .build());
            assertThat(stream.next().getCanceled()).isTrue();
            put(client, "a", "1");
            put(client, "b", "2");
            assertThat(stream.values(1)).containsExactly("2");
        }
    }
}
