// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.http2;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.ScheduledFuture;
import java.net.SocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Ticker;
import org.kvorum.api.kv.StatusCode;
import org.kvorum.frames.FrameInput;
import org.kvorum.frames.Frames;
import org.kvorum.frames.Http2Error;
import org.kvorum.rpc.call.ClientMemory;
import org.kvorum.sockets.Defects;

/**
 * The server's side of one HTTP/2 connection (RFC 9113), made for gRPC. It must receive the first bytes of the client,
 * because it replaces a handler that has only looked at them.
 *
 * <p>Everything runs on the event loop of the connection, except {@link #submit} and {@link #execute}. Output of other
 * threads is collected, so that the responses of one batch leave in one write. Data is written only as fast as the
 * client reads; the rest waits in its stream.
 */
public final class Http2Connection extends ChannelInboundHandlerAdapter {
    /** How much a client may send on one stream before the call has accepted it. */
    static final int STREAM_WINDOW_BYTES = 1 << 20;

    private static final int CONNECTION_WINDOW_BYTES = 16 << 20;
    private static final int HEAD_BYTES_MAX = 1 << 20;

    /** Larger buffers are handed to the socket. */
    private static final int WRITE_BYTES = 64 * 1024;

    /** After this, it is the turn of the next stream. */
    private static final int TURN_BYTES = 64 * 1024;

    /** A client that causes so much output without reading it is disconnected. */
    private static final long UNREAD_BYTES_MAX = 8L << 20;

    /** How long a client may take to end a call itself after its deadline. */
    private static final long OVERDUE_NANOS = 2_000_000_000L;

    private final @Nullable CallHandler handler;
    private final WebHandler web;
    private final GrpcLimits limits;
    private final Ticker ticker;
    private final @Nullable String certificateUser;
    private final ClientMemory.Part memory;
    private final PingGuard pings;
    private final HeaderReader requestHeads = new HeaderReader(HEAD_BYTES_MAX);
    private final HeaderWriter responseHeads = new HeaderWriter();

    /** The client chooses the keys. This kind of map stays fast if they collide. */
    private final Map<Integer, Http2Stream> streams = new HashMap<>();

    /** The streams with output that can be written now. */
    private final ArrayDeque<Http2Stream> ready = new ArrayDeque<>();

    /** The streams whose output waits until the connection can take more. */
    private final Set<Http2Stream> waiting = new LinkedHashSet<>();

    /**
     * The streams whose output waits for their own window. The first one is the first that a larger initial window lets
     * continue.
     */
    private final TreeSet<Http2Stream> stalled =
            new TreeSet<>((a, b) -> a.credit == b.credit ? a.id - b.id : Long.compare(b.credit, a.credit));

    /** The calls with a deadline, the earliest first. */
    private final TreeSet<Http2Stream> limited = new TreeSet<>((a, b) ->
            a.deadlineNanos == b.deadlineNanos ? a.id - b.id : Long.signum(a.deadlineNanos - b.deadlineNanos));

    private final Runnable takeSubmitted = this::takeSubmitted;
    private final Object submission = new Object();
    private List<Output> submitted = new ArrayList<>();
    private List<Output> emptied = new ArrayList<>();
    private boolean expected;

    private @Nullable ChannelHandlerContext context;
    private final LoopBuffers buffers = LoopBuffers.current();

    /** The beginning of a frame that has not arrived completely. */
    private @Nullable FrameInput rest;

    /** How much memory the parts of frames and headers use. */
    private int partBytes;

    private long unreadBytes;
    private long countedUnreadBytes;

    private boolean greeted;
    private boolean hasSettings;
    private volatile boolean reading;
    private boolean writing;
    private boolean flushNeeded;
    private boolean closing;
    private boolean leaving;

    private @Nullable FrameInput headBlock;
    private int headStream;
    private boolean headEndsStream;

    private int lastStream;

    /**
     * The highest stream that the server has ended before the client did. Frames may still be on their way for it, and
     * for lower ones.
     */
    private int lastCutOff;

    private long window = Frames.DEFAULT_WINDOW_BYTES;
    private long streamWindow = Frames.DEFAULT_WINDOW_BYTES;
    private int frameBytesMax = Frames.DEFAULT_FRAME_BYTES_MAX;
    private int received;

    private long lastReadNanos;
    private boolean pinged;
    private @Nullable ScheduledFuture<?> idleTimer;
    private @Nullable ScheduledFuture<?> deadlineTimer;
    private long deadlineNanos;

    /**
     * Creates the handler of one connection.
     *
     * @param handler answers calls of gRPC; {@code null} for a port without gRPC
     * @param web answers all other requests
     * @param certificateUser the user that the certificate of the client names; {@code null} if there is none
     * @param memory the memory of this connection for requests and answers
     */
    public Http2Connection(
            @Nullable CallHandler handler,
            WebHandler web,
            GrpcLimits limits,
            Ticker ticker,
            @Nullable String certificateUser,
            ClientMemory.Part memory) {
        this.handler = handler;
        this.web = web;
        this.limits = limits;
        this.ticker = ticker;
        this.certificateUser = certificateUser;
        this.memory = memory;
        this.pings = new PingGuard(limits.keepaliveMin().toNanos());
    }

    private ChannelHandlerContext context() {
        if (context == null) {
            throw new IllegalStateException("not in a pipeline yet");
        }
        return context;
    }

    // ---- for streams ----

    @Nullable
    SocketAddress remoteAddress() {
        return context().channel().remoteAddress();
    }

    Channel channel() {
        return context().channel();
    }

    @Nullable
    String certificateUser() {
        return certificateUser;
    }

    ClientMemory.Part memory() {
        return memory;
    }

    /** Counts output that the windows of the client do not allow yet. */
    void unread(int change) {
        unreadBytes += change;
    }

    /**
     * Returns whether the current thread handles data of this client just now. Only then, other methods for streams can
     * be called without {@link #execute}.
     */
    boolean isReading() {
        return reading && context().executor().inEventLoop();
    }

    /** Runs a task on the event loop, and sends the frames that it has written. */
    void execute(Runnable task) {
        executeAlone(() -> {
            task.run();
            flush();
        });
    }

    private void executeAlone(Runnable task) {
        try {
            context().executor().execute(task);
        } catch (RejectedExecutionException e) {
            // The event loop has stopped, and this connection with it. The caller is a part of the member that goes on.
        }
    }

    /** Ends a stream at once, without the rest of its output. Any thread. */
    void abort(Http2Stream call) {
        execute(() -> {
            if (streams.containsKey(call.id)) {
                reset(call, Http2Error.INTERNAL);
            }
        });
    }

    private void reset(Http2Stream call, int code) {
        remove(call);
        cutOff(call.id, code);
        call.cancel();
    }

    private void cutOff(int stream, int code) {
        lastCutOff = Math.max(lastCutOff, stream);
        Frames.reset(buffers.output, stream, code);
    }

    private void remove(Http2Stream call) {
        streams.remove(call.id);
        if (call.deadlineNanos != 0) {
            limited.remove(call);
        }
        if (call.queued && !(waiting.isEmpty() && stalled.isEmpty())) {
            waiting.remove(call);
            stalled.remove(call);
        }
    }

    void windowUpdate(int stream, int bytes) {
        Frames.windowUpdate(buffers.output, stream, bytes);
    }

    /** Accepts the output of a stream from any thread. */
    void submit(Output output) {
        boolean first;
        synchronized (submission) {
            submitted.add(output);
            first = !expected;
            expected = true;
        }
        // While requests are being read, the connection looks for their responses afterwards.
        if (first && !isReading()) {
            executeAlone(takeSubmitted);
        }
    }

    // ---- events of the channel ----

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
        var greeting = buffers.output;
        boolean hasLimit = 0 < limits.concurrentStreamsMax() && limits.concurrentStreamsMax() < Integer.MAX_VALUE;
        greeting.frame((hasLimit ? 3 : 2) * Frames.SETTING_BYTES, Frames.SETTINGS, 0, 0);
        Frames.setting(greeting, Frames.SETTING_WINDOW_BYTES, STREAM_WINDOW_BYTES);
        Frames.setting(greeting, Frames.SETTING_HEAD_BYTES_MAX, HEAD_BYTES_MAX);
        if (hasLimit) {
            Frames.setting(greeting, Frames.SETTING_STREAMS_MAX, (int) limits.concurrentStreamsMax());
        }
        windowUpdate(0, CONNECTION_WINDOW_BYTES - Frames.DEFAULT_WINDOW_BYTES);
        flush();
        lastReadNanos = ticker.nanos();
        if (limits.pings()) {
            checkIdleAfter(limits.keepaliveInterval().toNanos());
        }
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
            var in = rest == null ? buffers.input : rest;
            int length = received.readableBytes();
            int index = in.extend(length);
            received.readBytes(in.array(), index, length);
            read(in);
            keepRest(in);
            countParts();
        } catch (Http2Error e) {
            disconnect(e);
        } finally {
            received.release();
            buffers.input.clear();
            write();
        }
    }

    private void keepRest(FrameInput in) {
        if (in.remaining() == 0) {
            rest = null;
        } else if (rest == null) {
            rest = new FrameInput(2 * in.remaining());
            rest.add(in, in.remaining());
        }
    }

    private void countParts() throws Http2Error {
        int bytes = (rest == null ? 0 : rest.capacity()) + (headBlock == null ? 0 : headBlock.capacity());
        if (bytes != partBytes) {
            if (!memory.use(bytes - partBytes)) {
                throw new Http2Error(Http2Error.ENHANCE_YOUR_CALM, ClientMemory.USED_UP);
            }
            partBytes = bytes;
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        reading = false;
        lastReadNanos = ticker.nanos();
        pinged = false;
        takeSubmitted();
        if (ctx.channel().bytesBeforeWritable() > UNREAD_BYTES_MAX) {
            disconnect(new Http2Error(Http2Error.ENHANCE_YOUR_CALM, "the client does not read its responses"));
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (ctx.channel().isWritable()) {
            writeReady();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        closing = true;
        cancel(idleTimer);
        cancel(deadlineTimer);
        var left = new ArrayList<>(streams.values());
        streams.clear();
        waiting.clear();
        stalled.clear();
        limited.clear();
        left.forEach(Http2Stream::cancel);
        memory.close();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        Defects.log("a connection of a client is closed after an error", cause);
        var unused = ctx.close();
    }

    private static void cancel(@Nullable ScheduledFuture<?> timer) {
        if (timer != null) {
            timer.cancel(false);
        }
    }

    /** Accepts no more calls, and closes the connection when the current ones have ended. Any thread. */
    public void leave() {
        execute(() -> {
            if (!closing && !leaving) {
                leaving = true;
                Frames.goAway(buffers.output, lastStream, Http2Error.NONE, "");
                flush();
                closeIfDone();
            }
        });
    }

    private void closeIfDone() {
        if (leaving && streams.isEmpty() && !closing) {
            closing = true;
            flush();
            var unused = context().writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(sent -> endOutput());
        }
    }

    /**
     * Ends only the output, and lets the client close the connection when it has received everything. If it sends
     * something to a closed socket, such as an update of a window, the system discards what is still on its way to the
     * client.
     */
    private void endOutput() {
        var channel = context().channel();
        var tls = channel.pipeline().get(SslHandler.class);
        if (tls != null) {
            var unused = tls.closeOutbound();
        } else if (channel instanceof DuplexChannel socket) {
            var unused = socket.shutdownOutput();
        } else {
            var unused = channel.close();
        }
    }

    private void disconnect(Http2Error error) {
        if (!closing) {
            closing = true;
            Frames.goAway(buffers.output, lastStream, error.code(), String.valueOf(error.getMessage()));
            flush();
            var unused = context().close();
        }
    }

    // ---- input ----

    private void read(FrameInput in) throws Http2Error {
        if (!greeted) {
            for (int i = 0; i < Math.min(in.remaining(), Frames.PREFACE.length); i++) {
                if ((byte) in.u8(in.position() + i) != Frames.PREFACE[i]) {
                    throw protocolError("the connection does not begin as HTTP/2 demands");
                }
            }
            if (in.remaining() < Frames.PREFACE.length) {
                return;
            }
            in.position(in.position() + Frames.PREFACE.length);
            greeted = true;
        }
        while (in.remaining() >= Frames.HEADER_BYTES && !closing) {
            int start = in.position();
            int length = in.u24(start);
            if (length > Frames.DEFAULT_FRAME_BYTES_MAX) {
                throw new Http2Error(Http2Error.FRAME_SIZE, "a frame has " + length + " bytes");
            }
            int end = start + Frames.HEADER_BYTES + length;
            if (end > in.end()) {
                return;
            }
            in.position(start + Frames.HEADER_BYTES);
            frame(in, length, in.u8(start + 3), in.u8(start + 4), in.i32(start + 5) & Integer.MAX_VALUE);
            in.position(end);
        }
    }

    private void frame(FrameInput in, int length, int type, int flags, int stream) throws Http2Error {
        if (headBlock != null && (type != Frames.CONTINUATION || stream != headStream)) {
            throw protocolError("headers are interrupted by another frame");
        }
        if (!hasSettings && type != Frames.SETTINGS) {
            throw protocolError("the first frame must have the settings");
        }
        switch (type) {
            case Frames.DATA -> data(in, length, flags, stream);
            case Frames.HEADERS -> headers(in, length, flags, stream);
            case Frames.CONTINUATION -> continuation(in, length, flags);
            case Frames.WINDOW_UPDATE -> windowUpdated(in, length, stream);
            default -> control(in, length, type, flags, stream);
        }
    }

    private void control(FrameInput in, int length, int type, int flags, int stream) throws Http2Error {
        if (stream != 0 && (type == Frames.SETTINGS || type == Frames.PING || type == Frames.GOAWAY)) {
            throw protocolError("a frame for the whole connection names a stream");
        }
        switch (type) {
            case Frames.RST_STREAM -> {
                checkLength(length, 4);
                checkOpened(stream);
                var call = streams.get(stream);
                if (call != null) {
                    remove(call);
                    call.cancel();
                    closeIfDone();
                }
            }
            case Frames.PRIORITY -> {
                checkLength(length, Frames.PRIORITY_BYTES);
                priority(in, stream);
            }
            case Frames.SETTINGS -> settings(in, length, flags);
            case Frames.PUSH_PROMISE -> throw protocolError("a client cannot push");
            case Frames.PING -> ping(in, length, flags);
            case Frames.GOAWAY -> checkLength(length, Math.max(length, Frames.GOAWAY_BYTES_MIN));
            default -> {
                // Unknown frames need no action.
            }
        }
    }

    private void checkOpened(int stream) throws Http2Error {
        if (stream % 2 == 0 || (stream > lastStream && !leaving)) {
            throw protocolError("a frame is for stream " + stream + ", which does not exist");
        }
    }

    /** Returns whether the client knows that a stream is closed. */
    private boolean isClosedByClient(int stream) {
        return lastCutOff < stream && stream <= lastStream;
    }

    /** Checks and skips a priority. All streams are served alike. */
    private static void priority(FrameInput in, int stream) throws Http2Error {
        if (stream == 0 || (in.i32(in.position()) & Integer.MAX_VALUE) == stream) {
            throw protocolError("a stream cannot depend on itself");
        }
        in.position(in.position() + Frames.PRIORITY_BYTES);
    }

    private static Http2Error protocolError(String reason) {
        return new Http2Error(Http2Error.PROTOCOL, reason);
    }

    private static void checkLength(int length, int expectedLength) throws Http2Error {
        if (length != expectedLength) {
            throw new Http2Error(
                    Http2Error.FRAME_SIZE, "a frame has " + length + " bytes instead of " + expectedLength);
        }
    }

    /** Skips the length of the padding, and returns the length of the content. */
    private static int withoutPadding(FrameInput in, int length, int flags) throws Http2Error {
        if ((flags & Frames.PADDED) == 0) {
            return length;
        }
        int content = length == 0 ? -1 : length - 1 - in.u8();
        if (content < 0) {
            throw protocolError("a frame is shorter than its padding");
        }
        return content;
    }

    private void data(FrameInput in, int length, int flags, int stream) throws Http2Error {
        received += length;
        if (received >= CONNECTION_WINDOW_BYTES / 2) {
            // A call that accepts nothing must not delay the others, so only its own window limits it.
            windowUpdate(0, received);
            received = 0;
        }
        int content = withoutPadding(in, length, flags);
        var call = streams.get(stream);
        if (call == null) {
            checkOpened(stream);
            if (isClosedByClient(stream)) {
                Frames.reset(buffers.output, stream, Http2Error.STREAM_CLOSED);
            }
            return;
        }
        if (call.isClientDone()) {
            throw new Http2Error(Http2Error.STREAM_CLOSED, "data after the end of a stream");
        }
        call.contentBytes += content;
        if (hasWrongLength(call, (flags & Frames.END_STREAM) != 0)) {
            reset(call, Http2Error.PROTOCOL);
            return;
        }
        if (!call.data(in, content, length)) {
            throw new Http2Error(Http2Error.FLOW_CONTROL, "a stream has more data than allowed");
        }
        if ((flags & Frames.END_STREAM) != 0) {
            call.clientDone();
        }
    }

    private static boolean hasWrongLength(Http2Stream call, boolean ends) {
        long announced = call.head.contentLength();
        return announced >= 0 && (ends ? call.contentBytes != announced : call.contentBytes > announced);
    }

    private void headers(FrameInput in, int length, int flags, int stream) throws Http2Error {
        int content = withoutPadding(in, length, flags);
        if ((flags & Frames.PRIORITIZED) != 0) {
            content -= Frames.PRIORITY_BYTES;
            if (content < 0) {
                throw protocolError("a frame is shorter than its priority");
            }
            priority(in, stream);
        }
        boolean ends = (flags & Frames.END_STREAM) != 0;
        if ((flags & Frames.END_HEADERS) != 0) {
            open(stream, requestHeads.read(in, content), ends);
        } else {
            headBlock = new FrameInput(2 * content);
            headBlock.add(in, content);
            headStream = stream;
            headEndsStream = ends;
        }
    }

    private void continuation(FrameInput in, int length, int flags) throws Http2Error {
        var block = headBlock;
        if (block == null) {
            throw protocolError("headers are continued that have not begun");
        }
        block.add(in, length);
        if (block.remaining() > HEAD_BYTES_MAX || (length == 0 && (flags & Frames.END_HEADERS) == 0)) {
            throw new Http2Error(Http2Error.ENHANCE_YOUR_CALM, "the headers are too large");
        }
        if ((flags & Frames.END_HEADERS) != 0) {
            headBlock = null;
            open(headStream, requestHeads.read(block, block.remaining()), headEndsStream);
        }
    }

    private void open(int stream, RequestHead head, boolean ends) throws Http2Error {
        if (stream % 2 == 0) {
            throw protocolError("a client cannot open stream " + stream);
        }
        if (stream <= lastStream) {
            trailers(stream, head, ends);
            return;
        }
        if (leaving) {
            // The client repeats the call on another connection.
            return;
        }
        lastStream = stream;
        if (!head.isValidRequest() || (ends && head.contentLength() > 0)) {
            cutOff(stream, Http2Error.PROTOCOL);
            return;
        }
        if (limits.concurrentStreamsMax() > 0 && streams.size() >= limits.concurrentStreamsMax()) {
            cutOff(stream, Http2Error.REFUSED_STREAM);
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
            call.opened(web.open(call));
        } else if (head.unknownEncoding() == null) {
            call.opened(calls.open(call));
        } else {
            refuseEncoding(call);
        }
        if (calls != null && head.timeoutNanos() > 0) {
            limitTime(call);
        }
        if (ends) {
            call.clientDone();
        }
    }

    // These are methods of their own because the JVM's compiler only inlines small ones, and every request passes
    // open().

    private void refuse(int stream, boolean isCall, boolean ends) {
        if (!isCall) {
            cutOff(stream, Http2Error.ENHANCE_YOUR_CALM);
            return;
        }
        responseHeads.trailers(buffers.output, stream, StatusCode.RESOURCE_EXHAUSTED, ClientMemory.USED_UP, true);
        if (!ends) {
            cutOff(stream, Http2Error.NONE);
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

    private void settings(FrameInput in, int length, int flags) throws Http2Error {
        if ((flags & Frames.ACK) != 0) {
            checkLength(length, 0);
            return;
        }
        checkLength(length, length - length % Frames.SETTING_BYTES);
        hasSettings = true;
        for (int read = 0; read < length; read += Frames.SETTING_BYTES) {
            int id = in.u16();
            long value = Integer.toUnsignedLong(in.i32());
            switch (id) {
                case Frames.SETTING_TABLE_BYTES -> responseHeads.tableSize(value);
                case Frames.SETTING_PUSH -> {
                    if (value > 1) {
                        throw protocolError("the setting for push is neither 0 nor 1");
                    }
                }
                case Frames.SETTING_WINDOW_BYTES -> {
                    if (value > Integer.MAX_VALUE) {
                        throw new Http2Error(Http2Error.FLOW_CONTROL, "the initial window is too large");
                    }
                    streamWindow = value;
                }
                case Frames.SETTING_FRAME_BYTES_MAX -> {
                    if (value < Frames.DEFAULT_FRAME_BYTES_MAX || value > Frames.FRAME_BYTES_MAX) {
                        throw protocolError("the largest frame cannot have " + value + " bytes");
                    }
                    frameBytesMax = (int) Math.min(value, WRITE_BYTES);
                }
                default -> {
                    // The other settings limit what this server never does.
                }
            }
        }
        buffers.output.frame(0, Frames.SETTINGS, Frames.ACK, 0);
    }

    private void ping(FrameInput in, int length, int flags) throws Http2Error {
        checkLength(length, Frames.PING_BYTES);
        if ((flags & Frames.ACK) != 0) {
            return;
        }
        if (!pings.accepts(ticker.nanos())) {
            // Clients know this text, and ping less often then.
            throw new Http2Error(Http2Error.ENHANCE_YOUR_CALM, "too_many_pings");
        }
        buffers.output.frame(Frames.PING_BYTES, Frames.PING, Frames.ACK, 0);
        buffers.output.i32(in.i32());
        buffers.output.i32(in.i32());
    }

    private void windowUpdated(FrameInput in, int length, int stream) throws Http2Error {
        checkLength(length, 4);
        int bytes = in.i32() & Integer.MAX_VALUE;
        if (bytes == 0) {
            throw protocolError("a window grows by nothing");
        }
        if (stream == 0) {
            window += bytes;
            if (window > Integer.MAX_VALUE) {
                throw new Http2Error(Http2Error.FLOW_CONTROL, "the window is too large");
            }
            return;
        }
        checkOpened(stream);
        var call = streams.get(stream);
        if (call == null) {
            return;
        }
        if (stalled.remove(call)) {
            ready.add(call);
        }
        call.credit += bytes;
        if (streamWindow + call.credit > Integer.MAX_VALUE) {
            reset(call, Http2Error.FLOW_CONTROL);
        }
    }

    // ---- output ----

    private void takeSubmitted() {
        if (reading) {
            // Other requests are still being read. Their responses leave together with these.
            return;
        }
        List<Output> taken;
        synchronized (submission) {
            taken = submitted;
            submitted = emptied;
            expected = false;
        }
        for (var output : taken) {
            if (output.stream.add(output)) {
                makeReady(output.stream);
            }
        }
        taken.clear();
        emptied = taken;
        writeReady();
    }

    private void makeReady(Http2Stream call) {
        if (!call.queued && call.next() != null) {
            call.queued = true;
            ready.add(call);
        }
    }

    /**
     * Returns the stream whose turn it is. Wakes other streams only while the connection can take more, so that a small
     * window does not visit all of them.
     */
    private @Nullable Http2Stream nextTurn() {
        if (!(waiting.isEmpty() && stalled.isEmpty()) && window > 0 && hasRoom()) {
            if (!stalled.isEmpty() && streamWindow + stalled.first().credit > 0) {
                return stalled.pollFirst();
            }
            if (!waiting.isEmpty()) {
                var call = waiting.iterator().next();
                waiting.remove(call);
                return call;
            }
        }
        return ready.poll();
    }

    private void writeReady() {
        if (writing) {
            // The channel has become writable while this method flushed it.
            return;
        }
        writing = true;
        for (var call = nextTurn(); call != null; call = nextTurn()) {
            if (writeTurn(call)) {
                call.queued = false;
            }
        }
        writing = false;
        flush();
        countUnread();
        closeIfDone();
    }

    private void countUnread() {
        if (closing) {
            return;
        }
        // Acknowledgements, headers and resets need no window, so they wait in the channel.
        long bytes = unreadBytes + context().channel().bytesBeforeWritable();
        if (memory.useForAnswers(bytes - countedUnreadBytes)) {
            countedUnreadBytes = bytes;
        } else {
            disconnect(new Http2Error(Http2Error.ENHANCE_YOUR_CALM, "the client does not read its responses"));
        }
    }

    /** Writes some output of a call. Returns {@code false} if it stays in a queue. */
    private boolean writeTurn(Http2Stream call) {
        int left = TURN_BYTES;
        for (var output = call.next(); output != null; output = call.next()) {
            if (output.remaining() == 0) {
                finish(call, output);
                return true;
            }
            if (window <= 0 || !hasRoom()) {
                waiting.add(call);
                return false;
            }
            long allowed = Math.min(window, streamWindow + call.credit);
            if (allowed <= 0) {
                stalled.add(call);
                return false;
            }
            if (left <= 0) {
                ready.add(call);
                return false;
            }
            if (!call.headersSent) {
                call.headersSent = true;
                var head = call.webHead();
                if (head == null) {
                    responseHeads.headers(buffers.output, call.id, output.gzip());
                } else {
                    responseHeads.web(buffers.output, call.id, head, false);
                }
            }
            int length = (int) Math.min(allowed, Math.min(frameBytesMax, call.pending()));
            buffers.output.frame(length, Frames.DATA, 0, call.id);
            window -= length;
            left -= length;
            pings.sent();
            call.write(buffers.output, length);
        }
        return true;
    }

    /** Returns whether the socket can take more. Hands large buffers to it. */
    private boolean hasRoom() {
        if (buffers.output.length() >= WRITE_BYTES) {
            flush();
        }
        var channel = context().channel();
        if (!channel.isWritable()) {
            flush();
        }
        return channel.isWritable();
    }

    private void finish(Http2Stream call, Output end) {
        var head = call.webHead();
        if (head == null) {
            responseHeads.trailers(buffers.output, call.id, end.code(), end.text(), !call.headersSent);
        } else if (call.headersSent) {
            buffers.output.frame(0, Frames.DATA, Frames.END_STREAM, call.id);
        } else {
            responseHeads.web(buffers.output, call.id, head, true);
        }
        pings.sent();
        if (!call.isClientDone()) {
            cutOff(call.id, Http2Error.NONE);
        }
        remove(call);
        call.complete();
    }

    private void write() {
        if (buffers.output.length() > 0) {
            var unused = context()
                    .write(buffers.takeOutput(context().alloc()), context().voidPromise());
            flushNeeded = true;
        }
    }

    private void flush() {
        write();
        if (flushNeeded) {
            flushNeeded = false;
            context().flush();
        }
    }

    // ---- time ----

    private void limitTime(Http2Stream call) {
        call.deadlineNanos = ticker.nanos() + call.head.timeoutNanos();
        if (call.deadlineNanos == 0) {
            call.deadlineNanos = 1;
        }
        limited.add(call);
        if (deadlineTimer == null || call.deadlineNanos - deadlineNanos < 0) {
            cancel(deadlineTimer);
            checkDeadlinesAt(call.deadlineNanos);
        }
    }

    private void checkDeadlinesAt(long nanos) {
        deadlineNanos = nanos;
        deadlineTimer = Defects.watched(context()
                .executor()
                .schedule(this::checkDeadlines, Math.max(0, nanos - ticker.nanos()), TimeUnit.NANOSECONDS));
    }

    /** One timer serves all calls of the connection, because nearly all end long before their deadline. */
    private void checkDeadlines() {
        deadlineTimer = null;
        long now = ticker.nanos();
        while (!limited.isEmpty() && limited.first().deadlineNanos - now <= 0) {
            endOverdue(limited.first(), now);
        }
        if (!limited.isEmpty()) {
            checkDeadlinesAt(limited.first().deadlineNanos);
        }
        flush();
        closeIfDone();
    }

    /**
     * Ends a call whose deadline has passed. In the middle of a message, it first gives the client time to end the call
     * itself: the client would report the end as an incomplete message, not as its deadline.
     */
    private void endOverdue(Http2Stream call, long now) {
        if (call.isInMessage() && !call.overdue) {
            call.overdue = true;
            limited.remove(call);
            call.deadlineNanos = (now + OVERDUE_NANOS) | 1;
            limited.add(call);
        } else if (call.isInMessage()) {
            reset(call, Http2Error.CANCEL);
        } else {
            responseHeads.trailers(
                    buffers.output,
                    call.id,
                    StatusCode.DEADLINE_EXCEEDED,
                    "context deadline exceeded",
                    !call.headersSent);
            reset(call, Http2Error.NONE);
        }
    }

    private void checkIdleAfter(long nanos) {
        idleTimer = Defects.watched(context().executor().schedule(this::checkIdle, nanos, TimeUnit.NANOSECONDS));
    }

    /** Pings a client that has sent nothing for a while, and disconnects it if it does not answer. */
    private void checkIdle() {
        long left = limits.keepaliveInterval().toNanos() - (ticker.nanos() - lastReadNanos);
        if (left > 0) {
            checkIdleAfter(left);
        } else if (pinged) {
            closing = true;
            var unused = context().close();
        } else {
            pinged = true;
            buffers.output.frame(Frames.PING_BYTES, Frames.PING, 0, 0);
            buffers.output.i32(0);
            buffers.output.i32(0);
            flush();
            checkIdleAfter(limits.keepaliveTimeout().toNanos());
        }
    }
}
