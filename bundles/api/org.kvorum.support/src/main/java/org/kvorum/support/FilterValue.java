// SPDX-License-Identifier: Apache-2.0
package org.kvorum.support;

/** Escapes text for service filters. Member names need this, because they may contain any character. */
public final class FilterValue {
    private FilterValue() {}

    /** Returns the text with the special characters of filters escaped. */
    public static String of(String text) {
        var escaped = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            if ("\\*()".indexOf(next) >= 0) {
                escaped.append('\\');
            }
            escaped.append(next);
        }
        return escaped.toString();
    }
}
