// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.net;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.ResponseStream;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.bytes.Bytes;
import org.kvorum.frames.FrameInput;
import org.kvorum.frames.HeaderField;

/**
 * The responses of one gRPC call, from the frames of its stream. Only the thread that reads the connection uses it. A
 * method that throws {@link RpcException} ends the call.
 */
final class ResponseReader {
    private static final int PREFIX_BYTES = 5;
    private static final int FIRST_BUFFER_BYTES_MAX = 1 << 17;

    private final ResponseStream responses;
    private final int messageBytesMax;
    private final @Nullable Semaphore receiveBytes;
    private final byte[] prefix = new byte[PREFIX_BYTES];

    /** The prefix, or the message that is being received. */
    private byte[] target = prefix;

    private int filled;
    private int messageBytes;
    private boolean begun;

    /** These are guarded by this object. */
    private int reservedBytes;

    private boolean closed;

    ResponseReader(ResponseStream responses, int messageBytesMax, @Nullable Semaphore receiveBytes) {
        this.receiveBytes = receiveBytes;
        this.responses = responses;
        this.messageBytesMax = messageBytesMax;
    }

    /** Takes the headers or, if they end the stream, the trailers. Returns normally if there is no error so far. */
    @SuppressWarnings("ReferenceEquality")
    void headers(List<HeaderField> fields, boolean last) {
        var values = new HashMap<String, String>();
        fields.forEach(field -> values.put(field.name(), field.value()));
        var status = values.get("grpc-status");
        if (!begun && status == null) {
            checkHead(values.getOrDefault(":status", ""), values.getOrDefault("content-type", ""));
        }
        begun = true;
        if (last && !"0".equals(status)) {
            throw status != null && status.matches("\\d{1,2}")
                    ? new RpcException(
                            StatusCode.of(Integer.parseInt(status)), decode(values.getOrDefault("grpc-message", "")))
                    : new RpcException(StatusCode.INTERNAL, "the server ended the call without a status");
        }
        if (last && (filled > 0 || target != prefix)) {
            throw new RpcException(StatusCode.INTERNAL, "the server ended the call in the middle of a message");
        }
    }

    /** Rejects a response that is not gRPC, for example that of a proxy, with the codes that gRPC defines for it. */
    private static void checkHead(String status, String type) {
        if (!status.equals("200") || !type.startsWith("application/grpc")) {
            throw new RpcException(
                    switch (status) {
                        case "401" -> StatusCode.UNAUTHENTICATED;
                        case "403" -> StatusCode.PERMISSION_DENIED;
                        case "404" -> StatusCode.UNIMPLEMENTED;
                        case "429", "502", "503", "504" -> StatusCode.UNAVAILABLE;
                        default -> StatusCode.UNKNOWN;
                    },
                    "the server's response is not gRPC: HTTP status " + status + ", content type \"" + type + "\"");
        }
    }

    private static String decode(String text) {
        var bytes = new ByteArrayOutputStream();
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) == '%'
                    && i + 2 < text.length()
                    && HexFormat.isHexDigit(text.charAt(i + 1))
                    && HexFormat.isHexDigit(text.charAt(i + 2))) {
                bytes.write(HexFormat.fromHexDigits(text, i + 1, i + 3));
                i += 2;
            } else {
                bytes.write(text.charAt(i));
            }
        }
        return bytes.toString(StandardCharsets.UTF_8);
    }

    /** Takes the next {@code length} bytes of the input, and passes on each message that they complete. */
    @SuppressWarnings("ReferenceEquality")
    void data(FrameInput in, int length) {
        if (!begun) {
            throw new RpcException(StatusCode.INTERNAL, "the server has sent data before its headers");
        }
        for (int rest = length; rest > 0 || filled == target.length; ) {
            int count = Math.min(rest, target.length - filled);
            in.read(target, filled, count);
            filled += count;
            rest -= count;
            if (filled < target.length) {
                return;
            }
            if (target == prefix) {
                filled = 0;
                messageBytes = announcedLength();
                reserve();
                grow();
            } else if (filled < messageBytes) {
                grow();
            } else {
                var message = target;
                filled = 0;
                target = prefix;
                release();
                responses.send(Bytes.wrap(message));
            }
        }
    }

    private void reserve() {
        if (receiveBytes != null && messageBytes > FIRST_BUFFER_BYTES_MAX) {
            synchronized (this) {
                if (closed || !receiveBytes.tryAcquire(messageBytes)) {
                    // Clients retry a read, and know that a write may have been applied.
                    throw new RpcException(
                            StatusCode.UNAVAILABLE,
                            "not enough memory for a response of " + messageBytes
                                    + " bytes while other large responses are received");
                }
                reservedBytes = messageBytes;
            }
        }
    }

    private void release() {
        if (receiveBytes != null) {
            synchronized (this) {
                receiveBytes.release(reservedBytes);
                reservedBytes = 0;
            }
        }
    }

    /** Releases the reservation of an incomplete message. Thread-safe. */
    synchronized void close() {
        closed = true;
        release();
    }

    private int announcedLength() {
        long length = Integer.toUnsignedLong(ByteBuffer.wrap(prefix).getInt(1));
        if (prefix[0] != 0) {
            throw new RpcException(StatusCode.INTERNAL, "the server has sent a compressed message");
        }
        if (length > messageBytesMax) {
            throw new RpcException(
                    StatusCode.RESOURCE_EXHAUSTED,
                    "grpc: received message larger than max (" + length + " vs. " + messageBytesMax + ")");
        }
        return (int) length;
    }

    /** The buffer grows by a factor of eight as data arrives, so a wrong length alone cannot fill the heap. */
    private void grow() {
        int size = messageBytes;
        while (size > FIRST_BUFFER_BYTES_MAX && size / 8 > filled) {
            size /= 8;
        }
        try {
            var larger = new byte[size];
            System.arraycopy(target, 0, larger, 0, filled);
            target = larger;
        } catch (OutOfMemoryError e) {
            throw new RpcException(
                    StatusCode.RESOURCE_EXHAUSTED, "not enough heap for a response of " + messageBytes + " bytes");
        }
    }
}
