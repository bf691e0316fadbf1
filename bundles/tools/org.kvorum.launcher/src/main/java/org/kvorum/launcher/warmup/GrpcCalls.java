// SPDX-License-Identifier: Apache-2.0
package org.kvorum.launcher.warmup;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.kvorum.bytes.wire.WireWriter;

/**
 * A minimal gRPC client on one connection. The classes of a full client would end up in the AOT cache, and each start
 * would compile its methods, although the server never needs them. It ignores flow control, so all its requests
 * together must fit into the server's window of 16 MiB, and those of a stream into 1 MiB. One thread only.
 */
final class GrpcCalls implements Closeable {
    private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int SETTINGS = 4;
    private static final int WINDOW_UPDATE = 8;
    private static final int END_STREAM = 1;
    private static final int END_HEADERS = 4;
    private static final short INITIAL_WINDOW_SIZE = 4;
    private static final int WINDOW_BYTES = 1 << 30;
    private static final int FRAME_BYTES_MAX = 1 << 14;

    /** HPACK: {@code :method: POST} and {@code :scheme: http} from the static table. */
    private static final String STATIC_FIELDS = "\u0083\u0086";

    /** HPACK: {@code grpc-timeout: 100000m}, with the value in Huffman code, as Go's client sends it. */
    private static final String TIMEOUT = "\100\014grpc-timeout\u0085\u0008\0\0\u0002\u009f";

    private final Socket socket;
    private final DataInputStream in;
    private final ByteBuffer out = ByteBuffer.allocate(2 * FRAME_BYTES_MAX);
    private int stream = -1;

    GrpcCalls(Socket socket) throws IOException {
        this.socket = socket;
        this.in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        out.put(PREFACE.getBytes(StandardCharsets.US_ASCII));
        frame(SETTINGS, 0, 0, Short.BYTES + Integer.BYTES)
                .putShort(INITIAL_WINDOW_SIZE)
                .putInt(WINDOW_BYTES);
        frame(WINDOW_UPDATE, 0, 0, Integer.BYTES).putInt(WINDOW_BYTES);
    }

    /**
     * Calls a unary method and waits for its response.
     *
     * @param method a service and a method of etcd, such as {@code KV/Put}
     * @throws IOException also if the call fails
     */
    void call(String method, WireWriter message) throws IOException {
        exchange(open(method), END_STREAM, message);
    }

    /** Calls a method like {@link #call}, but waits for the end of all its responses. */
    void callToEnd(String method, WireWriter message) throws IOException {
        call(method, message);
        while (nextFrame(stream) != HEADERS) {
            // skip the data
        }
    }

    /** Begins a call and returns its stream. */
    int open(String method) {
        stream += 2;
        var block = headers(method);
        frame(HEADERS, END_HEADERS, stream, block.length).put(block);
        return stream;
    }

    /** Sends a message on a stream that stays open, and waits for the next message on it. */
    void ask(int id, WireWriter message) throws IOException {
        exchange(id, 0, message);
    }

    private void exchange(int id, int flags, WireWriter message) throws IOException {
        var data = ByteBuffer.allocate(1 + Integer.BYTES + message.length())
                .put((byte) 0)
                .putInt(message.length())
                .put(message.backingArray(), 0, message.length())
                .array();
        for (int sent = 0; sent < data.length; sent += FRAME_BYTES_MAX) {
            int length = Math.min(FRAME_BYTES_MAX, data.length - sent);
            frame(DATA, sent + length == data.length ? flags : 0, id, length).put(data, sent, length);
            socket.getOutputStream().write(out.array(), 0, out.position());
            out.clear();
        }
        awaitMessage(id);
    }

    private static byte[] headers(String method) {
        var block = STATIC_FIELDS
                + field(":path", "/etcdserverpb." + method)
                + field(":authority", "localhost")
                + field("content-type", "application/grpc")
                + field("te", "trailers")
                + TIMEOUT;
        return block.getBytes(StandardCharsets.ISO_8859_1);
    }

    /**
     * Returns an HPACK literal without indexing. Names and values here are below 127 bytes, so one length byte is
     * enough.
     */
    private static String field(String name, String value) {
        return "\0" + (char) name.length() + name + (char) value.length() + value;
    }

    private ByteBuffer frame(int type, int flags, int id, int payloadBytes) {
        return out.putInt(payloadBytes << 8 | type).put((byte) flags).putInt(id);
    }

    private void awaitMessage(int awaited) throws IOException {
        if (nextFrame(awaited) != DATA) {
            throw new IOException("the call on stream " + awaited + " ended without a response");
        }
    }

    /** Skips to the next data of a stream, or to the headers that end it. Returns the type of that frame. */
    private int nextFrame(int awaited) throws IOException {
        while (true) {
            int head = in.readInt();
            int flags = in.readUnsignedByte();
            int id = in.readInt();
            in.skipNBytes(head >>> 8);
            int type = head & 0xFF;
            if (id == awaited && (type == DATA || (type == HEADERS && (flags & END_STREAM) != 0))) {
                return type;
            }
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
