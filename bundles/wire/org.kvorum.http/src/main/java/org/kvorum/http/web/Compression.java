// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.web;

import io.netty.handler.codec.compression.StandardCompressionOptions;
import io.netty.handler.codec.http.HttpContentCompressor;

/**
 * Evaluates {@code Accept-Encoding} like Netty's compressor, but is not part of a pipeline: there, it would delay the
 * messages of streams, and compress on the event loop.
 */
final class Compression extends HttpContentCompressor {
    private static final Compression GZIP = new Compression();

    private Compression() {
        super(StandardCompressionOptions.gzip());
    }

    /** Returns whether a client that sends this {@code Accept-Encoding} accepts gzip. */
    static boolean acceptsGzip(String acceptEncoding) {
        return GZIP.determineEncoding(acceptEncoding) != null;
    }
}
