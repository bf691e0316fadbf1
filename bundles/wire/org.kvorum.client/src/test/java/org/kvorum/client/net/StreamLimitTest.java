// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.client.rpc.RequestStream;
import org.kvorum.api.client.rpc.ResponseStream;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.bytes.Bytes;
import org.kvorum.client.rpc.Errors;
import org.kvorum.client.rpc.Scheduler;
import org.kvorum.frames.FrameOutput;
import org.kvorum.frames.Frames;
import org.kvorum.frames.Hpack;
import org.kvorum.frames.Http2Error;
import org.kvorum.tls.TlsFiles;

/**
 * Runs seeded orders of calls, responses, cancellations, resets, stream limits and GOAWAYs on a connection. Each call
 * must reach the server, or be refused as unsent, although the long-lived calls never end.
 */
final class StreamLimitTest {
    private static final List<ApiMethod> SHORT = List.of(ApiMethod.PUT, ApiMethod.LEASE_REVOKE);
    private static final List<ApiMethod> LONG_LIVED = List.of(
            ApiMethod.WATCH,
            ApiMethod.OBSERVE,
            ApiMethod.HEALTH_WATCH,
            ApiMethod.LEASE_KEEP_ALIVE,
            ApiMethod.LOCK,
            ApiMethod.CAMPAIGN,
            ApiMethod.SNAPSHOT,
            ApiMethod.RANGE_STREAM);

    @Test
    void noCallWaitsBehindLongLivedCalls() throws Exception {
        var tls = ConnectionOptions.tls(TlsFiles.NONE, "", false);
        var options = new ConnectionOptions(tls, false, Duration.ZERO, Duration.ZERO, Duration.ofHours(1), false, 100);
        try (var listener = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
                var scheduler = Scheduler.system()) {
            var dialer = new Dialer(options, scheduler);
            var seeds = new Random(Long.getLong("kvorum.seed", 1));
            for (int i = 0; i < 300; i++) {
                var connected = dialer.connect("member:1", List.of(listener.getLocalSocketAddress()), false);
                try (var socket = listener.accept()) {
                    new Scenario(new Random(seeds.nextLong()), socket, connected).run();
                }
            }
        }
    }

    private static final class Call implements ResponseStream {
        final ApiMethod method;
        final RequestStream requests;

        /** Zero until the server has seen the call. */
        int stream;

        volatile boolean ended;
        volatile boolean refused;

        Call(MemberConnector.Channel connection, ApiMethod method, int number) {
            this.method = method;
            requests = connection.open(method.path(), Map.of("call", "#" + number), this);
        }

        void cancel() {
            ended = true;
            requests.cancelled();
        }

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void send(Bytes response) {}

        @Override
        public void complete() {
            ended = true;
        }

        @Override
        public void fail(RpcException error) {
            refused = Errors.of(error).code() == ErrorCode.UNREACHABLE;
        }

        boolean isRunning() {
            return stream != 0 && !ended && !refused;
        }

        @Override
        public String toString() {
            return method.name() + "@" + stream;
        }
    }

    /** Acts as both the callers and the server. */
    private static final class Scenario {
        private final Random random;
        private final Socket socket;
        private final DataInputStream in;
        private final MemberConnector.Channel connection;
        private final List<Call> calls = new ArrayList<>();
        private final List<String> steps = new ArrayList<>();

        Scenario(Random random, Socket socket, CompletableFuture<MemberConnector.Channel> connected)
                throws IOException {
            this.random = random;
            this.socket = socket;
            socket.setTcpNoDelay(true);
            in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
            in.skipNBytes(Frames.PREFACE.length);
            limit(random.nextInt(8) == 0 ? Integer.MAX_VALUE : random.nextInt(5));
            connection = connected.join();
        }

        void run() throws Exception {
            var longLived = random.nextBoolean() ? ApiMethod.WATCH : any(LONG_LIVED);
            for (int i = random.nextInt(20); i >= 0 && !connection.closed().isDone(); i--) {
                step(longLived);
                settle();
            }
            // A server may permit no stream at all, but only temporarily.
            if (steps.contains("limit 0") && connection.isUsable()) {
                limit(1);
                settle();
            }
            while (!running(SHORT).isEmpty()) {
                respond(any(running(SHORT)));
                settle();
            }
            assertThat(calls).as("%s", steps).allMatch(call -> call.stream != 0 || call.ended || call.refused);
            assertThat(connection.unusable().isDone()).as("%s", steps).isNotEqualTo(connection.isUsable());

            calls.forEach(Call::cancel);
            if (!connection.isUsable()) {
                connection.closed().get();
            }
        }

        private void step(ApiMethod longLived) throws IOException {
            int choice = random.nextInt(24);
            var running = running(ApiMethod.all());
            if (choice < 3) {
                limit(random.nextInt(7));
            } else if (choice < 6 && !calls.isEmpty()) {
                record("cancel", any(calls)).cancel();
            } else if (choice > 10 || running.isEmpty()) {
                var method = random.nextInt(3) == 0 ? longLived : any(SHORT);
                steps.add(method.name());
                calls.add(new Call(connection, method, calls.size()));
            } else if (choice == 10) {
                int last = record("GOAWAY after", any(running)).stream;
                send(Frames.GOAWAY, 0, 0, ByteBuffer.allocate(8).putInt(last).array());
            } else if (choice == 9) {
                int stream = record("refuse", any(running)).stream;
                send(Frames.RST_STREAM, 0, stream, new byte[] {0, 0, 0, Http2Error.REFUSED_STREAM});
            } else {
                respond(any(running));
            }
        }

        private List<Call> running(List<ApiMethod> methods) {
            return calls.stream()
                    .filter(call -> call.isRunning() && methods.contains(call.method))
                    .toList();
        }

        private <T> T any(List<T> choices) {
            return choices.get(random.nextInt(choices.size()));
        }

        private Call record(String action, Call call) {
            steps.add(action + " " + call);
            return call;
        }

        private void limit(int streams) throws IOException {
            steps.add("limit " + streams);
            var setting = new FrameOutput(Frames.SETTING_BYTES);
            Frames.setting(setting, Frames.SETTING_STREAMS_MAX, streams);
            send(Frames.SETTINGS, 0, 0, Arrays.copyOf(setting.array(), setting.length()));
        }

        private void respond(Call call) throws IOException {
            var block = new FrameOutput(32);
            Hpack.literal(block, "grpc-status", "0");
            int stream = record("respond to", call).stream;
            send(
                    Frames.HEADERS,
                    Frames.END_HEADERS | Frames.END_STREAM,
                    stream,
                    Arrays.copyOf(block.array(), block.length()));
        }

        private void send(int type, int flags, int stream, byte[] content) throws IOException {
            var out = new FrameOutput(64);
            out.frame(content.length, type, flags, stream);
            out.bytes(content, 0, content.length);
            socket.getOutputStream().write(out.array(), 0, out.length());
        }

        /** Waits until the client has reacted to all steps, so that a seed always has the same result. */
        private void settle() throws Exception {
            try {
                send(Frames.PING, 0, 0, new byte[Frames.PING_BYTES]);
                for (int type = -1; type != Frames.PING; ) {
                    int first = in.readInt();
                    type = first & 0xff;
                    in.skipNBytes(1);
                    int stream = in.readInt();
                    var content = new String(in.readNBytes(first >>> 8), StandardCharsets.ISO_8859_1);
                    if (type == Frames.HEADERS) {
                        calls.get(Integer.parseInt(content.substring(content.lastIndexOf('#') + 1))).stream = stream;
                    }
                }
            } catch (IOException closed) {
                connection.closed().get();
            }
            if (!connection.isUsable() && calls.stream().allMatch(call -> call.ended || call.refused)) {
                connection.closed().get();
            }
        }
    }
}
