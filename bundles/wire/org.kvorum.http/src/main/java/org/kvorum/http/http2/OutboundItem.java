// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.http2;

import io.netty.buffer.ByteBuf;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.StatusCode;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.Backing;
import org.kvorum.http.call.ConnectionMemory;

/**
 * A part of the output of a call: a message, a part of one, the end of the call, or a message and the end. It keeps all
 * its content until the last byte is written.
 */
final class OutboundItem {
    private static final int NONE = -1;
    private static final int PREFIX_BYTES = 5;

    /** Content is copied if more of its array is unused than this, plus an eighth of its length. */
    private static final int UNUSED_BYTES_MAX = 256;

    final Http2Stream stream;
    private final Bytes content;

    /** Follows the content; other streams may send the same bytes. */
    private final Bytes rest;

    private final int prefixBytes;
    private final int messageLength;
    private final boolean gzip;
    private final @Nullable StatusCode code;
    private final String text;
    private int written;
    private int bufferBytes;

    /** The unwritten content instead of the other two; {@code null} if there is none, or it is released. */
    private @Nullable ByteBuf buffer;

    /** The next output of the same call. */
    @Nullable
    OutboundItem next;

    private OutboundItem(
            Http2Stream stream,
            Bytes content,
            Bytes rest,
            int messageLength,
            boolean gzip,
            @Nullable StatusCode code,
            String text) {
        this.stream = stream;
        this.content = trimmed(content);
        this.rest = trimmed(rest);
        this.prefixBytes = messageLength == NONE ? 0 : PREFIX_BYTES;
        this.messageLength = messageLength;
        this.gzip = gzip;
        this.code = code;
        this.text = text;
    }

    /** Producers wait for memory by the length of a message, so it must not keep much more. */
    private static Bytes trimmed(Bytes part) {
        return Backing.array(part).length - part.length() > UNUSED_BYTES_MAX + part.length() / 8
                ? part.compact()
                : part;
    }

    static OutboundItem message(Http2Stream stream, Bytes head, Bytes rest) {
        return new OutboundItem(stream, head, rest, head.length() + rest.length(), false, null, "");
    }

    /** Returns the only message of a successful call, together with its end. */
    static OutboundItem respond(Http2Stream stream, Bytes message, boolean gzip) {
        return new OutboundItem(stream, message, Bytes.EMPTY, message.length(), gzip, StatusCode.OK, "");
    }

    static OutboundItem begin(Http2Stream stream, int messageLength) {
        return new OutboundItem(stream, Bytes.EMPTY, Bytes.EMPTY, messageLength, false, null, "");
    }

    static OutboundItem part(Http2Stream stream, Bytes content) {
        return new OutboundItem(stream, content, Bytes.EMPTY, NONE, false, null, "");
    }

    /** Returns a part that owns the buffer until it is written or {@linkplain #release released}. */
    static OutboundItem part(Http2Stream stream, ByteBuf content) {
        var part = part(stream, Bytes.EMPTY);
        part.buffer = content;
        // The pool of direct buffers has its own limit.
        part.bufferBytes = content.isDirect() ? content.readableBytes() : content.capacity();
        return part;
    }

    static OutboundItem end(Http2Stream stream, StatusCode code, String text) {
        return new OutboundItem(stream, Bytes.EMPTY, Bytes.EMPTY, NONE, false, code, text);
    }

    /** Returns how many bytes of content are not written yet. */
    int remaining() {
        return buffer == null ? prefixBytes + content.length() + rest.length() - written : buffer.readableBytes();
    }

    /** Returns how much memory this keeps alive. Content that other streams share counts for each of them. */
    long keptBytes() {
        return (long) ConnectionMemory.MESSAGE_BYTES
                + bufferBytes
                + Backing.array(content).length
                + Backing.array(rest).length;
    }

    /** Discards the content that is not written yet. */
    void release() {
        if (buffer != null) {
            buffer.release();
            buffer = null;
        }
    }

    /** Returns the length of the message that begins with the next byte, 0 if none does. */
    int messageBytes() {
        return written == 0 && prefixBytes > 0 ? prefixBytes + messageLength : 0;
    }

    boolean gzip() {
        return gzip;
    }

    /** Returns whether the call ends after the content. */
    boolean ends() {
        return code != null;
    }

    StatusCode code() {
        return Objects.requireNonNull(code);
    }

    String text() {
        return text;
    }

    /** Writes at most {@code max} bytes of the content. Returns how many. */
    int write(GatheringOutput output, int max) {
        if (buffer != null) {
            int count = Math.min(buffer.readableBytes(), max);
            output.append(buffer.readRetainedSlice(count));
            if (!buffer.isReadable()) {
                release();
            }
            return count;
        }
        var out = output.frames;
        int start = written;
        int end = start + Math.min(remaining(), max);
        if (start == 0 && prefixBytes > 0 && end >= prefixBytes) {
            out.u8(gzip ? 1 : 0);
            out.i32(messageLength);
            written = prefixBytes;
        }
        while (written < Math.min(end, prefixBytes)) {
            out.u8(written == 0 ? (gzip ? 1 : 0) : messageLength >>> (8 * (PREFIX_BYTES - 1 - written)));
            written++;
        }
        copy(output, content, prefixBytes, end);
        copy(output, rest, prefixBytes + content.length(), end);
        return end - start;
    }

    /** Continues to write a part that begins at {@code partStart} of this output, at most up to {@code end}. */
    private void copy(GatheringOutput out, Bytes part, int partStart, int end) {
        int count = Math.min(end, partStart + part.length()) - written;
        if (count > 0) {
            out.append(Backing.array(part), Backing.offset(part) + written - partStart, count);
            written += count;
        }
    }
}
