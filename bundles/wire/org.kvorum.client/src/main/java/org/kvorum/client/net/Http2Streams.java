// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.net;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.rpc.RequestStream;
import org.kvorum.api.client.rpc.ResponseStream;
import org.kvorum.bytes.Bytes;
import org.kvorum.frames.FrameOutput;
import org.kvorum.frames.Frames;
import org.kvorum.frames.Http2Error;

/**
 * The streams of a connection, and all frames that wait to be written: the sending side of HTTP/2, with its flow
 * control. Thread-safe. It never calls a {@link ResponseStream} with its lock held.
 */
final class Http2Streams {
    /** How much the server may send on one stream, and on all, before the client sends a window update. */
    static final int STREAM_WINDOW_BYTES = 1 << 20, CONNECTION_WINDOW_BYTES = 16 << 20;

    static final int HEAD_BYTES_MAX = 1 << 20;

    /** A buffer that has grown beyond this is not used again. */
    private static final int BUFFER_BYTES = 1 << 12, BUFFER_BYTES_MAX = 1 << 18;

    private final Map<Integer, Stream> open = new HashMap<>();

    /** The streams that wait until the server permits another one. */
    private final Set<Stream> queued = new LinkedHashSet<>();

    /** The open streams whose data waits for a window. */
    private final Set<Stream> blocked = new LinkedHashSet<>();

    private FrameOutput out = new FrameOutput(BUFFER_BYTES);
    private int nextId = 1;
    private long window = Frames.DEFAULT_WINDOW_BYTES;
    private long initialWindow = Frames.DEFAULT_WINDOW_BYTES;
    private long streamsMax = Integer.MAX_VALUE;
    private int watches;
    private boolean draining;
    private boolean closed;

    /** Creates the streams of a new connection. The first frames are already waiting. */
    Http2Streams() {
        out.bytes(Frames.PREFACE, 0, Frames.PREFACE.length);
        out.frame(2 * Frames.SETTING_BYTES, Frames.SETTINGS, 0, 0);
        Frames.setting(out, Frames.SETTING_PUSH, 0);
        Frames.setting(out, Frames.SETTING_WINDOW_BYTES, STREAM_WINDOW_BYTES);
        Frames.windowUpdate(out, 0, CONNECTION_WINDOW_BYTES - Frames.DEFAULT_WINDOW_BYTES);
    }

    /** One call. Its state is guarded by the enclosing object. */
    final class Stream implements RequestStream {
        final ResponseStream responses;
        final ResponseReader reader;
        private final FrameOutput head;
        private final boolean isWatch;
        private final Deque<Bytes> unsent = new ArrayDeque<>(2);
        private int id;
        private long sendWindow;
        private int unacknowledged;
        private boolean halfClosed;
        private boolean endSent;

        /** Creates a stream with an encoded block of headers. */
        Stream(FrameOutput head, boolean isWatch, ResponseStream responses, int responseBytesMax) {
            this.isWatch = isWatch;
            this.head = head;
            this.responses = responses;
            this.reader = new ResponseReader(responses, responseBytesMax);
        }

        @Override
        public void next(Bytes request) {
            var message =
                    ByteBuffer.allocate(5 + request.length()).put((byte) 0).putInt(request.length());
            request.copyTo(message.array(), 5);
            synchronized (Http2Streams.this) {
                if (!halfClosed) {
                    unsent.add(Bytes.wrap(message.array()));
                    write(this);
                }
            }
        }

        @Override
        public void halfClosed() {
            synchronized (Http2Streams.this) {
                halfClosed = true;
                write(this);
            }
        }

        @Override
        public void cancelled() {
            var unused = remove(this, true);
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
        queued.add(stream);
        startQueued();
        return true;
    }

    /** Returns whether the connection takes new streams. */
    synchronized boolean isUsable() {
        // An id has 31 bits.
        return !draining && !closed && nextId < Integer.MAX_VALUE - 2 * (queued.size() + 1);
    }

    /** Returns whether watches, which may never end, take half of the streams that the server permits. */
    synchronized boolean isCrowded() {
        return watches > 0 && 2L * watches >= streamsMax;
    }

    synchronized boolean isIdle() {
        return open.isEmpty() && queued.isEmpty();
    }

    synchronized @Nullable Stream get(int id) {
        return open.get(id);
    }

    private void startQueued() {
        while (!queued.isEmpty() && open.size() < streamsMax) {
            var stream = queued.iterator().next();
            queued.remove(stream);
            stream.id = nextId;
            nextId += 2;
            stream.sendWindow = initialWindow;
            open.put(stream.id, stream);
            watches += stream.isWatch ? 1 : 0;
            int length = stream.head.length();
            for (int at = 0; at < length; at += Frames.DEFAULT_FRAME_BYTES_MAX) {
                int count = Math.min(length - at, Frames.DEFAULT_FRAME_BYTES_MAX);
                int flags = at + count == length ? Frames.END_HEADERS : 0;
                out.frame(count, at == 0 ? Frames.HEADERS : Frames.CONTINUATION, flags, stream.id);
                out.bytes(stream.head.array(), at, count);
            }
            write(stream);
        }
    }

    /** Writes as much of the data of a stream as the windows permit. */
    private void write(Stream stream) {
        if (open.get(stream.id) != stream) {
            return;
        }
        while (!stream.unsent.isEmpty() && window > 0 && stream.sendWindow > 0) {
            var data = stream.unsent.remove();
            int count = (int) Math.min(
                    Math.min(window, stream.sendWindow), Math.min(data.length(), Frames.DEFAULT_FRAME_BYTES_MAX));
            out.frame(count, Frames.DATA, 0, stream.id);
            out.bytes(data.backingArray(), data.backingOffset(), count);
            window -= count;
            stream.sendWindow -= count;
            if (count < data.length()) {
                stream.unsent.addFirst(data.slice(count, data.length()));
            }
        }
        if (!stream.unsent.isEmpty()) {
            blocked.add(stream);
        } else {
            blocked.remove(stream);
            if (stream.halfClosed && !stream.endSent) {
                stream.endSent = true;
                out.frame(0, Frames.DATA, Frames.END_STREAM, stream.id);
            }
        }
        notifyAll();
    }

    /**
     * Removes a stream. Returns whether it was still there; only then, the caller may end its responses.
     *
     * @param early whether the server has not ended it
     */
    synchronized boolean remove(Stream stream, boolean early) {
        stream.halfClosed = true;
        stream.unsent.clear();
        blocked.remove(stream);
        if (!open.remove(stream.id, stream)) {
            return queued.remove(stream);
        }
        watches -= stream.isWatch ? 1 : 0;
        if (early || !stream.endSent) {
            Frames.reset(out, stream.id, Http2Error.CANCEL);
        }
        startQueued();
        notifyAll();
        return true;
    }

    /** Counts bytes that a stream has received. */
    synchronized void received(Stream stream, int bytes) {
        stream.unacknowledged += bytes;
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
            List.copyOf(blocked).forEach(this::write);
        } else if (stream != null) {
            stream.sendWindow += bytes;
            write(stream);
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
            List.copyOf(blocked).forEach(this::write);
        }
    }

    /** Writes a frame for the connection itself. */
    synchronized void control(int type, int flags, byte[] content) {
        out.frame(content.length, type, flags, 0);
        out.bytes(content, 0, content.length);
        notifyAll();
    }

    /** Takes no new streams. Removes and returns those that the server has not seen, or that have a higher id. */
    synchronized List<Stream> drain(int lastId) {
        draining = true;
        var refused = new ArrayList<>(queued);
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
        while (!closed && out.length() == 0 && (isUsable() || !isIdle())) {
            wait();
        }
        if (closed || out.length() == 0) {
            return null;
        }
        var full = out;
        spare.clear();
        out = spare.array().length > BUFFER_BYTES_MAX ? new FrameOutput(BUFFER_BYTES) : spare;
        return full;
    }
}
