// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.http2;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.StatusCode;
import org.kvorum.concurrent.Ticker;
import org.kvorum.frames.FrameInput;
import org.kvorum.frames.Frames;
import org.kvorum.frames.Http2Error;
import org.kvorum.http.call.CallEvents;
import org.kvorum.http.call.CallHandler;
import org.kvorum.http.call.ConnectionMemory;
import org.kvorum.http.call.GrpcLimits;
import org.kvorum.http.call.WebExchange;
import org.kvorum.sockets.AddressText;
import org.kvorum.sockets.UnexpectedErrors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server's side of one HTTP/2 connection (RFC 9113), made for gRPC. It must receive the first bytes of the client,
 * because it replaces a handler that has only looked at them.
 *
 * <p>This class has the streams and the end of the connection. {@link FrameReader} and {@link FrameWriter} have the two
 * directions; {@link Deadlines} and {@link Keepalive} have the timers. Everything runs on the event loop of the
 * connection, unless a method says otherwise.
 */
public final class Http2Connection extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(Http2Connection.class);

    /** The window of each stream after the client has begun a long request. */
    private static final int WIDE_WINDOW_BYTES = 1 << 20;

    /** A client that causes so much output without reading it is disconnected. */
    private static final long UNREAD_BYTES_MAX = 8L << 20;

    final FrameWriter writer;
    private final FrameReader reader;
    private final Keepalive keepalive;
    private final Deadlines deadlines;

    private final @Nullable CallHandler handler;
    private final Function<WebExchange, CallEvents> web;
    private final GrpcLimits limits;
    private final @Nullable String certificateUser;
    private final ConnectionMemory.Account memory;

    /** The client chooses the keys. This kind of map stays fast if they collide. */
    private final Map<Integer, Http2Stream> streams = new HashMap<>();

    private @Nullable ChannelHandlerContext context;
    private volatile boolean reading;
    private boolean closing;

    /** Whether the client was notified that no more calls are accepted. */
    private boolean draining;

    private int lastStream;

    /** How much a client may send on one stream before the call has accepted it. The member must have room for that. */
    int streamWindowBytes = Frames.DEFAULT_WINDOW_BYTES;

    /**
     * The highest stream that the server has ended before the client did. Frames may still be on their way for it, and
     * for lower ones.
     */
    private int lastReset;

    /**
     * Creates the handler of one connection.
     *
     * @param handler handles gRPC calls; {@code null} for a port without gRPC
     * @param web handles all other requests
     * @param certificateUser the user that the certificate of the client names; {@code null} if there is none
     * @param memory the memory of this connection for requests and responses
     */
    public Http2Connection(
            @Nullable CallHandler handler,
            Function<WebExchange, CallEvents> web,
            GrpcLimits limits,
            Ticker ticker,
            @Nullable String certificateUser,
            ConnectionMemory.Account memory) {
        this.handler = handler;
        this.web = web;
        this.limits = limits;
        this.certificateUser = certificateUser;
        this.memory = memory;
        this.keepalive = new Keepalive(this, limits, ticker);
        this.writer = new FrameWriter(this, keepalive);
        this.reader = new FrameReader(this, writer, keepalive);
        this.deadlines = new Deadlines(this, writer, ticker);
    }

    ChannelHandlerContext context() {
        if (context == null) {
            throw new IllegalStateException("not in a pipeline yet");
        }
        return context;
    }

    Channel channel() {
        return context().channel();
    }

    @Nullable
    String certificateUser() {
        return certificateUser;
    }

    ConnectionMemory.Account memory() {
        return memory;
    }

    /**
     * Returns whether the current thread handles data of this client now. Only then, other methods for streams can be
     * called without {@link #execute}.
     */
    boolean isReading() {
        return reading && context().executor().inEventLoop();
    }

    /** Runs a task on the event loop, and sends the frames that it has written. Any thread. */
    void execute(Runnable task) {
        executeWithoutFlush(() -> {
            task.run();
            writer.flush();
            writer.report();
        });
    }

    /** Runs a task on the event loop that flushes its frames itself. Returns whether it will run. Any thread. */
    boolean executeWithoutFlush(Runnable task) {
        try {
            context().executor().execute(task);
            return true;
        } catch (RejectedExecutionException e) {
            // The event loop has stopped, and this connection with it. The caller continues.
            return false;
        }
    }

    /** Runs a task on the event loop after a delay. */
    ScheduledFuture<?> schedule(Runnable task, long nanos) {
        return UnexpectedErrors.watched(context().executor().schedule(task, nanos, TimeUnit.NANOSECONDS));
    }

    /** Ends a stream immediately, without the rest of its output. Any thread. */
    void abort(Http2Stream call) {
        execute(() -> {
            if (streams.containsKey(call.id)) {
                reset(call, Http2Error.INTERNAL);
            }
        });
    }

    /** Lets long requests arrive without a round trip for each window. */
    void widenWindows() {
        if (streamWindowBytes < WIDE_WINDOW_BYTES) {
            streamWindowBytes = WIDE_WINDOW_BYTES;
            writer.out.frame(Frames.SETTING_BYTES, Frames.SETTINGS, 0, 0);
            Frames.setting(writer.out, Frames.SETTING_WINDOW_BYTES, WIDE_WINDOW_BYTES);
        }
    }

    void reset(Http2Stream call, int code) {
        remove(call);
        sendReset(call.id, code);
        call.cancel();
    }

    private void sendReset(int stream, int code) {
        lastReset = Math.max(lastReset, stream);
        Frames.reset(writer.out, stream, code);
    }

    private void remove(Http2Stream call) {
        streams.remove(call.id);
        deadlines.remove(call);
        writer.remove(call);
    }

    // ---- events of the channel ----

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
        // The memory is released then, but channelInactive() waits behind all other tasks of the event loop.
        ctx.channel().closeFuture().addListener(closed -> discardOutput());
        writer.greet(limits.concurrentStreamsMax());
        keepalive.start();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        var received = (ByteBuf) message;
        if (closing) {
            received.release();
            return;
        }
        reading = true;
        try {
            reader.read(received);
        } catch (Http2Error e) {
            disconnect(e);
        } finally {
            received.release();
            writer.write();
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        reading = false;
        keepalive.received();
        writer.takeSubmitted();
        if (ctx.channel().bytesBeforeWritable() > UNREAD_BYTES_MAX) {
            disconnect(notReading());
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (ctx.channel().isWritable()) {
            writer.writeReady();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        closing = true;
        keepalive.stop();
        deadlines.stopTimer();
        var left = new ArrayList<>(streams.values());
        left.forEach(this::remove);
        left.forEach(Http2Stream::cancel);
        memory.close();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        UnexpectedErrors.log("closing a client connection after an error", cause);
        var _ = ctx.close();
    }

    // ---- the end ----

    boolean isClosing() {
        return closing;
    }

    /** Accepts no more calls, and closes the connection when the current ones have ended. Any thread. */
    public void shutDown() {
        execute(() -> {
            if (!closing && !draining) {
                draining = true;
                Frames.goAway(writer.out, lastStream, Http2Error.NONE, "");
                writer.flush();
                closeIfDone();
            }
        });
    }

    void closeIfDone() {
        if (draining && streams.isEmpty() && !closing) {
            closing = true;
            writer.end();
        }
    }

    private void disconnect(Http2Error error) {
        if (!closing) {
            if (error.code() == Http2Error.ENHANCE_YOUR_CALM) {
                var address = channel().remoteAddress();
                LOG.atWarn()
                        .addKeyValue("remote-addr", address == null ? "" : AddressText.of(address))
                        .addKeyValue("reason", error.getMessage())
                        .log("closing the connection of a client that exceeds a limit");
            }
            discardOutput();
            Frames.goAway(writer.out, lastStream, error.code(), String.valueOf(error.getMessage()));
            writer.flush();
            var _ = context().close();
        }
    }

    /** Closes the connection without notifying the client. */
    void close() {
        discardOutput();
        var _ = context().close();
    }

    /** Begins to close. With TLS, that can take seconds, during which no output may wait. */
    private void discardOutput() {
        closing = true;
        streams.values().forEach(Http2Stream::discardOutput);
        writer.report();
    }

    // ---- events of the reader ----

    void onReset(int stream) throws Http2Error {
        checkOpened(stream);
        var call = streams.get(stream);
        if (call != null) {
            remove(call);
            call.cancel();
            closeIfDone();
        }
    }

    void onWindowUpdate(int stream, int bytes) throws Http2Error {
        checkOpened(stream);
        var call = streams.get(stream);
        if (call != null && !writer.growWindow(call, bytes)) {
            reset(call, Http2Error.FLOW_CONTROL);
        }
    }

    private void checkOpened(int stream) throws Http2Error {
        if (stream % 2 == 0 || (stream > lastStream && !draining)) {
            throw FrameReader.protocolError("a frame is for stream " + stream + ", which does not exist");
        }
    }

    /** Returns whether the client knows that a stream is closed. */
    private boolean isClosedByClient(int stream) {
        return lastReset < stream && stream <= lastStream;
    }

    /** Takes the next {@code content} bytes of the input, from a frame that has {@code length} with its padding. */
    void onData(int stream, FrameInput in, int content, int length, boolean ends) throws Http2Error {
        var call = streams.get(stream);
        if (call == null) {
            checkOpened(stream);
            if (isClosedByClient(stream)) {
                Frames.reset(writer.out, stream, Http2Error.STREAM_CLOSED);
            }
            return;
        }
        if (call.isClientDone()) {
            throw new Http2Error(Http2Error.STREAM_CLOSED, "data after the end of a stream");
        }
        call.contentBytes += content;
        if (hasWrongLength(call, ends)) {
            reset(call, Http2Error.PROTOCOL);
            return;
        }
        if (!call.data(in, content, length)) {
            throw new Http2Error(Http2Error.FLOW_CONTROL, "a stream exceeded its flow-control window");
        }
        if (ends) {
            call.clientDone();
        }
    }

    private static boolean hasWrongLength(Http2Stream call, boolean ends) {
        long announced = call.head.contentLength();
        return announced >= 0 && (ends ? call.contentBytes != announced : call.contentBytes > announced);
    }

    void onHeaders(int stream, RequestHead head, boolean ends) throws Http2Error {
        if (stream % 2 == 0) {
            throw FrameReader.protocolError("a client cannot open stream " + stream);
        }
        if (stream <= lastStream) {
            trailers(stream, head, ends);
            return;
        }
        if (draining) {
            // The client retries the call on another connection.
            return;
        }
        lastStream = stream;
        if (!head.isValidRequest() || (ends && head.contentLength() > 0)) {
            sendReset(stream, Http2Error.PROTOCOL);
            return;
        }
        if (limits.concurrentStreamsMax() > 0 && streams.size() >= limits.concurrentStreamsMax()) {
            sendReset(stream, Http2Error.REFUSED_STREAM);
            return;
        }
        var calls = head.isCall() ? handler : null;
        if (!memory.use(Http2Stream.bytes(head))) {
            refuse(stream, calls != null, ends);
            return;
        }
        var call = new Http2Stream(this, stream, head, calls != null, limits.messageBytesMax());
        streams.put(stream, call);
        if (calls == null) {
            call.opened(web.apply(call));
        } else if (head.unknownEncoding() == null) {
            call.opened(calls.open(call));
        } else {
            refuseEncoding(call);
        }
        if (calls != null && head.timeoutNanos() > 0) {
            deadlines.add(call);
        }
        if (ends) {
            call.clientDone();
        }
    }

    // These are methods of their own because the JVM's compiler only inlines small ones, and every request passes
    // onHeaders().

    private void refuse(int stream, boolean isCall, boolean ends) {
        if (!isCall) {
            sendReset(stream, Http2Error.ENHANCE_YOUR_CALM);
            return;
        }
        writer.heads.trailers(
                writer.out,
                stream,
                StatusCode.RESOURCE_EXHAUSTED,
                memory.refusal().text(),
                true);
        if (!ends) {
            sendReset(stream, Http2Error.NONE);
        }
    }

    /** Handles further headers of a stream. They only end it: their fields have no meaning in gRPC. */
    private void trailers(int stream, RequestHead head, boolean ends) throws Http2Error {
        var call = streams.get(stream);
        if (call == null) {
            if (isClosedByClient(stream)) {
                int code = stream == lastStream ? Http2Error.STREAM_CLOSED : Http2Error.PROTOCOL;
                throw new Http2Error(code, "stream " + stream + " cannot be opened after stream " + lastStream);
            }
        } else if (call.isClientDone()) {
            reset(call, Http2Error.STREAM_CLOSED);
        } else if (!ends || !head.isValidTrailers() || hasWrongLength(call, true)) {
            reset(call, Http2Error.PROTOCOL);
        } else {
            call.clientDone();
        }
    }

    private static void refuseEncoding(Http2Stream call) {
        call.end(
                StatusCode.UNIMPLEMENTED,
                "grpc: Decompressor is not installed for grpc-encoding \"" + call.head.unknownEncoding() + "\"");
    }

    // ---- events of the writer ----

    /** Called when the whole response of a stream is written. */
    void onAnswered(Http2Stream call) {
        if (!call.isClientDone()) {
            sendReset(call.id, Http2Error.NONE);
        }
        remove(call);
        call.complete();
    }

    /** Called when nothing more can be written for now. */
    void onWritten() {
        if (closing) {
            return;
        }
        writer.report();
        if (memory.output().isEvicted()) {
            disconnect(notReading());
        } else {
            closeIfDone();
        }
    }

    private static Http2Error notReading() {
        return new Http2Error(Http2Error.ENHANCE_YOUR_CALM, "the client does not read its responses");
    }
}
