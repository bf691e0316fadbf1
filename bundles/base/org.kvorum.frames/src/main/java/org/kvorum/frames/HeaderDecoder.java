// SPDX-License-Identifier: Apache-2.0
package org.kvorum.frames;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decodes header blocks (HPACK, RFC 7541). One object for each connection, because a block can refer to the fields of
 * earlier ones. Not thread-safe.
 */
public final class HeaderDecoder {
    /** The size of the table, which the peer may reduce. */
    private static final int TABLE_BYTES_MAX = 4096;

    /** There cannot be more fields in the table, because each counts for at least 32 bytes. */
    private static final int TABLE_FIELDS_MAX = TABLE_BYTES_MAX / 32;

    /**
     * One byte can name a field of 4 KiB, again and again. A block may name the whole table twice; beyond that, each of
     * its bytes may stand for this many, which is twice the largest static field.
     */
    private static final int EXPANSION_MAX = 128;

    private static final HeaderField[] STATIC = table(
            ":authority, :method GET, :method POST, :path /, :path /index.html, :scheme http, :scheme https, :status 200, :status 204,"
                    + " :status 206, :status 304, :status 400, :status 404, :status 500, accept-charset,"
                    + " accept-encoding gzip+deflate, accept-language, accept-ranges, accept, access-control-allow-origin, age,"
                    + " allow, authorization, cache-control, content-disposition, content-encoding, content-language,"
                    + " content-length, content-location, content-range, content-type, cookie, date, etag, expect, expires, from,"
                    + " host, if-match, if-modified-since, if-none-match, if-range, if-unmodified-since, last-modified, link,"
                    + " location, max-forwards, proxy-authenticate, proxy-authorization, range, referer, refresh, retry-after,"
                    + " server, set-cookie, strict-transport-security, transfer-encoding, user-agent, vary, via, www-authenticate");

    private final int headBytesMax;
    private final @Nullable HeaderField[] table = new @Nullable HeaderField[TABLE_FIELDS_MAX];
    private int newest;
    private int count;
    private int tableBytes;
    private int tableBytesMax = TABLE_BYTES_MAX;
    private int changes;

    /** Creates a decoder with an empty table, which rejects blocks whose fields are larger. */
    public HeaderDecoder(int headBytesMax) {
        this.headBytesMax = headBytesMax;
    }

    private static HeaderField[] table(String text) {
        var fields = new ArrayList<HeaderField>();
        for (var entry : text.split(", ", -1)) {
            int space = entry.indexOf(' ');
            fields.add(
                    space < 0
                            ? new HeaderField(entry, "")
                            : new HeaderField(
                                    entry.substring(0, space),
                                    entry.substring(space + 1).replace("+", ", ")));
        }
        return fields.toArray(HeaderField[]::new);
    }

    /** Returns how often the table has changed. Equal blocks have equal fields as long as this stays the same. */
    public int changes() {
        return changes;
    }

    /**
     * Decodes the next {@code length} bytes of the input, which are one whole block.
     *
     * @throws Http2Error if they are invalid; the table is unusable then
     */
    public List<HeaderField> read(FrameInput in, int length) throws Http2Error {
        int end = in.position() + length;
        long bytesMax = Math.min(headBytesMax, 2 * TABLE_BYTES_MAX + (long) EXPANSION_MAX * length);
        var fields = new ArrayList<HeaderField>();
        int bytes = 0;
        while (in.position() < end) {
            int first = in.u8();
            HeaderField field;
            if ((first & 0x80) != 0) {
                field = field(integer(in, end, first, 7));
            } else if ((first & 0x40) != 0) {
                field = literal(in, end, integer(in, end, first, 6));
                add(field);
            } else if ((first & 0x20) != 0) {
                if (bytes > 0) {
                    throw new Http2Error(
                            Http2Error.COMPRESSION, "HPACK dynamic table size update after a header field");
                }
                resize(integer(in, end, first, 5));
                continue;
            } else {
                field = literal(in, end, integer(in, end, first, 4));
            }
            fields.add(field);
            bytes += field.bytes();
            if (bytes > bytesMax) {
                throw new Http2Error(
                        Http2Error.ENHANCE_YOUR_CALM, "the headers are larger than " + bytesMax + " bytes");
            }
        }
        return fields;
    }

    private HeaderField literal(FrameInput in, int end, int nameIndex) throws Http2Error {
        var name = nameIndex == 0 ? string(in, end) : field(nameIndex).name();
        return new HeaderField(name, string(in, end));
    }

    private HeaderField field(int index) throws Http2Error {
        int dynamic = index - STATIC.length - 1;
        var field = index == 0 || dynamic >= count
                ? null
                : dynamic < 0 ? STATIC[index - 1] : table[(newest - dynamic + TABLE_FIELDS_MAX) % TABLE_FIELDS_MAX];
        if (field == null) {
            throw new Http2Error(Http2Error.COMPRESSION, "there is no header field " + index);
        }
        return field;
    }

    private void add(HeaderField field) {
        changes++;
        int bytes = field.bytes();
        evict(tableBytesMax - bytes);
        if (bytes <= tableBytesMax) {
            newest = (newest + 1) % TABLE_FIELDS_MAX;
            table[newest] = field;
            count++;
            tableBytes += bytes;
        }
    }

    private void resize(int bytesMax) throws Http2Error {
        if (bytesMax > TABLE_BYTES_MAX) {
            throw new Http2Error(
                    Http2Error.COMPRESSION, "the HPACK dynamic table size " + bytesMax + " exceeds the limit");
        }
        changes++;
        tableBytesMax = bytesMax;
        evict(bytesMax);
    }

    /** Removes the oldest fields until the others fit. */
    private void evict(int bytesMax) {
        while (count > 0 && tableBytes > bytesMax) {
            int oldest = (newest - count + 1 + TABLE_FIELDS_MAX) % TABLE_FIELDS_MAX;
            var field = table[oldest];
            tableBytes -= field == null ? 0 : field.bytes();
            table[oldest] = null;
            count--;
        }
    }

    /** Reads a number that begins in the lowest {@code bits} of the first byte. */
    private static int integer(FrameInput in, int end, int first, int bits) throws Http2Error {
        int max = (1 << bits) - 1;
        int value = first & max;
        if (value < max) {
            return value;
        }
        for (int shift = 0; shift <= 21; shift += 7) {
            int next = octet(in, end);
            value += (next & 0x7f) << shift;
            if (next < 0x80) {
                return value;
            }
        }
        throw new Http2Error(Http2Error.COMPRESSION, "a header has an invalid length");
    }

    private static int octet(FrameInput in, int end) throws Http2Error {
        if (in.position() >= end) {
            throw new Http2Error(Http2Error.COMPRESSION, "the header block is truncated");
        }
        return in.u8();
    }

    private static String string(FrameInput in, int end) throws Http2Error {
        int first = octet(in, end);
        int length = integer(in, end, first, 7);
        if (length > end - in.position()) {
            throw new Http2Error(Http2Error.COMPRESSION, "the header block is truncated");
        }
        boolean compressed = (first & 0x80) != 0;
        // The shortest code has five bits.
        var bytes = new byte[compressed ? (int) (length * 8L / 5) : length];
        int count = length;
        if (compressed) {
            count = Huffman.decode(in, length, bytes);
        } else {
            in.read(bytes, 0, length);
        }
        return new String(bytes, 0, count, StandardCharsets.US_ASCII);
    }
}
