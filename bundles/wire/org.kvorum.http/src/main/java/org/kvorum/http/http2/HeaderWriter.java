// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.http2;

import java.nio.charset.StandardCharsets;
import org.kvorum.api.client.StatusCode;
import org.kvorum.frames.FrameOutput;
import org.kvorum.frames.Frames;
import org.kvorum.frames.Hpack;

/**
 * Writes the headers and trailers of responses (HPACK, RFC 7541). One object for each connection; the frames must be
 * sent in the order in which they are written.
 *
 * <p>The fields of successful calls are put into the table of the client once, and need one byte each from then on.
 */
final class HeaderWriter {
    private static final int STATUS_200 = 0x88;
    private static final int CONTENT_TYPE = 31;
    private static final int FIRST_DYNAMIC = 62;
    private static final int NO_TABLE = 0x20;
    private static final int TABLE_BYTES_MIN = 4096;
    private static final int TEXT_BYTES_MAX = 4096;
    private static final byte[] GRPC = ascii("application/grpc");
    private static final byte[] STATUS = ascii("grpc-status");
    private static final byte[] MESSAGE = ascii("grpc-message");
    private static final byte[] ENCODING = ascii("grpc-encoding");
    private static final byte[] GZIP = ascii("gzip");
    private static final byte[] ZERO = ascii("0");
    private static final String HEX = "0123456789ABCDEF";

    /**
     * The positions of {@code content-type: application/grpc} and {@code grpc-status: 0} in the client's table; 0 if
     * they are not there.
     */
    private int typeIndex;

    private int okIndex;

    private boolean tableUsable = true;
    private boolean tableDisabled;

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    /** Notes the size of the table that the client has announced. A small one is not used at all. */
    void tableSize(long bytes) {
        if (bytes < TABLE_BYTES_MIN && tableUsable) {
            tableUsable = false;
            typeIndex = 0;
            okIndex = 0;
        }
    }

    /** Writes the headers before the first message. */
    void headers(FrameOutput out, int stream, boolean gzip) {
        int start = begin(out);
        type(out);
        if (gzip) {
            Hpack.literal(out, ENCODING, GZIP);
        }
        out.endFrame(start, Frames.HEADERS, Frames.END_HEADERS, stream);
    }

    /**
     * Writes the end of a response.
     *
     * @param withHeaders whether no headers were sent before
     */
    void trailers(FrameOutput out, int stream, StatusCode code, String text, boolean withHeaders) {
        int start = begin(out);
        if (withHeaders) {
            type(out);
        }
        if (code != StatusCode.OK || !tableUsable) {
            Hpack.literal(out, STATUS, ascii(Integer.toString(code.number())));
        } else if (okIndex == 0) {
            out.u8(0x40);
            Hpack.string(out, STATUS);
            Hpack.string(out, ZERO);
            okIndex = FIRST_DYNAMIC;
            typeIndex += typeIndex == 0 ? 0 : 1;
        } else {
            out.u8(0x80 | okIndex);
        }
        if (!text.isEmpty()) {
            Hpack.literal(out, MESSAGE, encode(text));
        }
        out.endFrame(start, Frames.HEADERS, Frames.END_HEADERS | Frames.END_STREAM, stream);
    }

    /**
     * Writes the head of a response that is not for gRPC.
     *
     * @param ends whether the response has no body
     */
    void web(FrameOutput out, int stream, WebHead head, boolean ends) {
        int start = begin(out);
        // the name of field 8
        out.u8(0x08);
        Hpack.string(out, ascii(Integer.toString(head.status())));
        head.headers().forEach((name, value) -> Hpack.literal(out, name, value));
        // A response may repeat long parts of its request, so its head may need several frames.
        var block = out.removeFrame(start);
        for (int at = 0; at < block.length; at += Frames.DEFAULT_FRAME_BYTES_MAX) {
            int length = Math.min(block.length - at, Frames.DEFAULT_FRAME_BYTES_MAX);
            int flags =
                    (at + length == block.length ? Frames.END_HEADERS : 0) | (at == 0 && ends ? Frames.END_STREAM : 0);
            out.frame(length, at == 0 ? Frames.HEADERS : Frames.CONTINUATION, flags, stream);
            out.bytes(block, at, length);
        }
    }

    private void type(FrameOutput out) {
        out.u8(STATUS_200);
        if (typeIndex > 0) {
            out.u8(0x80 | typeIndex);
        } else if (tableUsable) {
            out.u8(0x40 | CONTENT_TYPE);
            Hpack.string(out, GRPC);
            typeIndex = FIRST_DYNAMIC;
            okIndex += okIndex == 0 ? 0 : 1;
        } else {
            Hpack.integer(out, 0, 4, CONTENT_TYPE);
            Hpack.string(out, GRPC);
        }
    }

    private int begin(FrameOutput out) {
        int start = out.beginFrame();
        if (!tableUsable && !tableDisabled) {
            tableDisabled = true;
            out.u8(NO_TABLE);
        }
        return start;
    }

    /**
     * Returns the text with all bytes except printable ASCII characters as {@code %XX}. A very long one is shortened.
     */
    private static byte[] encode(String text) {
        var bytes = text.getBytes(StandardCharsets.UTF_8);
        var encoded = new StringBuilder(bytes.length);
        for (int i = 0; i < bytes.length && encoded.length() < TEXT_BYTES_MAX; i++) {
            byte b = bytes[i];
            if (b < ' ' || b > '~' || b == '%') {
                encoded.append('%').append(HEX.charAt(b >> 4 & 0xf)).append(HEX.charAt(b & 0xf));
            } else {
                encoded.append((char) b);
            }
        }
        return ascii(encoded.toString());
    }
}
