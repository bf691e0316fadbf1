// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.http2;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.StatusCode;
import org.kvorum.bytes.Bytes;
import org.kvorum.frames.FrameInput;
import org.kvorum.http.call.InboundMessage;

/**
 * Assembles the messages of a client, which may begin and end anywhere in a frame. Rejects them with the error messages
 * of grpc-go.
 */
final class MessageReader {
    private static final int PREFIX_BYTES = 5;

    private static final byte[] NOTHING = new byte[0];

    private final int bytesMax;
    private final boolean gzip;
    private final Http2Stream stream;
    private int prefixSeen;
    private boolean compressed;
    private int length;
    private byte[] message = NOTHING;
    private int filled;

    private boolean refused;

    /**
     * Creates a reader for one call.
     *
     * @param bytesMax the largest message, also after decompression
     * @param gzip whether messages may be compressed
     * @param stream counts the memory for decompression
     */
    MessageReader(int bytesMax, boolean gzip, Http2Stream stream) {
        this.stream = stream;
        this.bytesMax = bytesMax;
        this.gzip = gzip;
    }

    /**
     * Reads until a message is complete, at most up to the index {@code end} of the buffer. Returns {@code null} if
     * there is no complete message. After a rejection, the rest of the call is skipped.
     */
    @Nullable
    InboundMessage next(FrameInput in, int end) {
        if (refused) {
            in.position(end);
        }
        while (in.position() < end) {
            if (prefixSeen < PREFIX_BYTES) {
                readPrefix(in, end);
                if (prefixSeen < PREFIX_BYTES) {
                    return null;
                }
                if (length < 0 || length > bytesMax) {
                    refused = true;
                    return InboundMessage.refused(
                            StatusCode.RESOURCE_EXHAUSTED,
                            "grpc: received message larger than max (" + Integer.toUnsignedString(length) + " vs. "
                                    + bytesMax + ")");
                }
                filled = 0;
            }
            int count = Math.min(length - filled, end - in.position());
            if (filled + count > message.length) {
                // Allocate memory as the message arrives, because the announced length may be wrong.
                message = Arrays.copyOf(message, (int) Math.min(length, Math.max(2L * message.length, filled + count)));
            }
            in.read(message, filled, count);
            filled += count;
            if (filled == length) {
                prefixSeen = 0;
                return complete();
            }
        }
        return null;
    }

    private void readPrefix(FrameInput in, int end) {
        if (prefixSeen == 0 && end - in.position() >= PREFIX_BYTES) {
            compressed = in.u8() != 0;
            length = in.i32();
            prefixSeen = PREFIX_BYTES;
            return;
        }
        while (prefixSeen < PREFIX_BYTES && in.position() < end) {
            int next = in.u8();
            if (prefixSeen == 0) {
                compressed = next != 0;
                length = 0;
            } else {
                length = length << 8 | next;
            }
            prefixSeen++;
        }
    }

    /** Returns how much memory the incomplete message uses. */
    int bytes() {
        return message.length;
    }

    /** Skips the rest of the call. */
    void refuse() {
        refused = true;
        message = NOTHING;
    }

    private InboundMessage complete() {
        var bytes = message;
        message = NOTHING;
        if (!compressed) {
            return InboundMessage.of(Bytes.wrap(bytes));
        }
        var request = gzip
                ? decompress(bytes)
                : InboundMessage.refused(
                        StatusCode.INTERNAL, "grpc: compressed flag set with identity or empty encoding");
        refused = request.refusal() != null;
        return request;
    }

    private InboundMessage decompress(byte[] bytes) {
        try (var in = new GZIPInputStream(new ByteArrayInputStream(bytes))) {
            // Stops at the limit, because a small message may contain a very large one.
            var content = NOTHING;
            int size = 0;
            while (size == content.length && size < bytesMax) {
                int capacity = (int) Math.min(bytesMax, Math.max(2L * size, 2L * bytes.length));
                if (!stream.reserve(capacity)) {
                    return stream.noMemory();
                }
                content = Arrays.copyOf(content, capacity);
                size += in.readNBytes(content, size, capacity - size);
            }
            return in.read() < 0
                    ? InboundMessage.of(Bytes.wrap(content, 0, size))
                    : InboundMessage.refused(
                            StatusCode.RESOURCE_EXHAUSTED,
                            "grpc: received message after decompression larger than max " + bytesMax);
        } catch (IOException e) {
            return InboundMessage.refused(
                    StatusCode.INTERNAL, "grpc: failed to read decompressed data: " + e.getMessage());
        }
    }
}
