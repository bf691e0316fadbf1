// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.call;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.zip.GZIPOutputStream;
import org.kvorum.bytes.Bytes;

/** Compresses whole messages and pages. */
public final class Gzip {
    private Gzip() {}

    /** Returns the content in the format of gzip. Takes milliseconds for 100 KiB. */
    public static Bytes compress(Bytes content) {
        var compressed = new ByteArrayOutputStream(content.length() / 2 + 32);
        try (var out = new GZIPOutputStream(compressed)) {
            content.writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Bytes.wrap(compressed.toByteArray());
    }
}
