// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.http2;

import java.nio.charset.StandardCharsets;

/** The frames of HTTP/2 (RFC 9113, sections 4 and 6). */
final class Frames {
    static final int HEADER_BYTES = 9;

    static final int DATA = 0x0,
            HEADERS = 0x1,
            PRIORITY = 0x2,
            RST_STREAM = 0x3,
            SETTINGS = 0x4,
            PUSH_PROMISE = 0x5,
            PING = 0x6,
            GOAWAY = 0x7,
            WINDOW_UPDATE = 0x8,
            CONTINUATION = 0x9;
    static final int END_STREAM = 0x1, ACK = 0x1, END_HEADERS = 0x4, PADDED = 0x8, PRIORITIZED = 0x20;
    static final int SETTING_TABLE_BYTES = 0x1,
            SETTING_PUSH = 0x2,
            SETTING_STREAMS_MAX = 0x3,
            SETTING_WINDOW_BYTES = 0x4,
            SETTING_FRAME_BYTES_MAX = 0x5,
            SETTING_HEAD_BYTES_MAX = 0x6;
    static final int SETTING_BYTES = 6;

    /** The values that are valid until settings change them. */
    static final int DEFAULT_WINDOW_BYTES = 65_535, DEFAULT_FRAME_BYTES_MAX = 16_384;

    static final int FRAME_BYTES_MAX = (1 << 24) - 1;
    static final int PING_BYTES = 8, PRIORITY_BYTES = 5, GOAWAY_BYTES_MIN = 8;

    /** The first bytes of each client. */
    static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

    private Frames() {}

    static void setting(FrameOutput out, int id, int value) {
        out.u16(id);
        out.i32(value);
    }

    static void windowUpdate(FrameOutput out, int stream, int increment) {
        out.frame(4, WINDOW_UPDATE, 0, stream);
        out.i32(increment);
    }

    static void reset(FrameOutput out, int stream, int code) {
        out.frame(4, RST_STREAM, 0, stream);
        out.i32(code);
    }

    static void goAway(FrameOutput out, int lastStream, int code, String reason) {
        var text = reason.getBytes(StandardCharsets.UTF_8);
        out.frame(8 + text.length, GOAWAY, 0, 0);
        out.i32(lastStream);
        out.i32(code);
        out.bytes(text, 0, text.length);
    }
}
