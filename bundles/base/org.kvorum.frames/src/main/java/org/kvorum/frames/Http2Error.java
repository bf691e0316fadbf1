// SPDX-License-Identifier: Apache-2.0
package org.kvorum.frames;

/** An error of the peer after which the connection cannot be used any more. */
public final class Http2Error extends Exception {
    /** Error codes of RFC 9113, section 7. */
    public static final int NONE = 0x0,
            PROTOCOL = 0x1,
            INTERNAL = 0x2,
            FLOW_CONTROL = 0x3,
            STREAM_CLOSED = 0x5,
            FRAME_SIZE = 0x6,
            REFUSED_STREAM = 0x7,
            CANCEL = 0x8,
            COMPRESSION = 0x9,
            ENHANCE_YOUR_CALM = 0xb;

    private static final long serialVersionUID = 1;

    /** One of the constants. */
    private final int code;

    /** Creates an error with one of the codes, and without a stack trace. */
    public Http2Error(int code, String reason) {
        super(reason, null, false, false);
        this.code = code;
    }

    /** Returns the code for the GOAWAY frame. */
    public int code() {
        return code;
    }
}
