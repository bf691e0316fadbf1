// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.itests.process.cluster.KvorumCluster.TIMEOUT;
import static org.kvorum.itests.process.cluster.KvorumCluster.await;
import static org.kvorum.itests.process.cluster.KvorumCluster.bytes;
import static org.kvorum.itests.process.cluster.KvorumCluster.get;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.Client;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.opentelemetry.proto.collector.trace.v1.ExportTraceServiceRequest;
import io.opentelemetry.proto.collector.trace.v1.ExportTraceServiceResponse;
import io.opentelemetry.proto.collector.trace.v1.TraceServiceGrpc;
import io.opentelemetry.proto.trace.v1.Span;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.itests.support.SrvServer;

/** The traces that members send to a collector. */
@Tag("full")
class TracingTest {
    private static final String CLIENT_SPAN = "b7ad6b7169203331";
    private static final int SPANS = 8;

    @TempDir
    private Path directory;

    /** A span and the member that has sent it. */
    private record Sent(String member, Span span) {}

    /** Receives the spans of all traces. */
    private static final class Collector extends TraceServiceGrpc.TraceServiceImplBase implements AutoCloseable {
        private final Server server;
        private final List<Sent> spans = new ArrayList<>();

        Collector() throws IOException {
            server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                    .addService(this)
                    .build()
                    .start();
        }

        @Override
        public void export(ExportTraceServiceRequest request, StreamObserver<ExportTraceServiceResponse> responses) {
            for (var resource : request.getResourceSpansList()) {
                var member = resource.getResource().getAttributesList().stream()
                        .filter(attribute -> attribute.getKey().equals("service.instance.id"))
                        .map(attribute -> attribute.getValue().getStringValue())
                        .findFirst()
                        .orElseThrow();
                for (var scope : resource.getScopeSpansList()) {
                    scope.getSpansList().forEach(span -> add(new Sent(member, span)));
                }
            }
            responses.onNext(ExportTraceServiceResponse.getDefaultInstance());
            responses.onCompleted();
        }

        private synchronized void add(Sent sent) {
            spans.add(sent);
            notifyAll();
        }

        private synchronized Optional<Sent> any() {
            return spans.stream().findFirst();
        }

        /** Returns the spans of the trace when it is complete; nothing if a member has not sent its spans in time. */
        private synchronized Optional<List<Sent>> complete(String trace) throws InterruptedException {
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
            while (true) {
                var received = spans.stream()
                        .filter(sent -> hex(sent.span().getTraceId()).equals(trace))
                        .toList();
                long millis = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
                if (received.size() >= SPANS || millis <= 0) {
                    return received.size() < SPANS ? Optional.empty() : Optional.of(received);
                }
                wait(millis);
            }
        }

        @Override
        public void close() {
            server.shutdownNow();
        }
    }

    private static String hex(ByteString id) {
        return HexFormat.of().formatHex(id.toByteArray());
    }

    @Test
    void aWriteIsOneTraceOverAllMembers() throws Exception {
        try (var collector = new Collector();
                var cluster = KvorumCluster.start(
                        directory,
                        3,
                        "--enable-distributed-tracing",
                        "--distributed-tracing-address",
                        "127.0.0.1:" + collector.server.getPort())) {
            cluster.members().forEach(member -> member.awaitLine("distributed tracing enabled", TIMEOUT));
            var asked = cluster.anyBut(cluster.awaitLeader());
            // the first write has no parent, so it is not sampled
            get(asked.client().getKVClient().put(bytes("k"), bytes("untraced")));
            // A busy member may lose spans, because it waits for the collector for ten seconds only. So there are more
            // traces until one is complete.
            var traces = new AtomicInteger();
            var spans = await("spans of all members", () -> {
                var trace = String.format("%032x", traces.incrementAndGet());
                putTraced(asked.clientUrl(), trace);
                return collector.complete(trace);
            });
            assertThat(spans).hasSize(SPANS);
            var request = only(spans, asked.name(), "etcdserverpb.KV/Put");
            assertThat(hex(request.getParentSpanId())).isEqualTo(CLIENT_SPAN);
            var raft = only(spans, asked.name(), "raft");
            assertThat(raft.getParentSpanId()).isEqualTo(request.getSpanId());
            for (var member : cluster.members()) {
                var log = only(spans, member.name(), "log");
                var apply = only(spans, member.name(), "apply");
                assertThat(log.getParentSpanId()).isEqualTo(raft.getSpanId());
                assertThat(apply.getParentSpanId()).isEqualTo(raft.getSpanId());
                assertThat(apply.getStartTimeUnixNano()).isGreaterThanOrEqualTo(log.getStartTimeUnixNano());
            }
        }
    }

    /** "gRPC Name Resolution", doc/naming.md of gRPC. */
    @ParameterizedTest
    @ValueSource(strings = {"dns:///127.0.0.1:PORT", "dns://NAMES/otel.example.org:PORT", "unix://FILE"})
    void theAddressIsATargetNameOfGrpc(String form) throws Exception {
        var file = directory.resolve("s");
        try (var collector = new Collector();
                var names = new SrvServer("otel.example.org");
                var socket = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            int port = collector.server.getPort();
            names.addLoopback();
            socket.bind(UnixDomainSocketAddress.of(file));
            Thread.ofVirtual().start(() -> forward(socket, port));
            var address = form.replace("PORT", Integer.toString(port))
                    .replace("NAMES", names.address())
                    .replace("FILE", file.toString());
            try (var cluster = KvorumCluster.start(
                    directory, 1, "--enable-distributed-tracing", "--distributed-tracing-address", address)) {
                var member = cluster.awaitLeader();
                member.awaitLine("distributed tracing enabled", TIMEOUT);
                await("a span", () -> {
                    putTraced(member.clientUrl(), "1".repeat(32));
                    return collector.any();
                });
            }
        }
    }

    private static void forward(ServerSocketChannel socket, int port) {
        try {
            while (true) {
                var near = socket.accept();
                var far = SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
                Thread.ofVirtual().start(() -> copy(near, far));
                Thread.ofVirtual().start(() -> copy(far, near));
            }
        } catch (IOException closed) {
            // The test is over.
        }
    }

    private static void copy(SocketChannel from, SocketChannel to) {
        try (from;
                to) {
            Channels.newInputStream(from).transferTo(Channels.newOutputStream(to));
        } catch (IOException closed) {
            // The other direction has ended.
        }
    }

    private static void putTraced(String url, String trace)
            throws InterruptedException, ExecutionException, TimeoutException {
        try (var client = Client.builder()
                .endpoints(url)
                .header("traceparent", "00-" + trace + "-" + CLIENT_SPAN + "-01")
                .build()) {
            get(client.getKVClient().put(bytes("k"), bytes("traced")));
        }
    }

    private static Span only(List<Sent> spans, String member, String name) {
        assertThat(spans).anyMatch(sent -> is(sent, member, name));
        return spans.stream()
                .filter(sent -> is(sent, member, name))
                .map(Sent::span)
                .findFirst()
                .orElseThrow();
    }

    private static boolean is(Sent sent, String member, String name) {
        return sent.member().equals(member) && sent.span().getName().equals(name);
    }
}
