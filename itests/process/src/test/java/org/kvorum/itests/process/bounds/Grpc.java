// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.bounds;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.ByteStreams;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import io.grpc.Status;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.frames.Frames;

/**
 * A blocking gRPC connection for one call at a time. Unlike grpc-java, it does not buffer whole messages, so it can
 * stop reading in the middle of one, and needs no memory for a large one.
 */
final class Grpc implements Responses {
    private static final int FRAME_BYTES = 16_384;
    private static final int INITIAL_WINDOW = 65_535;
    private static final int WINDOW = 1 << 20;

    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;
    private final DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder(false);
    private final Body body = new Body();
    private Descriptor responseType = Empty.getDescriptor();
    private int stream = -1;
    private long connectionWindow = INITIAL_WINDOW;
    private long streamWindow = INITIAL_WINDOW;
    /** The bytes of the request that the server has not acknowledged. */
    private long sent;
    /** The bytes of responses that this client has not acknowledged. */
    private int received;
    /** The rest of the current DATA frame. */
    private int unread;

    private boolean ended;
    private String error = "";

    Grpc(int port) throws IOException {
        this(port, WINDOW);
    }

    /** Creates a connection whose streams begin with this window; see {@link #allow}. */
    Grpc(int port, int window) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.setTcpNoDelay(true);
        int bufferBytes = Math.clamp(window, 1 << 10, 1 << 17);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), bufferBytes));
        out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream(), bufferBytes));
        out.write(Frames.PREFACE);
        header(6, Frames.SETTINGS, 0, 0);
        out.writeShort(Http2CodecUtil.SETTINGS_INITIAL_WINDOW_SIZE);
        out.writeInt(window);
        acknowledge(0, WINDOW);
    }

    /** Returns the response of a call that must succeed. */
    byte[] call(ApiMethod method, Message.Builder request) throws IOException {
        send(method, request.build());
        var response = body.readAllBytes();
        return Arrays.copyOfRange(response, 5, response.length);
    }

    /** Starts a call with its only request. */
    void send(ApiMethod method, Message request) throws IOException {
        responseType =
                Requests.describe(method).map(MethodDescriptor::getOutputType).orElse(Empty.getDescriptor());
        stream += 2;
        sent = 0;
        ended = false;
        error = "";
        var headers = headers("/" + method.path(), "application/grpc");
        header(headers.length(), Frames.HEADERS, Http2Flags.END_HEADERS, stream);
        out.writeBytes(headers);
        var message = new byte[5 + request.getSerializedSize()];
        ByteBuffer.wrap(message).putInt(1, message.length - 5);
        request.writeTo(CodedOutputStream.newInstance(message, 5, message.length - 5));
        for (int at = 0; at < message.length && !ended; ) {
            long window = Math.min(connectionWindow, streamWindow - sent);
            int length = (int) Math.min(window, Math.min(FRAME_BYTES, message.length - at));
            if (length <= 0) {
                readFrame();
                continue;
            }
            boolean last = at + length == message.length && !method.equals(ApiMethod.WATCH);
            header(length, Frames.DATA, last ? Http2Flags.END_STREAM : 0, stream);
            out.write(message, at, length);
            at += length;
            sent += length;
            connectionWindow -= length;
        }
        out.flush();
    }

    /** Returns HPACK: POST and http from the static table, then literal values for :authority, :path and the type. */
    static String headers(String path, String type) {
        return "\203\206\1\11localhost\4" + (char) path.length() + path + "\17\20" + (char) type.length() + type;
    }

    @Override
    public boolean next(Tally tally) throws IOException {
        if (body.read() < 0) {
            return false;
        }
        int length = new DataInputStream(body).readInt();
        var message = CodedInputStream.newInstance(ByteStreams.limit(body, length));
        tally.add(message, responseType);
        assertThat(message.getTotalBytesRead()).as("the size of a message").isEqualTo(length);
        return true;
    }

    @Override
    public void awaitFirstByte() throws IOException {
        var unused = body.read();
    }

    /** Discards what has arrived, and allows one more byte. Nothing else can be read afterwards. */
    void trickle() throws IOException {
        while (in.available() > 0) {
            in.skipNBytes(in.available());
        }
        acknowledge(0, 1);
        acknowledge(stream, 1);
        out.flush();
    }

    /** Lets the member send more bytes of the current call. */
    void allow(int bytes) throws IOException {
        acknowledge(stream, bytes);
        out.flush();
    }

    private void header(int length, int type, int flags, int id) throws IOException {
        out.writeInt((length << 8) | type);
        out.write(flags);
        out.writeInt(id);
    }

    private void acknowledge(int id, int bytes) throws IOException {
        header(4, Frames.WINDOW_UPDATE, 0, id);
        out.writeInt(bytes);
    }

    private void readFrame() throws IOException {
        if (received > WINDOW / 2) {
            acknowledge(0, received);
            acknowledge(stream, received);
            received = 0;
        }
        out.flush();
        int first = in.readInt();
        int type = first & 0xff;
        int flags = in.readUnsignedByte();
        int id = in.readInt();
        if (type == Frames.DATA) {
            unread = first >>> 8;
            received += unread;
            return;
        }
        var bytes = new byte[first >>> 8];
        in.readFully(bytes);
        var payload = ByteBuffer.wrap(bytes);
        if (type == Frames.HEADERS) {
            readHeaders(bytes);
        } else if (type == Frames.WINDOW_UPDATE && id == 0) {
            connectionWindow += payload.getInt();
        } else if (type == Frames.WINDOW_UPDATE && id == stream) {
            sent -= payload.getInt();
        } else if (type == Frames.RST_STREAM && id == stream) {
            throw new IOException("the stream was reset with code " + payload.getInt());
        } else if (type == Frames.PING && flags == 0) {
            header(bytes.length, type, Http2Flags.ACK, 0);
            out.write(bytes);
        } else if (type == Frames.SETTINGS && flags == 0) {
            for (int at = 0; at < bytes.length; at += 6) {
                if (payload.getChar(at) == Http2CodecUtil.SETTINGS_INITIAL_WINDOW_SIZE) {
                    streamWindow = payload.getInt(at + 2);
                }
            }
            header(0, type, Http2Flags.ACK, 0);
        }
    }

    private void readHeaders(byte[] block) throws IOException {
        try {
            var headers = decoder.decodeHeaders(stream, Unpooled.wrappedBuffer(block));
            int status = headers.getInt("grpc-status", -1);
            ended = status >= 0;
            error = status > 0 ? Status.fromCodeValue(status).getCode() + ": " + headers.get("grpc-message") : "";
        } catch (Http2Exception e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }

    /** The content of the DATA frames of the current call. */
    private final class Body extends InputStream {
        private final byte[] scratch = new byte[FRAME_BYTES];

        @Override
        public int read() throws IOException {
            return read(scratch, 0, 1) < 0 ? -1 : scratch[0] & 0xff;
        }

        @Override
        public long skip(long bytes) throws IOException {
            return Math.max(0, read(scratch, 0, (int) Math.min(bytes, scratch.length)));
        }

        @Override
        public int read(byte[] to, int offset, int lengthMax) throws IOException {
            while (unread == 0 && !ended && lengthMax > 0) {
                readFrame();
            }
            if (!error.isEmpty()) {
                throw new Refusal(error);
            }
            int length = Math.min(unread, lengthMax);
            in.readFully(to, offset, length);
            unread -= length;
            return ended ? -1 : length;
        }
    }
}
