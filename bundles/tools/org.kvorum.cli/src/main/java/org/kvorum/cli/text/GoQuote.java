// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.text;

import com.google.protobuf.ByteString;
import java.util.HexFormat;

/** Quotes strings like Go's {@code %q}. */
public final class GoQuote {

    private GoQuote() {}

    /** Quotes a text. */
    public static String quote(String text) {
        return quote(Utf8.bytes(text));
    }

    /** Quotes bytes, which need not be valid UTF-8. */
    public static String quote(ByteString bytes) {
        var quoted = new StringBuilder(bytes.size() + 2).append('"');
        for (int at = 0; at < bytes.size(); ) {
            int length = Utf8.length(bytes, at);
            if (length == 0) {
                quoted.append("\\x").append(HexFormat.of().toHexDigits(bytes.byteAt(at)));
                at++;
            } else {
                append(quoted, Utf8.rune(bytes, at, length));
                at += length;
            }
        }
        return quoted.append('"').toString();
    }

    private static void append(StringBuilder quoted, int rune) {
        switch (rune) {
            case '"' -> quoted.append("\\\"");
            case '\\' -> quoted.append("\\\\");
            case 7 -> quoted.append("\\a");
            case '\b' -> quoted.append("\\b");
            case '\f' -> quoted.append("\\f");
            case '\n' -> quoted.append("\\n");
            case '\r' -> quoted.append("\\r");
            case '\t' -> quoted.append("\\t");
            case 11 -> quoted.append("\\v");
            default -> plain(quoted, rune);
        }
    }

    private static void plain(StringBuilder quoted, int rune) {
        if (printable(rune)) {
            quoted.appendCodePoint(rune);
        } else if (rune < ' ' || rune == 0x7f) {
            quoted.append("\\x").append(HexFormat.of().toHexDigits(rune, 2));
        } else if (rune < 0x10000) {
            quoted.append("\\u").append(HexFormat.of().toHexDigits(rune, 4));
        } else {
            quoted.append("\\U").append(HexFormat.of().toHexDigits(rune, 8));
        }
    }

    /**
     * Returns whether Go prints the character as it is: letters, marks, numbers, punctuation, symbols and the ASCII
     * space.
     */
    private static boolean printable(int rune) {
        return switch (Character.getType(rune)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.SURROGATE,
                    Character.PRIVATE_USE,
                    Character.UNASSIGNED,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR -> false;
            case Character.SPACE_SEPARATOR -> rune == ' ';
            default -> true;
        };
    }
}
