// SPDX-License-Identifier: Apache-2.0
package org.kvorum.sockets;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import java.nio.charset.StandardCharsets;

/** Why a request is rejected before it is served. The message is the body of the response, as in Go's server. */
public final class BadRequest extends Exception {
    private static final long serialVersionUID = 1;

    private final int status;
    private final boolean otherProtocol;

    /** Creates a rejection with an HTTP status. The detail may be empty. */
    public BadRequest(int status, String detail) {
        this(status, detail, false);
    }

    BadRequest(int status, String detail, boolean otherProtocol) {
        super(HttpResponseStatus.valueOf(status) + (detail.isEmpty() ? "" : ": " + detail), null, false, false);
        this.status = status;
        this.otherProtocol = otherProtocol;
    }

    /** Returns whether the first line of the connection names no version of HTTP. */
    public boolean isOtherProtocol() {
        return otherProtocol;
    }

    /** Returns the response, after which the connection must be closed. */
    public FullHttpResponse respond() {
        var text = Unpooled.copiedBuffer(getMessage(), StandardCharsets.US_ASCII);
        var response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status), text);
        response.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, "text/plain; charset=utf-8")
                .set(HttpHeaderNames.CONTENT_LENGTH, text.readableBytes())
                .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        return response;
    }
}
