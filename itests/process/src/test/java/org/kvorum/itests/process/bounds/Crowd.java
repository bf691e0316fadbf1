// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.bounds;

import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Flags;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.frames.Frames;

/** Many clients on one thread, each with its own connection. They send the same requests, and discard the responses. */
final class Crowd implements Closeable {
    private static final int TICK_MILLIS = 100;

    /** What the slowest client reads in a tick. They differ, so that they do not share their messages. */
    private static final int SLOW_BYTES = 1000;

    private static final int SMALL_WINDOW = 65_535;
    private static final int LARGE_WINDOW = 1 << 30;

    /** How a request reaches the member, and where the responses wait for a client that does not read them. */
    enum Transport {
        /** In the stream, for its flow-control window. */
        GRPC,
        /** In the connection, for the socket. */
        GRPC_SOCKET,
        GATEWAY,
        GATEWAY_HTTP2,
        WEBSOCKET;

        boolean isGrpc() {
            return this == GRPC || this == GRPC_SOCKET;
        }

        boolean hasWindow() {
            return this == GRPC || this == GATEWAY_HTTP2;
        }
    }

    enum Reader {
        PROMPT,
        SLOW,
        FROZEN,
        /** Stops reading shortly before the end of a message of a megabyte. */
        ALMOST,
        /** Closes the connection at the first bytes of a long response. */
        CLOSING
    }

    /** Calls on one connection, each of which sends the request so many times. */
    record Load(ApiMethod method, Message request, int repeats, int calls) {}

    private final Transport transport;
    private final Reader reader;
    private final List<Client> clients = new ArrayList<>();
    private final ByteBuffer scratch = ByteBuffer.allocateDirect(1 << 20);
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final Future<?> ticks;
    private final byte[] requests;
    private final SocketAddress address;

    Crowd(Fixture fixture, Transport transport, Reader reader, Load load) throws IOException {
        // A TCP socket would take megabytes of small messages before one has to wait in the member.
        this.address = transport.hasWindow()
                ? new InetSocketAddress(InetAddress.getLoopbackAddress(), fixture.port())
                : UnixDomainSocketAddress.of(fixture.socket());
        this.transport = transport;
        this.reader = reader;
        this.requests = encode(load);
        this.ticks = timer.scheduleWithFixedDelay(this::tick, 0, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Connects more clients. Their requests follow at the next tick, all at once. */
    void add(int count) throws IOException {
        var added = new ArrayList<Client>();
        for (int i = 0; i < count; i++) {
            var socket = SocketChannel.open(address);
            socket.configureBlocking(false);
            added.add(new Client(socket, SLOW_BYTES + i % 100 * SLOW_BYTES / 50));
        }
        synchronized (this) {
            clients.addAll(added);
        }
    }

    /** Returns whether the member has sent something to each client, or has closed its connection. */
    synchronized boolean isServed() throws Exception {
        if (ticks.isDone()) {
            ticks.get();
        }
        return clients.stream().allMatch(client -> client.received > 0 || !client.socket.isOpen());
    }

    private synchronized void tick() {
        for (var client : clients) {
            try {
                if (client.socket.isOpen()) {
                    client.tick();
                }
            } catch (IOException disconnected) {
                client.close();
            }
        }
    }

    @Override
    public synchronized void close() {
        timer.shutdownNow();
        clients.forEach(Client::close);
    }

    private int window() {
        if (!transport.hasWindow() || reader == Reader.PROMPT) {
            return LARGE_WINDOW;
        }
        return reader == Reader.ALMOST ? 990_000 : SMALL_WINDOW;
    }

    private byte[] encode(Load load) throws IOException {
        var out = ByteStreams.newDataOutput();
        var json = JsonFormat.printer().omittingInsignificantWhitespace().print(load.request());
        var path = transport.isGrpc()
                ? "/" + load.method().path()
                : "/v3/" + load.method().routes().get(0);
        if (transport == Transport.GATEWAY) {
            out.write(latin1("POST " + path + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: "
                    + json.length() * load.repeats() + "\r\n\r\n" + json.repeat(load.repeats())));
        } else if (transport == Transport.WEBSOCKET) {
            out.write(latin1("GET " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: Upgrade\r\n"
                    + "Upgrade: websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: " + "A".repeat(22)
                    + "==\r\n\r\n"));
            // Text frames with a mask of zeros, each followed by a ping.
            out.write(latin1(("\201" + (char) (0x80 | json.length()) + "\0\0\0\0" + json + "\211\200\0\0\0\0")
                    .repeat(load.repeats())));
        } else {
            var message = load.request().toByteArray();
            var grpc = ByteBuffer.allocate(5 + message.length).put((byte) 0).putInt(message.length);
            encodeHttp2(out, load, path, transport.isGrpc() ? grpc.put(message).array() : latin1(json));
        }
        return out.toByteArray();
    }

    private void encodeHttp2(ByteArrayDataOutput out, Load load, String path, byte[] message) {
        out.write(Frames.PREFACE);
        var setting = ByteBuffer.allocate(6).putChar(Http2CodecUtil.SETTINGS_INITIAL_WINDOW_SIZE);
        frame(out, Frames.SETTINGS, 0, 0, setting.putInt(window()).array());
        grant(out, 0, LARGE_WINDOW);
        var headers = Grpc.headers(path, transport.isGrpc() ? "application/grpc" : "application/json");
        boolean ends = !load.method().equals(ApiMethod.WATCH) && load.repeats() == 1;
        for (int stream = 1; stream < 2 * load.calls(); stream += 2) {
            frame(out, Frames.HEADERS, Http2Flags.END_HEADERS, stream, latin1(headers));
            for (int i = 0; i < load.repeats(); i++) {
                frame(out, Frames.DATA, ends ? Http2Flags.END_STREAM : 0, stream, message);
            }
        }
    }

    private static void grant(ByteArrayDataOutput out, int stream, int bytes) {
        var increment = ByteBuffer.allocate(4).putInt(bytes);
        frame(out, Frames.WINDOW_UPDATE, 0, stream, increment.array());
    }

    private static void frame(ByteArrayDataOutput out, int type, int flags, int stream, byte[] payload) {
        out.writeInt((payload.length << 8) | type);
        out.write(flags);
        out.writeInt(stream);
        out.write(payload);
    }

    private static byte[] latin1(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    private final class Client {
        private final SocketChannel socket;
        private final int slowBytes;
        private ByteBuffer unsent = ByteBuffer.wrap(requests);
        private long received;

        Client(SocketChannel socket, int slowBytes) {
            this.slowBytes = slowBytes;
            this.socket = socket;
        }

        void tick() throws IOException {
            if (reader == Reader.SLOW && transport.hasWindow() && !unsent.hasRemaining()) {
                var out = ByteStreams.newDataOutput();
                grant(out, 1, slowBytes);
                unsent = ByteBuffer.wrap(out.toByteArray());
            }
            socket.write(unsent);
            for (long left = allowedBytes(); left > 0; ) {
                int bytes = socket.read(scratch.clear().limit((int) Math.min(left, scratch.capacity())));
                if (bytes < 0) {
                    close();
                }
                received += Math.max(0, bytes);
                left = bytes > 0 ? left - bytes : 0;
            }
            if (reader == Reader.CLOSING && received > 1000) {
                close();
            }
        }

        private long allowedBytes() {
            if (transport.hasWindow()) {
                return Long.MAX_VALUE;
            }
            return switch (reader) {
                case PROMPT -> Long.MAX_VALUE;
                case SLOW, CLOSING -> slowBytes;
                case FROZEN -> 1 - received;
                case ALMOST -> 700_000 - received;
            };
        }

        void close() {
            try {
                socket.close();
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        }
    }
}
