// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.request;

import java.util.Base64;
import org.kvorum.bytes.Bytes;

/** Byte strings in JSON and in URLs: keys need not be text. */
public final class Base64Text {
    private Base64Text() {}

    public static String encode(Bytes bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.toByteArray());
    }

    /**
     * Decodes a text in either alphabet.
     *
     * @throws IllegalArgumentException if it is malformed
     */
    public static Bytes decode(String text) {
        return Bytes.wrap(Base64.getUrlDecoder().decode(text.replace('+', '-').replace('/', '_')));
    }
}
