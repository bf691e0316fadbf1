// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.support;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** An HTTP/2 connection with a watch stream and a keep-alive stream. It shows the order of the frames that end them. */
public final class RawStreams implements AutoCloseable {
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int SETTINGS = 4;
    private static final int GOAWAY = 7;
    private static final int END_STREAM = 1;
    private static final int END_HEADERS = 4;

    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;

    private record Frame(int type, int flags) {}

    /** Returns when both streams have responded. */
    public RawStreams(String host, int port) throws IOException {
        socket = new Socket(host, port);
        socket.setSoTimeout(180_000);
        in = new DataInputStream(socket.getInputStream());
        out = new DataOutputStream(socket.getOutputStream());
        out.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
        write(SETTINGS, 0, 0, new byte[0]);
        open(1, "/etcdserverpb.Watch/Watch", new byte[] {0, 0, 0, 0, 5, 0x0a, 3, 0x0a, 1, 'k'});
        open(3, "/etcdserverpb.Lease/LeaseKeepAlive", new byte[] {0, 0, 0, 0, 2, 0x08, 1});
    }

    private void open(int stream, String path, byte[] request) throws IOException {
        // HPACK: the method POST, the path, and the content type
        var head = "\4" + (char) path.length() + path + "\17\20\20application/grpc";
        var block = ByteBuffer.allocate(1 + head.length()).put((byte) 0x83).put(head.getBytes(US_ASCII));
        write(HEADERS, END_HEADERS, stream, block.array());
        write(DATA, 0, stream, request);
        var frame = read();
        while (frame.type() != DATA) {
            frame = read();
        }
    }

    private void write(int type, int flags, int stream, byte[] payload) throws IOException {
        out.writeInt(payload.length << 8 | type);
        out.writeByte(flags);
        out.writeInt(stream);
        out.write(payload);
    }

    private Frame read() throws IOException {
        int lengthAndType = in.readInt();
        var frame = new Frame(lengthAndType & 0xff, in.readUnsignedByte());
        in.readFully(new byte[Integer.BYTES + (lengthAndType >>> 8)]);
        return frame;
    }

    /** Reads until the server closes the connection. Returns "GOAWAY" and "trailers" in the order of their frames. */
    public List<String> ending() throws IOException {
        var seen = new ArrayList<String>();
        try {
            while (true) {
                var frame = read();
                if (frame.type() == GOAWAY) {
                    seen.add("GOAWAY");
                } else if (frame.type() == HEADERS && (frame.flags() & END_STREAM) != 0) {
                    seen.add("trailers");
                }
            }
        } catch (EOFException closed) {
            return seen;
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
