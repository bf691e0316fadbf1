// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.text;

import com.google.protobuf.ByteString;
import java.util.HexFormat;

/** Formats bytes and IDs in hexadecimal. */
public final class Hex {

    private Hex() {}

    /** Returns bytes as {@code \x61\x62}. */
    public static String escaped(ByteString bytes) {
        return HexFormat.of().withPrefix("\\x").formatHex(bytes.toByteArray());
    }

    /** Returns an ID without leading zeros, like Go's {@code %x}. */
    public static String id(long id) {
        return Long.toHexString(id);
    }

    /** Returns an ID with 16 digits. */
    public static String wide(long id) {
        return HexFormat.of().toHexDigits(id);
    }

    /** Returns an ID padded with spaces to 16 characters. */
    public static String blank(long id) {
        return " ".repeat(16 - id(id).length()) + id(id);
    }
}
