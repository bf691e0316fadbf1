// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.client.rpc.ResponseStream;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.bytes.Bytes;
import org.kvorum.client.rpc.CallOptions;
import org.kvorum.client.rpc.Credentials;
import org.kvorum.client.rpc.Errors;
import org.kvorum.client.rpc.RpcClient;
import org.kvorum.client.rpc.Scheduler;
import org.kvorum.frames.FrameOutput;
import org.kvorum.frames.Frames;
import org.kvorum.frames.Hpack;
import org.kvorum.tls.TlsFiles;

/** The client against a server that sends the frames that a test chooses. */
final class ConnectionTest {
    private static final Bytes REQUEST = Bytes.utf8("request");
    private static final CallOptions PATIENT = CallOptions.within(Duration.ZERO);

    private final ServerSocket listener = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
    private final Scheduler scheduler = Scheduler.system();
    private final Semaphore receiveBytes = new Semaphore(10 << 20);
    private final Balancer balancer = new Balancer(
            List.of("127.0.0.1:" + listener.getLocalPort()),
            new Dialer(
                    new ConnectionOptions(
                            ConnectionOptions.tls(TlsFiles.NONE, "", false),
                            false,
                            Duration.ZERO,
                            Duration.ZERO,
                            Duration.ZERO,
                            false,
                            100),
                    scheduler),
            Balancer.Policy.PICK_FIRST);
    private final RpcClient client = new RpcClient(balancer, Credentials.NONE, scheduler);

    ConnectionTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        balancer.close();
        scheduler.close();
        listener.close();
    }

    private final class Peer implements AutoCloseable {
        private final Socket socket = listener.accept();
        private final DataInputStream in = new DataInputStream(socket.getInputStream());

        Peer(String settings) throws IOException {
            in.skipNBytes(Frames.PREFACE.length);
            send(Frames.SETTINGS, 0, 0, settings);
        }

        /** Skips frames until one of a stream has this type. Returns its stream and its length. */
        String next(int type) throws IOException {
            while (true) {
                int first = in.readInt();
                in.skipNBytes(1);
                int stream = in.readInt();
                in.skipNBytes(first >>> 8);
                if ((first & 0xff) == type && (stream != 0 || type == Frames.PING)) {
                    return stream + ":" + (type == Frames.HEADERS ? "" : first >>> 8);
                }
            }
        }

        void send(int type, int flags, int stream, String hex) throws IOException {
            var out = new FrameOutput(64);
            out.frame(hex.length() / 2, type, flags, stream);
            out.bytes(HexFormat.of().parseHex(hex), 0, hex.length() / 2);
            socket.getOutputStream().write(out.array(), 0, out.length());
        }

        void headers(int stream, int flags, String... fields) throws IOException {
            var block = new FrameOutput(64);
            for (int i = 0; i < fields.length; i += 2) {
                Hpack.literal(block, fields[i], fields[i + 1]);
            }
            var hex = HexFormat.of().formatHex(block.array(), 0, block.length());
            send(Frames.HEADERS, flags, stream, hex.substring(0, 4));
            send(Frames.CONTINUATION, Frames.END_HEADERS, stream, hex.substring(4));
        }

        void respond(int stream, String... data) throws IOException {
            headers(stream, 0, ":status", "200", "content-type", "application/grpc+proto");
            for (var part : data) {
                send(Frames.DATA, Frames.PADDED, stream, "02" + part + "0000");
            }
            headers(stream, Frames.END_STREAM, "grpc-status", "0");
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    private static KvorumException failure(CompletableFuture<?> call) {
        return Errors.of(catchThrowable(call::join));
    }

    private Balancer withSharedLimit() throws IOException {
        var tls = ConnectionOptions.tls(TlsFiles.NONE, "", false);
        var options = new ConnectionOptions(
                tls, false, Duration.ZERO, Duration.ZERO, Duration.ZERO, false, Integer.MAX_VALUE, receiveBytes);
        return new Balancer(
                List.of("127.0.0.1:" + listener.getLocalPort()),
                new Dialer(options, scheduler),
                Balancer.Policy.PICK_FIRST);
    }

    @Test
    void largeResponsesAreRejectedAtTheirLength() throws Exception {
        var nineMebibytes = "0000900000";
        try (var shared = withSharedLimit()) {
            var limited = new RpcClient(shared, Credentials.NONE, scheduler);
            var page = limited.call(ApiMethod.RANGE, REQUEST, PATIENT.with(Map.of(CallOptions.PAGE, "true")));
            try (var peer = new Peer("")) {
                assertThat(peer.next(Frames.HEADERS)).isEqualTo("1:");
                peer.respond(1, nineMebibytes);
                assertThat(failure(page)).hasMessageContaining("larger than max");

                var first = limited.call(ApiMethod.PUT, REQUEST, PATIENT);
                assertThat(peer.next(Frames.HEADERS)).isEqualTo("3:");
                peer.headers(3, 0, ":status", "200", "content-type", "application/grpc");
                peer.send(Frames.DATA, 0, 3, nineMebibytes);
                var second = limited.call(ApiMethod.PUT, REQUEST, PATIENT);
                assertThat(peer.next(Frames.HEADERS)).isEqualTo("5:");
                peer.respond(5, nineMebibytes);
                assertThat(failure(second)).hasMessageContaining("other large responses");

                peer.headers(3, Frames.END_STREAM, "grpc-status", "0");
                assertThat(failure(first)).hasMessageContaining("middle of a message");
                assertThat(receiveBytes.availablePermits()).isEqualTo(10 << 20);
            }
        }
    }

    @Test
    void keepsTheLimitsOfTheServer() throws Exception {
        var first = client.call(ApiMethod.PUT, REQUEST, PATIENT);
        var second = client.call(ApiMethod.PUT, REQUEST, PATIENT);
        // one stream at a time, with a window of four bytes
        try (var peer = new Peer("000300000001" + "000400000004")) {
            assertThat(peer.next(Frames.DATA)).isEqualTo("1:4");
            peer.send(Frames.WINDOW_UPDATE, 0, 1, "00000100");
            assertThat(peer.next(Frames.DATA)).isEqualTo("1:8");
            assertThat(peer.next(Frames.DATA)).isEqualTo("1:0");
            peer.send(0x77, 0, 0, "ff");
            peer.send(Frames.PING, 0, 0, "0102030405060708");
            assertThat(peer.next(Frames.PING)).isEqualTo("0:8");
            peer.respond(1, "0000", "00000261", "62");
            assertThat(first.get()).isEqualTo(Bytes.utf8("ab"));
            assertThat(peer.next(Frames.HEADERS)).isEqualTo("3:");
            peer.respond(3, "0000000000");
            assertThat(second.get()).isEqualTo(Bytes.EMPTY);
        }
    }

    @Test
    void aWriteMovesToAnotherConnectionWhenAQueuedWatchTakesTheOnlyStream() throws Exception {
        var first = client.call(ApiMethod.PUT, REQUEST, PATIENT);
        try (var peer = new Peer("000300000001")) {
            peer.next(Frames.HEADERS);
            var watch = client.call(ApiMethod.WATCH, REQUEST, PATIENT);
            var second = client.call(ApiMethod.PUT, REQUEST, PATIENT);
            var connection = (Connection) balancer.pick().get();
            peer.respond(1, "0000000000");
            first.get();
            assertThat(connection.isUsable()).isFalse();
            try (var next = new Peer("")) {
                next.next(Frames.HEADERS);
                next.respond(1, "0000000000");
                second.get();
            }
            assertThat(watch).isNotDone();
        }
    }

    @Test
    void repeatsAWriteOnlyIfTheServerHasNotSeenIt() throws Exception {
        var seen = client.call(ApiMethod.PUT, REQUEST, PATIENT);
        var unseen = client.call(ApiMethod.PUT, REQUEST, PATIENT);
        try (var peer = new Peer("")) {
            peer.next(Frames.HEADERS);
            peer.next(Frames.HEADERS);
            peer.send(Frames.RST_STREAM, 0, 3, "00000007");
            assertThat(peer.next(Frames.HEADERS)).isEqualTo("5:");
            peer.send(Frames.GOAWAY, 0, 0, "00000001" + "00000000");
            try (var next = new Peer("")) {
                next.next(Frames.HEADERS);
                next.respond(1, "0000000000");
                unseen.get();
            }
            assertThat(seen).isNotDone();
        }
        assertThat(failure(seen).code()).isEqualTo(ErrorCode.CONNECTION_LOST);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            00000000ff             | received message larger than max (255 vs. 100)
            00ffffffff             | received message larger than max (4294967295 vs. 100)
            0100000000             | compressed
            000000000261           | in the middle of a message
            ''                     | without a response
            """)
    void aBadAnswerEndsOnlyItsCall(String data, String reason) throws Exception {
        var call = client.call(ApiMethod.PUT, REQUEST, PATIENT);
        try (var peer = new Peer("")) {
            peer.next(Frames.HEADERS);
            peer.respond(1, data);
            assertThat(failure(call))
                    .hasMessageContaining(reason)
                    .matches(error -> Errors.of(error).isIndeterminate());

            var next = client.call(ApiMethod.PUT, REQUEST, PATIENT);
            peer.next(Frames.HEADERS);
            peer.headers(3, Frames.END_STREAM, ":status", "200", "grpc-status", "3", "grpc-message", "%C3%A4 100%");
            assertThat(failure(next))
                    .hasMessage("\u00e4 100%")
                    .matches(error -> !Errors.of(error).isIndeterminate());
        }
    }

    @Test
    void leavesAServerThatSendsPingsButDoesNotRead() throws Exception {
        var call = client.call(ApiMethod.PUT, REQUEST, PATIENT);
        try (var peer = new Peer("")) {
            peer.next(Frames.HEADERS);
            var pings = HexFormat.of().parseHex(("000008060000000000" + "00".repeat(8)).repeat(1000));
            assertThat(catchThrowable(() -> {
                        while (true) {
                            peer.socket.getOutputStream().write(pings);
                        }
                    }))
                    .isInstanceOf(IOException.class);
            assertThat(failure(call)).hasMessageContaining("does not read");
        }
    }

    @Test
    void endsAStreamWhoseServerIgnoresItsWindow() throws Exception {
        var end = new CompletableFuture<String>();
        client.open(ApiMethod.SNAPSHOT, Map.of(), new ResponseStream() {
            @Override
            public boolean isReady() {
                return false;
            }

            @Override
            public void send(Bytes response) {}

            @Override
            public void complete() {
                end.complete("complete");
            }

            @Override
            public void fail(RpcException error) {
                end.complete(error.text());
            }
        });
        try (var peer = new Peer("")) {
            peer.next(Frames.HEADERS);
            var messages = ("000000005f" + "00".repeat(95)).repeat(100);
            peer.respond(1, Collections.nCopies(110, messages).toArray(String[]::new));
            assertThat(end.get()).contains("flow control window");
        }
    }

    @Test
    void namesAnAnswerThatIsNotGrpc() throws Exception {
        var call = client.call(ApiMethod.PUT, REQUEST, PATIENT);
        try (var peer = new Peer("")) {
            peer.next(Frames.HEADERS);
            peer.headers(1, 0, ":status", "502", "content-type", "text/html");
            assertThat(failure(call)).hasMessageContaining("HTTP status 502");
            assertThat(peer.next(Frames.RST_STREAM)).isEqualTo("1:4");
        }
    }

    @Test
    void aSentRequestWithoutAnAnswerIsUnknown() throws Exception {
        var connected = balancer.pick();
        try (var peer = new Peer("")) {
            connected.get();
            var call = client.call(ApiMethod.PUT, REQUEST, CallOptions.within(Duration.ofMillis(500)));
            assertThat(failure(call).code()).isEqualTo(ErrorCode.DEADLINE_EXCEEDED);
            assertThat(peer.next(Frames.RST_STREAM)).isEqualTo("1:4");
        }
    }
}
