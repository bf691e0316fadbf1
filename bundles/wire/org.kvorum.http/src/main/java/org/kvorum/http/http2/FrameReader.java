// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.http2;

import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;
import org.kvorum.frames.FrameInput;
import org.kvorum.frames.Frames;
import org.kvorum.frames.Http2Error;

/**
 * Splits the input of a connection into frames, checks their form, and joins and decodes header blocks. Passes what
 * concerns streams to the connection. Event loop only.
 */
final class FrameReader {
    /** How much a client may send on all streams together. */
    static final int CONNECTION_WINDOW_BYTES = 16 << 20;

    static final int HEAD_BYTES_MAX = 1 << 20;

    private final Http2Connection connection;
    private final FrameWriter writer;
    private final Keepalive keepalive;
    private final FrameInput shared = LoopBuffers.current().input;
    private final HeaderReader requestHeads = new HeaderReader(HEAD_BYTES_MAX);

    /** The beginning of a frame that has not arrived completely. */
    private @Nullable FrameInput rest;

    /** How much memory the parts of frames and headers use. */
    private int partBytes;

    private boolean hasPreface;
    private boolean hasSettings;

    /** The beginning of a header block that has not arrived completely. */
    private @Nullable FrameInput headBlock;

    private int headStream;
    private boolean headEndsStream;

    /** The data since the last update of the connection's window. */
    private int received;

    FrameReader(Http2Connection connection, FrameWriter writer, Keepalive keepalive) {
        this.connection = connection;
        this.writer = writer;
        this.keepalive = keepalive;
    }

    /**
     * Handles all complete frames, and keeps the rest. Does not release the buffer.
     *
     * @throws Http2Error if the connection cannot be used any more
     */
    void read(ByteBuf bytes) throws Http2Error {
        try {
            // Only the bytes that complete a frame join its beginning, so that this never grows beyond one frame.
            while (rest != null && bytes.isReadable() && !connection.isClosing()) {
                read(bytes, Math.min(bytes.readableBytes(), missing(rest)), rest);
            }
            if (rest == null) {
                read(bytes, bytes.readableBytes(), shared);
            }
            countParts();
        } finally {
            shared.clear();
        }
    }

    /** Returns how many more bytes the next step of {@link #frames} needs. */
    private int missing(FrameInput in) {
        if (!hasPreface) {
            return Frames.PREFACE.length - in.remaining();
        }
        return Frames.HEADER_BYTES
                + (in.remaining() < Frames.HEADER_BYTES ? 0 : in.u24(in.position()))
                - in.remaining();
    }

    private void read(ByteBuf bytes, int length, FrameInput in) throws Http2Error {
        int index = in.extend(length);
        bytes.readBytes(in.array(), index, length);
        frames(in);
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
            var memory = connection.memory();
            if (!memory.useForFrame(partBytes, bytes)) {
                throw new Http2Error(
                        Http2Error.ENHANCE_YOUR_CALM, memory.refusal().text());
            }
            partBytes = bytes;
        }
    }

    private void frames(FrameInput in) throws Http2Error {
        if (!hasPreface) {
            for (int i = 0; i < Math.min(in.remaining(), Frames.PREFACE.length); i++) {
                if ((byte) in.u8(in.position() + i) != Frames.PREFACE[i]) {
                    throw protocolError("invalid HTTP/2 connection preface");
                }
            }
            if (in.remaining() < Frames.PREFACE.length) {
                return;
            }
            in.position(in.position() + Frames.PREFACE.length);
            hasPreface = true;
        }
        while (in.remaining() >= Frames.HEADER_BYTES && !connection.isClosing()) {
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
            throw protocolError("the first frame must be a SETTINGS frame");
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
            throw protocolError("a connection-level frame has a stream ID");
        }
        switch (type) {
            case Frames.RST_STREAM -> {
                checkLength(length, 4);
                connection.onReset(stream);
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

    private void data(FrameInput in, int length, int flags, int stream) throws Http2Error {
        received += length;
        if (received >= CONNECTION_WINDOW_BYTES / 2) {
            // A call that accepts nothing must not delay the others, so only its own window limits it.
            Frames.windowUpdate(writer.out, 0, received);
            received = 0;
        }
        connection.onData(stream, in, withoutPadding(in, length, flags), length, (flags & Frames.END_STREAM) != 0);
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
            connection.onHeaders(stream, requestHeads.read(in, content), ends);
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
            throw protocolError("CONTINUATION frame without a HEADERS frame");
        }
        block.add(in, length);
        if (block.remaining() > HEAD_BYTES_MAX || (length == 0 && (flags & Frames.END_HEADERS) == 0)) {
            throw new Http2Error(Http2Error.ENHANCE_YOUR_CALM, "the headers are too large");
        }
        if ((flags & Frames.END_HEADERS) != 0) {
            headBlock = null;
            connection.onHeaders(headStream, requestHeads.read(block, block.remaining()), headEndsStream);
        }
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
                case Frames.SETTING_TABLE_BYTES -> writer.heads.tableSize(value);
                case Frames.SETTING_PUSH -> {
                    if (value > 1) {
                        throw protocolError("SETTINGS_ENABLE_PUSH is neither 0 nor 1");
                    }
                }
                case Frames.SETTING_WINDOW_BYTES -> {
                    if (value > Integer.MAX_VALUE) {
                        throw new Http2Error(Http2Error.FLOW_CONTROL, "the initial window is too large");
                    }
                    writer.initialWindow(value);
                }
                case Frames.SETTING_FRAME_BYTES_MAX -> {
                    if (value < Frames.DEFAULT_FRAME_BYTES_MAX || value > Frames.FRAME_BYTES_MAX) {
                        throw protocolError("invalid SETTINGS_MAX_FRAME_SIZE " + value);
                    }
                    writer.frameBytesMax(value);
                }
                default -> {
                    // The other settings limit what this server never does.
                }
            }
        }
        writer.out.frame(0, Frames.SETTINGS, Frames.ACK, 0);
    }

    private void ping(FrameInput in, int length, int flags) throws Http2Error {
        checkLength(length, Frames.PING_BYTES);
        if ((flags & Frames.ACK) != 0) {
            return;
        }
        if (!keepalive.acceptsPing()) {
            // Clients know this text, and ping less often then.
            throw new Http2Error(Http2Error.ENHANCE_YOUR_CALM, "too_many_pings");
        }
        writer.out.frame(Frames.PING_BYTES, Frames.PING, Frames.ACK, 0);
        writer.out.i32(in.i32());
        writer.out.i32(in.i32());
    }

    private void windowUpdated(FrameInput in, int length, int stream) throws Http2Error {
        checkLength(length, 4);
        int bytes = in.i32() & Integer.MAX_VALUE;
        if (bytes == 0) {
            throw protocolError("WINDOW_UPDATE with an increment of 0");
        }
        if (stream == 0) {
            writer.growWindow(bytes);
        } else {
            connection.onWindowUpdate(stream, bytes);
        }
    }

    /** Checks and skips a priority. All streams are served alike. */
    private static void priority(FrameInput in, int stream) throws Http2Error {
        if (stream == 0 || (in.i32(in.position()) & Integer.MAX_VALUE) == stream) {
            throw protocolError("a stream cannot depend on itself");
        }
        in.position(in.position() + Frames.PRIORITY_BYTES);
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

    static Http2Error protocolError(String reason) {
        return new Http2Error(Http2Error.PROTOCOL, reason);
    }
}
