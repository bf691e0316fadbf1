// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.h2;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2Exception;
import java.util.HashMap;
import java.util.Map;

/**
 * Encodes request headers with Netty's HPACK encoder, and caches the blocks that have only indexed fields. So a request
 * costs this program little, and the server's decoder has the same work as with a real client.
 */
final class HeaderEncoder {
    private final DefaultHttp2HeadersEncoder hpack = new DefaultHttp2HeadersEncoder();
    private final Map<Method, byte[]> blocks = new HashMap<>();
    private final String authority;
    private final int tableBytesMax;

    /** @param tableBytesMax the server's SETTINGS_HEADER_TABLE_SIZE */
    HeaderEncoder(String authority, int tableBytesMax) {
        this.authority = authority;
        this.tableBytesMax = tableBytesMax;
    }

    /** Returns the header block that opens a call. The caller must send the blocks at once and in order. */
    byte[] block(Method method) {
        byte[] known = blocks.get(method);
        return known != null ? known : encode(method);
    }

    private byte[] encode(Method method) {
        var headers = new DefaultHttp2Headers()
                .method("POST")
                .scheme(Security.scheme())
                .path(method.path())
                .authority(authority);
        headers.add("te", "trailers").add("content-type", "application/grpc").add("user-agent", "kvorum-bench");
        ByteBuf out = Unpooled.buffer();
        try {
            hpack.maxHeaderTableSize(tableBytesMax);
            hpack.encodeHeaders(1, headers, out);
        } catch (Http2Exception impossible) {
            throw new IllegalStateException(impossible);
        }
        byte[] block = ByteBufUtil.getBytes(out);
        if (block.length == headers.size()) {
            blocks.put(method, block);
        } else {
            // New entries shift the indexes of old ones, so cached blocks are invalid.
            blocks.clear();
        }
        return block;
    }
}
