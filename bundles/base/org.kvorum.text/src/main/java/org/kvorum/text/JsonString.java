// SPDX-License-Identifier: Apache-2.0
package org.kvorum.text;

import java.util.HexFormat;

/** Quotes JSON strings in the two ways that etcd's responses use. */
public final class JsonString {
    private static final String ESCAPED_FOR_HTML = "<>&\u2028\u2029";

    private JsonString() {}

    /** Returns the text in quotes, escaped as little as JSON allows. The responses of etcd's gateway use this form. */
    public static String quote(String text) {
        return quote(text, "");
    }

    /**
     * Returns the text in quotes as Go's {@code encoding/json} writes it: characters that could end a script element of
     * HTML or a line of JavaScript are escaped too. The responses of etcd's peer port and the output of etcdctl use
     * this form.
     */
    public static String quoteForHtml(String text) {
        return quote(text, ESCAPED_FOR_HTML);
    }

    private static String quote(String text, String escapedToo) {
        var quoted = new StringBuilder(text.length() + 2).append('"');
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            switch (next) {
                case '"', '\\' -> quoted.append('\\').append(next);
                case '\b' -> quoted.append("\\b");
                case '\f' -> quoted.append("\\f");
                case '\n' -> quoted.append("\\n");
                case '\r' -> quoted.append("\\r");
                case '\t' -> quoted.append("\\t");
                default -> {
                    if (next < ' ' || escapedToo.indexOf(next) >= 0) {
                        quoted.append("\\u").append(HexFormat.of().toHexDigits(next));
                    } else {
                        quoted.append(next);
                    }
                }
            }
        }
        return quoted.append('"').toString();
    }
}
