// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.http;

import io.netty.handler.codec.compression.StandardCompressionOptions;
import io.netty.handler.codec.http.HttpContentCompressor;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.zip.GZIPOutputStream;
import org.kvorum.bytes.Bytes;

/**
 * Compresses complete pages. It evaluates the header like Netty's compressor, but is not part of a pipeline: there, it
 * would delay the messages of streams, and compress on the event loop.
 */
final class Compression extends HttpContentCompressor {
    Compression() {
        super(StandardCompressionOptions.gzip());
    }

    /** Returns whether to use gzip for a client that sends this {@code Accept-Encoding}. */
    boolean gzip(String acceptEncoding) {
        return determineEncoding(acceptEncoding) != null;
    }

    static Bytes compress(Bytes page) {
        var compressed = new ByteArrayOutputStream();
        try (var gzip = new GZIPOutputStream(compressed)) {
            page.writeTo(gzip);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Bytes.wrap(compressed.toByteArray());
    }
}
