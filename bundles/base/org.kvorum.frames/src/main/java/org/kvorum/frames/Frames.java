// SPDX-License-Identifier: Apache-2.0
package org.kvorum.frames;

import java.nio.charset.StandardCharsets;

/** The HTTP/2 frames (RFC 9113, sections 4 and 6). */
public final class Frames {
    /** The size of the header of each frame. */
    public static final int HEADER_BYTES = 9;

    /** The types of frames. */
    public static final int DATA = 0x0,
            HEADERS = 0x1,
            PRIORITY = 0x2,
            RST_STREAM = 0x3,
            SETTINGS = 0x4,
            PUSH_PROMISE = 0x5,
            PING = 0x6,
            GOAWAY = 0x7,
            WINDOW_UPDATE = 0x8,
            CONTINUATION = 0x9;

    /** The flags of frames. */
    public static final int END_STREAM = 0x1, ACK = 0x1, END_HEADERS = 0x4, PADDED = 0x8, PRIORITIZED = 0x20;

    /** The ids of settings. */
    public static final int SETTING_TABLE_BYTES = 0x1,
            SETTING_PUSH = 0x2,
            SETTING_STREAMS_MAX = 0x3,
            SETTING_WINDOW_BYTES = 0x4,
            SETTING_FRAME_BYTES_MAX = 0x5,
            SETTING_HEAD_BYTES_MAX = 0x6;

    /**
     * Kvorum's own setting, by which a client asks for the server's settings before a member has joined its cluster. It
     * must come first.
     */
    public static final int SETTING_EARLY = 0xfb76;

    /** An ALPN protocol that asks for the TLS handshake in the same way. No server selects it. */
    public static final String ALPN_EARLY = "kvorum-early";

    /** The size of one setting. */
    public static final int SETTING_BYTES = 6;

    /** The values that are valid until settings change them. */
    public static final int DEFAULT_WINDOW_BYTES = 65_535, DEFAULT_FRAME_BYTES_MAX = 16_384;

    /** The largest content that settings can allow. */
    public static final int FRAME_BYTES_MAX = (1 << 24) - 1;

    /** The sizes of the fixed contents. */
    public static final int PING_BYTES = 8, PRIORITY_BYTES = 5, GOAWAY_BYTES_MIN = 8;

    /** The first bytes of each client. Must not be changed. */
    public static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

    private Frames() {}

    /** Writes one setting, as part of a frame. */
    public static void setting(FrameOutput out, int id, int value) {
        out.u16(id);
        out.i32(value);
    }

    /** Writes a WINDOW_UPDATE frame; stream 0 is the connection. */
    public static void windowUpdate(FrameOutput out, int stream, int increment) {
        out.frame(4, WINDOW_UPDATE, 0, stream);
        out.i32(increment);
    }

    /** Writes a RST_STREAM frame with a code of {@link Http2Error}. */
    public static void reset(FrameOutput out, int stream, int code) {
        out.frame(4, RST_STREAM, 0, stream);
        out.i32(code);
    }

    /** Writes a GOAWAY frame with a code of {@link Http2Error}. */
    public static void goAway(FrameOutput out, int lastStream, int code, String reason) {
        var text = reason.getBytes(StandardCharsets.UTF_8);
        out.frame(8 + text.length, GOAWAY, 0, 0);
        out.i32(lastStream);
        out.i32(code);
        out.bytes(text, 0, text.length);
    }
}
