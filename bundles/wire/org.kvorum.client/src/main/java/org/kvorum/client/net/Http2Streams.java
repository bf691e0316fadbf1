// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.net;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.rpc.RequestStream;
import org.kvorum.api.client.rpc.ResponseStream;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.Backing;
import org.kvorum.frames.FrameOutput;
import org.kvorum.frames.Frames;
import org.kvorum.frames.Http2Error;

/**
 * The streams of a connection, and all frames that wait to be written: the sending side of HTTP/2, with its flow
 * control. Thread-safe. It never calls a {@link ResponseStream} with its lock held.
 *
 * <p>Data is framed only when the socket can take it, so urgent streams overtake all others, and small messages share
 * the connection with large ones.
 *
 * <p>A stream never depends on the end of a long-lived one: once those take half of the streams that the server
 * permits, the connection becomes unusable. Its running calls stay, and all others move to another connection.
 */
final class Http2Streams {
    /** How much the server may send on one stream, and on all, before the client sends a window update. */
    static final int STREAM_WINDOW_BYTES = 1 << 20, CONNECTION_WINDOW_BYTES = 16 << 20;

    static final int HEAD_BYTES_MAX = 1 << 20;

    /** A buffer that has grown beyond this is not used again. */
    private static final int BUFFER_BYTES = 1 << 12, BUFFER_BYTES_MAX = 1 << 19;

    /** How much data of the small messages, and of the large ones, is written at a time. */
    private static final int BATCH_BYTES = 1 << 16;

    /** How many frames for the connection itself may wait to be written. */
    private static final int CONTROL_FRAMES_MAX = 10_000;

    private final Consumer<Stream> onCancel;
    private final Map<Integer, Stream> open = new LinkedHashMap<>();

    /** The streams that wait until the server permits another one. */
    private final Set<Stream> queuedUrgent = new LinkedHashSet<>(), queued = new LinkedHashSet<>();

    /** The open streams that have something to send, in the order of their priority. */
    private final Set<Stream> urgent = new LinkedHashSet<>(),
            small = new LinkedHashSet<>(),
            large = new LinkedHashSet<>();

    private FrameOutput out = new FrameOutput(BUFFER_BYTES);
    private int nextId = 1;
    private long window = Frames.DEFAULT_WINDOW_BYTES;
    private long initialWindow = Frames.DEFAULT_WINDOW_BYTES;
    private long streamsMax = Integer.MAX_VALUE;
    private int longLived;
    private int controlFrames;
    private boolean draining;
    private boolean closed;

    /**
     * Creates the streams of a new connection. The first frames are already waiting.
     *
     * @param onCancel receives each stream that its caller has canceled
     */
    Http2Streams(Consumer<Stream> onCancel, boolean early) {
        this.onCancel = onCancel;
        out.bytes(Frames.PREFACE, 0, Frames.PREFACE.length);
        out.frame((early ? 3 : 2) * Frames.SETTING_BYTES, Frames.SETTINGS, 0, 0);
        if (early) {
            Frames.setting(out, Frames.SETTING_EARLY, 1);
        }
        Frames.setting(out, Frames.SETTING_PUSH, 0);
        Frames.setting(out, Frames.SETTING_WINDOW_BYTES, STREAM_WINDOW_BYTES);
        Frames.windowUpdate(out, 0, CONNECTION_WINDOW_BYTES - Frames.DEFAULT_WINDOW_BYTES);
    }

    /** One call. Its state is guarded by the enclosing object. */
    final class Stream implements RequestStream {
        final ResponseStream responses;
        final ResponseReader reader;
        final long openedNanos;
        private final FrameOutput head;
        private final boolean isLongLived;
        private final boolean isUrgent;
        private final Deque<Bytes> unsent = new ArrayDeque<>(2);
        private int id;
        private long sendWindow;
        private int unacknowledged;
        private boolean halfClosed;
        private boolean endSent;

        /** Creates a stream with an encoded block of headers. */
        Stream(
                FrameOutput head,
                boolean isLongLived,
                boolean isUrgent,
                long openedNanos,
                ResponseStream responses,
                ResponseReader reader) {
            this.isLongLived = isLongLived;
            this.isUrgent = isUrgent;
            this.openedNanos = openedNanos;
            this.head = head;
            this.responses = responses;
            this.reader = reader;
        }

        @Override
        public void next(Bytes request) {
            var message =
                    ByteBuffer.allocate(5 + request.length()).put((byte) 0).putInt(request.length());
            request.copyTo(message.array(), 5);
            synchronized (Http2Streams.this) {
                if (!halfClosed) {
                    unsent.add(Bytes.wrap(message.array()));
                    schedule(this);
                }
            }
        }

        @Override
        public void halfClosed() {
            synchronized (Http2Streams.this) {
                halfClosed = true;
                schedule(this);
            }
        }

        @Override
        public void cancelled() {
            if (remove(this, true)) {
                onCancel.accept(this);
            }
        }

        @Override
        public void ready() {
            acknowledge(this);
        }
    }

    /** Starts a stream. Returns {@code false} if the connection takes no new ones. */
    synchronized boolean add(Stream stream) {
        if (!isUsable()) {
            return false;
        }
        (stream.isUrgent ? queuedUrgent : queued).add(stream);
        startQueued();
        return true;
    }

    /** Returns whether the connection takes new streams. */
    synchronized boolean isUsable() {
        return !draining;
    }

    synchronized boolean isIdle() {
        return open.isEmpty() && queued.isEmpty() && queuedUrgent.isEmpty();
    }

    synchronized @Nullable Stream get(int id) {
        return open.get(id);
    }

    /** Follows every change of the streams or their limit. Only this method starts streams. */
    private void startQueued() {
        // Some of the streams that the server permits are reserved for urgent calls.
        start(queuedUrgent, streamsMax);
        start(queued, streamsMax > 2 ? streamsMax - 1 - streamsMax / 16 : streamsMax);
        boolean crowded = longLived > 0 && 2L * longLived >= streamsMax;
        // An id has 31 bits.
        boolean outOfIds = nextId >= Integer.MAX_VALUE - 2 * (queued.size() + queuedUrgent.size() + 1);
        draining |= crowded || outOfIds;
    }

    private void start(Set<Stream> waiting, long limit) {
        while (!waiting.isEmpty() && open.size() < limit) {
            var stream = waiting.iterator().next();
            waiting.remove(stream);
            stream.id = nextId;
            nextId += 2;
            stream.sendWindow = initialWindow;
            open.put(stream.id, stream);
            longLived += stream.isLongLived ? 1 : 0;
            int length = stream.head.length();
            for (int at = 0; at < length; at += Frames.DEFAULT_FRAME_BYTES_MAX) {
                int count = Math.min(length - at, Frames.DEFAULT_FRAME_BYTES_MAX);
                int flags = at + count == length ? Frames.END_HEADERS : 0;
                out.frame(count, at == 0 ? Frames.HEADERS : Frames.CONTINUATION, flags, stream.id);
                out.bytes(stream.head.array(), at, count);
            }
            schedule(stream);
        }
    }

    /** Tells the writer that a stream may have something to send. */
    private void schedule(Stream stream) {
        if (open.get(stream.id) != stream) {
            return;
        }
        var next = stream.unsent.peek();
        if (stream.isUrgent) {
            urgent.add(stream);
        } else if (next != null && next.length() > Frames.DEFAULT_FRAME_BYTES_MAX) {
            small.remove(stream);
            large.add(stream);
        } else if (!large.contains(stream)) {
            small.add(stream);
        }
        notifyAll();
    }

    /** Frames one batch of data. Returns whether there are frames to write. */
    private boolean fill() {
        write(urgent);
        write(small);
        write(large);
        return out.length() > 0;
    }

    /** Frames data of the streams in their order, as far as the windows permit. */
    private void write(Set<Stream> streams) {
        int end = out.length() + BATCH_BYTES;
        for (var each = streams.iterator(); each.hasNext(); each.remove()) {
            var stream = each.next();
            while (!stream.unsent.isEmpty() && stream.sendWindow > 0) {
                if (window <= 0 || out.length() >= end) {
                    return;
                }
                var data = stream.unsent.remove();
                int count = (int) Math.min(
                        Math.min(window, stream.sendWindow), Math.min(data.length(), Frames.DEFAULT_FRAME_BYTES_MAX));
                out.frame(count, Frames.DATA, 0, stream.id);
                out.bytes(Backing.array(data), Backing.offset(data), count);
                window -= count;
                stream.sendWindow -= count;
                if (count < data.length()) {
                    stream.unsent.addFirst(data.slice(count, data.length()));
                }
            }
            if (stream.unsent.isEmpty() && stream.halfClosed && !stream.endSent) {
                stream.endSent = true;
                out.frame(0, Frames.DATA, Frames.END_STREAM, stream.id);
            }
        }
    }

    /**
     * Removes a stream. Returns whether it was still there; only then, the caller may end its responses.
     *
     * @param early whether the server has not ended it
     */
    synchronized boolean remove(Stream stream, boolean early) {
        stream.halfClosed = true;
        stream.unsent.clear();
        stream.reader.close();
        urgent.remove(stream);
        small.remove(stream);
        large.remove(stream);
        if (!open.remove(stream.id, stream)) {
            return queued.remove(stream) || queuedUrgent.remove(stream);
        }
        longLived -= stream.isLongLived ? 1 : 0;
        if (early || !stream.endSent) {
            Frames.reset(out, stream.id, Http2Error.CANCEL);
        }
        startQueued();
        notifyAll();
        return true;
    }

    /** Counts bytes that a stream has received. Returns whether they are within its window. */
    synchronized boolean received(Stream stream, int bytes) {
        stream.unacknowledged += bytes;
        return stream.unacknowledged <= STREAM_WINDOW_BYTES;
    }

    /** Lets the server send more on a stream, if that is worth a frame. */
    synchronized void acknowledge(Stream stream) {
        if (stream.unacknowledged >= STREAM_WINDOW_BYTES / 4 && open.get(stream.id) == stream) {
            Frames.windowUpdate(out, stream.id, stream.unacknowledged);
            stream.unacknowledged = 0;
            notifyAll();
        }
    }

    /** Takes a WINDOW_UPDATE of the server. */
    synchronized void widen(int id, int bytes) {
        var stream = open.get(id);
        if (id == 0) {
            window += bytes;
            notifyAll();
        } else if (stream != null) {
            stream.sendWindow += bytes;
            schedule(stream);
        }
    }

    /** Takes a setting of the server. The others do not matter, because the client sends only small, plain frames. */
    synchronized void setting(int id, long value) {
        if (id == Frames.SETTING_STREAMS_MAX) {
            streamsMax = value;
            startQueued();
        } else if (id == Frames.SETTING_WINDOW_BYTES) {
            open.values().forEach(stream -> stream.sendWindow += value - initialWindow);
            initialWindow = value;
            open.values().forEach(this::schedule);
        }
    }

    /** Writes a frame for the connection itself. */
    synchronized void control(int type, int flags, byte[] content) {
        controlFrames++;
        out.frame(content.length, type, flags, 0);
        out.bytes(content, 0, content.length);
        notifyAll();
    }

    /** Returns whether the server causes frames, such as the responses to its pings, but does not read them. */
    synchronized boolean isFlooded() {
        return controlFrames > CONTROL_FRAMES_MAX;
    }

    /** Takes no new streams. Removes and returns those that the server has not seen, or that have a higher id. */
    synchronized List<Stream> drain(int lastId) {
        draining = true;
        var refused = new ArrayList<>(queuedUrgent);
        refused.addAll(queued);
        queuedUrgent.clear();
        queued.clear();
        for (var stream : List.copyOf(open.values())) {
            if (stream.id > lastId && remove(stream, true)) {
                refused.add(stream);
            }
        }
        notifyAll();
        return refused;
    }

    /** Ends the writing. Removes and returns the streams that are left. */
    synchronized List<Stream> close() {
        closed = true;
        return drain(0);
    }

    /**
     * Waits for frames, and returns them; {@code null} if the connection is closed or has no use any more.
     *
     * @param spare the result of the last call, to be filled next
     */
    synchronized @Nullable FrameOutput take(FrameOutput spare) throws InterruptedException {
        while (!closed && !fill() && (isUsable() || !isIdle())) {
            wait();
        }
        if (closed || out.length() == 0) {
            return null;
        }
        var full = out;
        controlFrames = 0;
        spare.clear();
        out = spare.array().length > BUFFER_BYTES_MAX ? new FrameOutput(BUFFER_BYTES) : spare;
        return full;
    }
}
