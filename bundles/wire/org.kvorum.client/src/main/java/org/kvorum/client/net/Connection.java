// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.net;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.client.rpc.RequestStream;
import org.kvorum.api.client.rpc.ResponseStream;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.client.rpc.CallOptions;
import org.kvorum.client.rpc.Errors;
import org.kvorum.client.rpc.Scheduler;
import org.kvorum.concurrent.Cancellable;
import org.kvorum.frames.FrameInput;
import org.kvorum.frames.FrameOutput;
import org.kvorum.frames.Frames;
import org.kvorum.frames.HeaderDecoder;
import org.kvorum.frames.Hpack;
import org.kvorum.frames.Http2Error;
import org.kvorum.text.GoDuration;

/**
 * An HTTP/2 connection (RFC 9113) for gRPC calls. One thread reads frames and calls the response streams; another one
 * writes what {@link Http2Streams} has collected, so callers never wait for the network. Thread-safe.
 */
final class Connection implements MemberConnector.Channel {
    /** See {@link CallOptions#PAGE}. */
    private static final int PAGE_BYTES_MAX = 8 << 20;

    private static final Duration PING_INTERVAL_MIN = Duration.ofSeconds(10);
    private static final Duration PING_TIMEOUT_DEFAULT = Duration.ofSeconds(20);

    /** These calls must not wait behind others: a lease or a lock depends on them. */
    private static final Set<String> URGENT =
            Set.of(ApiMethod.LEASE_KEEP_ALIVE.path(), ApiMethod.LEASE_REVOKE.path(), ApiMethod.AUTHENTICATE.path());

    /** These calls may never end: they wait for other calls, or for a caller that reads their responses. */
    private static final Set<String> LONG_LIVED = Set.of(
            ApiMethod.WATCH.path(),
            ApiMethod.OBSERVE.path(),
            ApiMethod.HEALTH_WATCH.path(),
            ApiMethod.LOCK.path(),
            ApiMethod.CAMPAIGN.path(),
            ApiMethod.SNAPSHOT.path(),
            ApiMethod.RANGE_STREAM.path());

    private final Endpoint endpoint;
    private final ConnectionOptions options;
    private final Scheduler scheduler;
    private final Socket raw;
    private final DataInputStream input;
    private final OutputStream output;
    private final Http2Streams streams;
    private final CompletableFuture<String> unusable = new CompletableFuture<>();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private final AtomicBoolean probing = new AtomicBoolean();

    /** These belong to the reading thread. */
    private final HeaderDecoder decoder = new HeaderDecoder(Http2Streams.HEAD_BYTES_MAX);

    private final FrameInput frame = new FrameInput(Frames.DEFAULT_FRAME_BYTES_MAX);
    private int type;
    private int flags;
    private int id;
    private int unacknowledged;

    private volatile long heardNanos;
    private volatile Cancellable pingTimer = () -> {};
    private volatile @Nullable KvorumException abortReason;

    /**
     * Exchanges the first frames. Blocks.
     *
     * @param raw the socket without TLS
     * @param early see {@link MemberConnector#connect}
     */
    Connection(
            Endpoint endpoint, Socket socket, Socket raw, ConnectionOptions options, Scheduler scheduler, boolean early)
            throws IOException {
        this.streams = new Http2Streams(this::canceled, early);
        this.endpoint = endpoint;
        this.options = options;
        this.scheduler = scheduler;
        this.raw = raw;
        this.input = new DataInputStream(new BufferedInputStream(socket.getInputStream(), 1 << 15));
        this.output = socket.getOutputStream();
        try {
            var preface = Objects.requireNonNull(streams.take(new FrameOutput(0)));
            output.write(preface.array(), 0, preface.length());
            readFrame();
            if (type != Frames.SETTINGS) {
                throw protocolError("the first frame is not a SETTINGS frame");
            }
            settings();
        } catch (Http2Error e) {
            throw new java.net.ProtocolException("the server does not support HTTP/2, which gRPC requires");
        } catch (InterruptedException e) {
            throw new AssertionError("the first frames are there without waiting", e);
        }
    }

    @Override
    public RequestStream open(String method, Map<String, String> metadata, ResponseStream responses) {
        // Headers without indexing need no state that the order of streams would change.
        var head = new FrameOutput(256);
        // A server that lowers the size of the table waits for this confirmation (RFC 9113, 4.3.1).
        Hpack.emptyTable(head);
        Hpack.literal(head, ":method", "POST");
        Hpack.literal(head, ":scheme", endpoint.usesTls(options.tlsByDefault()) ? "https" : "http");
        Hpack.literal(head, ":path", "/" + method);
        Hpack.literal(head, ":authority", endpoint.hostHeader());
        Hpack.literal(head, "content-type", "application/grpc");
        Hpack.literal(head, "te", "trailers");
        metadata.forEach((name, value) -> Hpack.literal(head, name, value));
        int bytesMax = Math.min(
                options.responseBytesMax(),
                metadata.containsKey(CallOptions.PAGE) ? PAGE_BYTES_MAX : Integer.MAX_VALUE);
        var stream = streams
        .new Stream(
                head,
                isLongLived(method, metadata),
                URGENT.contains(method),
                scheduler.nanos(),
                responses,
                new ResponseReader(responses, bytesMax, options.receiveBytes()));
        if (!streams.add(stream)) {
            responses.fail(notSent());
        }
        drainIfUnusable();
        return stream;
    }

    /** A single renewal has a deadline. A stream of renewals, which a proxy forwards, has none. */
    private static boolean isLongLived(String method, Map<String, String> metadata) {
        return LONG_LIVED.contains(method)
                || (method.equals(ApiMethod.LEASE_KEEP_ALIVE.path()) && !metadata.containsKey("grpc-timeout"));
    }

    /** Follows every event that can start a stream: a new call, a cancellation, and any frame of the server. */
    private void drainIfUnusable() {
        if (!unusable.isDone() && !isUsable()) {
            shutDown();
        }
    }

    @Override
    public boolean isUsable() {
        return streams.isUsable();
    }

    @Override
    public CompletableFuture<String> unusable() {
        return unusable;
    }

    @Override
    public CompletableFuture<Void> closed() {
        return closed;
    }

    @Override
    public void shutDown() {
        drain(Integer.MAX_VALUE);
    }

    private void drain(int lastId) {
        var refused = streams.drain(lastId);
        var reason = abortReason;
        unusable.complete(reason == null ? "the last connection accepts no new calls" : reason.getMessage());
        refused.forEach(stream -> stream.responses.fail(notSent()));
    }

    @Override
    public void abort(KvorumException reason) {
        if (abortReason == null) {
            abortReason = reason;
        }
        Dialer.close(raw);
    }

    /** Reads until the connection ends, and then ends all calls. */
    void run() {
        Dialer.start("kvorum-client-writer", this::write);
        ping();
        String reason = "internal client error";
        try {
            while (true) {
                readFrame();
                handleFrame();
                drainIfUnusable();
                if (streams.isFlooded()) {
                    throw protocolError("it sends frames, but does not read the acknowledgments");
                }
            }
        } catch (IOException | Http2Error e) {
            reason = e instanceof EOFException ? "the server closed it" : String.valueOf(e.getMessage());
        } finally {
            abort(lost(reason));
            pingTimer.cancel();
            shutDown();
            var status = Errors.status(Objects.requireNonNull(abortReason));
            streams.close().forEach(stream -> stream.responses.fail(status));
            closed.complete(null);
        }
    }

    private void write() {
        String reason = "internal client error";
        try {
            for (var frames = streams.take(new FrameOutput(0)); frames != null; frames = streams.take(frames)) {
                output.write(frames.array(), 0, frames.length());
            }
            reason = "it is not needed any more";
        } catch (IOException | InterruptedException e) {
            reason = String.valueOf(e.getMessage());
        } finally {
            abort(lost(reason));
        }
    }

    /** Sends a ping after a long idle time, and closes the connection if no response arrives. */
    private void ping() {
        if (options.pingInterval().isZero() || abortReason != null) {
            return;
        }
        var interval = Collections.max(List.of(options.pingInterval(), PING_INTERVAL_MIN));

        long heard = heardNanos;
        var rest = interval.minusNanos(scheduler.nanos() - heard);
        if (!rest.isNegative()) {
            pingTimer = scheduler.schedule(rest.plusMillis(1), this::ping);
        } else if (streams.isIdle() && !options.pingsWhenIdle()) {
            pingTimer = scheduler.schedule(interval, this::ping);
        } else {
            streams.control(Frames.PING, 0, new byte[Frames.PING_BYTES]);
            pingTimer = expectResponse(heard, this::ping);
        }
    }

    /** A caller that gives up without having heard from the server may be using a half-open connection. */
    private void canceled(Http2Streams.Stream stream) {
        if (heardNanos - stream.openedNanos < 0) {
            probe();
        }
        drainIfUnusable();
    }

    /** {@inheritDoc} It is an empty SETTINGS frame, because servers limit pings, and forbid them without a call. */
    @Override
    public void probe() {
        if (abortReason == null && !probing.getAndSet(true)) {
            long heard = heardNanos;
            streams.control(Frames.SETTINGS, 0, new byte[0]);
            var _ = expectResponse(heard, () -> probing.set(false));
        }
    }

    private Cancellable expectResponse(long heard, Runnable then) {
        var timeout = options.pingTimeout().isZero() ? PING_TIMEOUT_DEFAULT : options.pingTimeout();
        return scheduler.schedule(timeout, () -> {
            if (heardNanos == heard) {
                abort(lost("the server did not respond to a keepalive ping within " + GoDuration.format(timeout)));
            }
            then.run();
        });
    }

    private void readFrame() throws IOException, Http2Error {
        int first = input.readInt();
        int length = first >>> 8;
        if (length > Frames.DEFAULT_FRAME_BYTES_MAX) {
            throw protocolError("a frame has " + length + " bytes");
        }
        type = first & 0xff;
        flags = input.readUnsignedByte();
        id = input.readInt() & Integer.MAX_VALUE;
        frame.clear();
        int start = frame.extend(length);
        input.readFully(frame.array(), start, length);
        heardNanos = scheduler.nanos();
    }

    private void handleFrame() throws IOException, Http2Error {
        switch (type) {
            case Frames.DATA -> data();
            case Frames.HEADERS -> headers();
            case Frames.RST_STREAM -> reset(number());
            case Frames.SETTINGS -> settings();
            case Frames.WINDOW_UPDATE -> streams.widen(id, number());
            case Frames.GOAWAY -> drain(number());
            case Frames.PING -> {
                if (frame.remaining() != Frames.PING_BYTES) {
                    throw protocolError("a PING frame has " + frame.remaining() + " bytes");
                }
                if ((flags & Frames.ACK) == 0) {
                    streams.control(Frames.PING, Frames.ACK, Arrays.copyOf(frame.array(), frame.remaining()));
                }
            }
            case Frames.PUSH_PROMISE, Frames.CONTINUATION -> throw protocolError("a frame has the type " + type);
            default -> {
                // Unknown frames must be ignored.
            }
        }
    }

    private int number() throws Http2Error {
        if (frame.remaining() < 4) {
            throw protocolError("a frame is too short");
        }
        return frame.i32() & Integer.MAX_VALUE;
    }

    /** Skips what precedes the content of a DATA or HEADERS frame, and returns the length of the content. */
    private int content(int skipped) throws Http2Error {
        int padding = (flags & Frames.PADDED) == 0 ? 0 : frame.remaining() == 0 ? 1 : frame.u8();
        int length = frame.remaining() - skipped - padding;
        if (length < 0) {
            throw protocolError("a frame is too short");
        }
        frame.position(frame.position() + skipped);
        return length;
    }

    private void settings() {
        if ((flags & Frames.ACK) == 0) {
            while (frame.remaining() >= Frames.SETTING_BYTES) {
                streams.setting(frame.u16(), Integer.toUnsignedLong(frame.i32()));
            }
            streams.control(Frames.SETTINGS, Frames.ACK, new byte[0]);
        }
    }

    private void data() throws Http2Error {
        int bytes = frame.remaining();
        int length = content(0);
        unacknowledged += bytes;
        if (unacknowledged >= Http2Streams.CONNECTION_WINDOW_BYTES / 4) {
            streams.control(
                    Frames.WINDOW_UPDATE,
                    0,
                    ByteBuffer.allocate(4).putInt(unacknowledged).array());
            unacknowledged = 0;
        }
        boolean last = (flags & Frames.END_STREAM) != 0;
        deliver(id, last, stream -> {
            if (!streams.received(stream, bytes)) {
                throw new RpcException(StatusCode.INTERNAL, "the server has exceeded the flow control window");
            }
            stream.reader.data(frame, length);
            if (last) {
                stream.reader.headers(List.of(), true);
            } else if (stream.responses.isReady()) {
                streams.acknowledge(stream);
            }
        });
    }

    private void headers() throws IOException, Http2Error {
        int streamId = id;
        boolean last = (flags & Frames.END_STREAM) != 0;
        var block = new FrameInput(frame.remaining());
        block.add(frame, content((flags & Frames.PRIORITIZED) == 0 ? 0 : Frames.PRIORITY_BYTES));
        while ((flags & Frames.END_HEADERS) == 0) {
            readFrame();
            if (type != Frames.CONTINUATION || id != streamId || block.remaining() > Http2Streams.HEAD_BYTES_MAX) {
                throw protocolError("the header block is incomplete");
            }
            block.add(frame, frame.remaining());
        }
        // also for a stream that was cancelled, because later headers can refer to these
        var fields = decoder.read(block, block.remaining());
        deliver(streamId, last, stream -> stream.reader.headers(fields, last));
    }

    private void reset(int code) {
        deliver(id, true, stream -> {
            throw code == Http2Error.REFUSED_STREAM
                    ? notSent()
                    : Errors.status(lost("the server reset the stream with error code " + code));
        });
    }

    /** Passes a frame to its stream. An exception ends only this stream. */
    private void deliver(int streamId, boolean last, Consumer<Http2Streams.Stream> action) {
        var stream = streams.get(streamId);
        if (stream == null) {
            return;
        }
        try {
            action.accept(stream);
        } catch (RuntimeException e) {
            if (streams.remove(stream, !last)) {
                stream.responses.fail(Errors.status(e));
            }
            return;
        }
        if (last && streams.remove(stream, false)) {
            stream.responses.complete();
        }
    }

    private KvorumException lost(String reason) {
        return new KvorumException(ErrorCode.CONNECTION_LOST, endpoint.text() + ": " + reason);
    }

    private RpcException notSent() {
        return Errors.status(new KvorumException(ErrorCode.UNREACHABLE, endpoint.text() + " accepts no new calls"));
    }

    private static Http2Error protocolError(String reason) {
        return new Http2Error(Http2Error.PROTOCOL, "HTTP/2 protocol error by the server: " + reason);
    }
}
