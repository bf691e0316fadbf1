// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.text;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;

/**
 * Converts between bytes and strings without loss. A byte that is not part of valid UTF-8 becomes a lone surrogate,
 * U+DC00 plus its value. No character has such a code point, so it converts back to the same byte.
 */
public final class Utf8 {
    private static final int LONE = 0xdc00;

    private Utf8() {}

    public static String text(ByteString bytes) {
        if (bytes.isValidUtf8()) {
            return bytes.toStringUtf8();
        }
        var text = new StringBuilder(bytes.size());
        for (int at = 0; at < bytes.size(); ) {
            int length = length(bytes, at);
            text.appendCodePoint(length == 0 ? LONE + (bytes.byteAt(at) & 0xff) : rune(bytes, at, length));
            at += Math.max(1, length);
        }
        return text.toString();
    }

    public static ByteString bytes(String text) {
        var bytes = ByteString.newOutput(text.length());
        write(text, bytes);
        return bytes.toByteString();
    }

    static void write(String text, ByteString.Output bytes) {
        int from = 0;
        for (int at = 0; at < text.length(); at++) {
            if (isLone(text, at)) {
                writeCharacters(text.substring(from, at), bytes);
                bytes.write(text.charAt(at) - LONE);
                from = at + 1;
            }
        }
        writeCharacters(text.substring(from), bytes);
    }

    private static boolean isLone(String text, int at) {
        char c = text.charAt(at);
        return c >= LONE + 0x80 && c <= LONE + 0xff && (at == 0 || !Character.isHighSurrogate(text.charAt(at - 1)));
    }

    private static void writeCharacters(String text, ByteString.Output bytes) {
        byte[] encoded = text.getBytes(StandardCharsets.UTF_8);
        bytes.write(encoded, 0, encoded.length);
    }

    /** Returns the number of bytes of the character at the index; 0 if the bytes are invalid. */
    static int length(ByteString bytes, int at) {
        for (int length = 1; length <= Math.min(4, bytes.size() - at); length++) {
            if (0 <= bytes.byteAt(at) || bytes.substring(at, at + length).isValidUtf8()) {
                return length;
            }
        }
        return 0;
    }

    /** Decodes the character at the index, which has this number of bytes. */
    static int rune(ByteString bytes, int at, int length) {
        return length == 1
                ? bytes.byteAt(at)
                : bytes.substring(at, at + length).toStringUtf8().codePointAt(0);
    }
}
