// SPDX-License-Identifier: Apache-2.0
package org.kvorum.sockets;

/** The characters that HTTP allows in its parts (RFC 9110, section 5). Pure. */
public final class HttpSyntax {
    private HttpSyntax() {}

    /** Returns whether the text can be a method or the name of a header. */
    public static boolean isToken(String text) {
        return !text.isEmpty() && consistsOf(text, "!#$%&'*+-.^_`|~");
    }

    static boolean isHost(String text) {
        return consistsOf(text, "!$%&'()*+,-.:;=[]_~");
    }

    private static boolean consistsOf(String text, String besidesLettersAndDigits) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            boolean plain = ('a' <= c && c <= 'z') || ('A' <= c && c <= 'Z') || ('0' <= c && c <= '9');
            if (!plain && besidesLettersAndDigits.indexOf(c) < 0) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether the text can be the value of a header: it has no control characters except tabs. */
    public static boolean isValue(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if ((c < ' ' && c != '\t') || c == 0x7f) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns the number that the text consists of; -1 if it is empty, has a sign or other characters, or does not fit.
     */
    public static long length(String text, int radix) {
        long value = text.isEmpty() ? -1 : 0;
        for (int i = 0; i < text.length(); i++) {
            int digit = text.charAt(i) < 0x80 ? Character.digit(text.charAt(i), radix) : -1;
            if (digit < 0 || value > (Long.MAX_VALUE - digit) / radix) {
                return -1;
            }
            value = value * radix + digit;
        }
        return value;
    }
}
