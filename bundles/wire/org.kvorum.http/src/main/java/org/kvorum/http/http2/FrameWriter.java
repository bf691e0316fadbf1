// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.http2;

import io.netty.buffer.Unpooled;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.kvorum.frames.FrameOutput;
import org.kvorum.frames.Frames;
import org.kvorum.frames.Http2Error;

/**
 * Writes the output of the streams of a connection: in turns, within their windows, and only as fast as the client
 * reads. Output of other threads is collected, so that the responses of one batch leave in one write. Event loop only,
 * except {@link #submit}.
 */
final class FrameWriter {
    /** Larger buffers are handed to the socket. With a few short frames, this still fits into 64 KiB. */
    private static final int WRITE_BYTES = 63 * 1024;

    /** The same for bytes that are not copied. */
    private static final int GATHERED_BYTES = 192 * 1024;

    /** After this, it is the turn of the next stream. */
    private static final int TURN_BYTES = 64 * 1024;

    private final LoopBuffers buffers = LoopBuffers.current();

    /**
     * Collects frames until {@link #write}. It is shared with other connections, so it must be empty after an event.
     */
    final FrameOutput out = buffers.output.frames;

    final HeaderWriter heads = new HeaderWriter();

    private final Http2Connection connection;
    private final Keepalive keepalive;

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

    private final Runnable takeSubmitted = this::takeSubmitted;

    /** Guards {@link #submitted} and {@link #expected}. */
    private final Object submission = new Object();

    private List<OutboundItem> submitted = new ArrayList<>();
    private List<OutboundItem> emptied = new ArrayList<>();

    /** Whether the event loop will look at {@link #submitted}. */
    private boolean expected;

    private long window = Frames.DEFAULT_WINDOW_BYTES;
    private long streamWindow = Frames.DEFAULT_WINDOW_BYTES;
    private int frameBytesMax = Frames.DEFAULT_FRAME_BYTES_MAX;

    /** The memory that the streams have dropped, and whether they have written, since {@link #report}. */
    private long droppedBytes;

    private boolean written;

    /** The memory of the {@link #stalled} streams. */
    private long blockedBytes;

    private boolean writing;
    private boolean flushNeeded;

    FrameWriter(Http2Connection connection, Keepalive keepalive) {
        this.connection = connection;
        this.keepalive = keepalive;
    }

    // ---- flow control ----

    /** Applies the setting for the initial window of all streams. */
    void initialWindow(long bytes) {
        streamWindow = bytes;
    }

    /** Applies the setting for the largest frame. */
    void frameBytesMax(long bytes) {
        frameBytesMax = (int) Math.min(bytes, WRITE_BYTES);
    }

    /** Grows the window of the connection. */
    void growWindow(int bytes) throws Http2Error {
        window += bytes;
        if (window > Integer.MAX_VALUE) {
            throw new Http2Error(Http2Error.FLOW_CONTROL, "the window is too large");
        }
    }

    /** Grows the window of a stream. Returns {@code false} if it is too large then. */
    boolean growWindow(Http2Stream call, int bytes) {
        if (stalled.remove(call)) {
            call.blocked(false);
            ready.add(call);
        }
        call.credit += bytes;
        return streamWindow + call.credit <= Integer.MAX_VALUE;
    }

    /** Records that a stream has dropped output, or that {@link #blockedBytes} change. */
    void count(long dropped, long blockedChange) {
        droppedBytes += dropped;
        blockedBytes += blockedChange;
    }

    /** Returns the memory of what the streams have dropped, and reports what still waits in them. */
    void report() {
        releaseDropped();
        boolean read = written;
        written = false;
        connection.memory().output().streams(!(waiting.isEmpty() && stalled.isEmpty()), read, blockedBytes);
    }

    private void releaseDropped() {
        long dropped = droppedBytes;
        if (dropped > 0) {
            droppedBytes = 0;
            connection.memory().output().add(-dropped);
        }
    }

    /** Forgets a stream that has ended. */
    void remove(Http2Stream call) {
        if (call.queued && !(waiting.isEmpty() && stalled.isEmpty())) {
            waiting.remove(call);
            stalled.remove(call);
            call.blocked(false);
        }
    }

    // ---- output ----

    /** Accepts the output of a stream from any thread. */
    void submit(OutboundItem output) {
        boolean first;
        synchronized (submission) {
            submitted.add(output);
            first = !expected;
            expected = true;
        }
        // While requests are being read, the connection looks for their responses afterwards.
        if (first && !connection.isReading() && !connection.executeWithoutFlush(takeSubmitted)) {
            synchronized (submission) {
                submitted.forEach(OutboundItem::release);
                submitted.clear();
                expected = false;
            }
        }
    }

    /** Passes the submitted output to its streams, and writes as much as possible. */
    void takeSubmitted() {
        // If other requests are still being read, their responses leave together with these.
        if (connection.isReading()) {
            return;
        }
        List<OutboundItem> taken;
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
        if (!(waiting.isEmpty() && stalled.isEmpty()) && window > 0 && isWritable()) {
            if (!stalled.isEmpty() && streamWindow + stalled.first().credit > 0) {
                var call = stalled.removeFirst();
                call.blocked(false);
                return call;
            }
            if (!waiting.isEmpty()) {
                var call = waiting.iterator().next();
                waiting.remove(call);
                return call;
            }
        }
        return ready.poll();
    }

    /** Writes as much output of the streams as possible, and flushes. */
    void writeReady() {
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
        connection.onWritten();
    }

    /** Writes some output of a call. Returns {@code false} if it stays in a queue. */
    private boolean writeTurn(Http2Stream call) {
        int left = TURN_BYTES;
        for (var output = call.next(); output != null; output = call.next()) {
            if (output.remaining() == 0) {
                finish(call, output);
                return true;
            }
            if (window <= 0 || !isWritable()) {
                waiting.add(call);
                return false;
            }
            long allowed = Math.min(window, streamWindow + call.credit);
            if (allowed <= 0) {
                stalled.add(call);
                call.blocked(true);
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
                    heads.headers(out, call.id, output.gzip());
                } else {
                    heads.web(out, call.id, head, false);
                }
            }
            int length = (int) Math.min(allowed, Math.min(frameBytesMax, call.pending()));
            int space = Math.max(1, WRITE_BYTES - buffers.output.copiedBytes());
            if (length > space && !connection.memory().output().isPlentiful()) {
                // Netty would round the buffer up to 128 KiB, and it may wait long.
                length = space;
            }
            out.frame(length, Frames.DATA, 0, call.id);
            window -= length;
            left -= length;
            written = true;
            keepalive.sent();
            call.write(buffers.output, length);
        }
        return true;
    }

    /** Returns whether the socket can take more. Hands large buffers to it. */
    private boolean isWritable() {
        if (buffers.output.copiedBytes() >= WRITE_BYTES || buffers.output.directBytes() >= GATHERED_BYTES) {
            flush();
        }
        var channel = connection.channel();
        if (!channel.isWritable()) {
            flush();
        }
        return channel.isWritable();
    }

    private void finish(Http2Stream call, OutboundItem end) {
        var head = call.webHead();
        if (head == null) {
            heads.trailers(out, call.id, end.code(), end.text(), !call.headersSent);
        } else if (call.headersSent) {
            out.frame(0, Frames.DATA, Frames.END_STREAM, call.id);
        } else {
            heads.web(out, call.id, head, true);
        }
        keepalive.sent();
        connection.onAnswered(call);
    }

    /** Sends the settings and the window of the server. */
    void greet(long streamsMax) {
        boolean hasLimit = 0 < streamsMax && streamsMax < Integer.MAX_VALUE;
        out.frame((hasLimit ? 2 : 1) * Frames.SETTING_BYTES, Frames.SETTINGS, 0, 0);
        Frames.setting(out, Frames.SETTING_HEAD_BYTES_MAX, FrameReader.HEAD_BYTES_MAX);
        if (hasLimit) {
            Frames.setting(out, Frames.SETTING_STREAMS_MAX, (int) streamsMax);
        }
        Frames.windowUpdate(out, 0, FrameReader.CONNECTION_WINDOW_BYTES - Frames.DEFAULT_WINDOW_BYTES);
        flush();
    }

    /** Sends everything, and then ends the output. */
    void end() {
        flush();
        var _ = connection.context().writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(sent -> endOutput());
    }

    /**
     * Ends only the output, and lets the client close the connection when it has received everything. If it sends
     * something to a closed socket, such as an update of a window, the system discards what is still on its way to the
     * client.
     */
    private void endOutput() {
        var channel = connection.channel();
        var tls = channel.pipeline().get(SslHandler.class);
        if (tls != null) {
            var _ = tls.closeOutbound();
        } else if (channel instanceof DuplexChannel socket) {
            var _ = socket.shutdownOutput();
        } else {
            var _ = channel.close();
        }
    }

    /** Sends a ping. */
    void ping() {
        out.frame(Frames.PING_BYTES, Frames.PING, 0, 0);
        out.i32(0);
        out.i32(0);
        flush();
    }

    /** Hands the collected frames to the channel. */
    void write() {
        if (out.length() > 0) {
            flushNeeded = true;
            try {
                buffers.writeOutput(connection.context());
            } catch (RuntimeException | OutOfMemoryError e) {
                // The frames are lost. If this is a task, no handler of the channel learns of that.
                connection.close();
                throw e;
            }
        }
    }

    /** Hands the collected frames to the socket. */
    void flush() {
        write();
        if (flushNeeded) {
            flushNeeded = false;
            // The channel counts these bytes now.
            releaseDropped();
            connection.context().flush();
        }
    }
}
