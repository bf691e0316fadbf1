// SPDX-License-Identifier: Apache-2.0
package org.kvorum.configadmin;

import java.util.Collections;
import java.util.Dictionary;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.kvorum.config.FlagSyntax;

/**
 * Converts the properties of a configuration to flags: removes properties that tools add, and joins lists with commas.
 */
final class ConfigurationProperties {
    /** Names with a dot or colon are added by OSGi services; flags have neither. */
    private static final Pattern NO_FLAG = Pattern.compile(".*[.:].*|[#!].*|");

    private ConfigurationProperties() {}

    /** File Install takes a byte order mark for a part of the first line, even if that is a comment. */
    private static final String BYTE_ORDER_MARK = "\uFEFF";

    /** @throws IllegalArgumentException if a value was not in the encoding of its file */
    static Map<String, String> of(Dictionary<String, ?> properties) {
        var given = new TreeMap<String, String>();
        for (var key : Collections.list(properties.keys())) {
            var flag = key.replace(BYTE_ORDER_MARK, "");
            if (NO_FLAG.matcher(flag).matches()) {
                continue;
            }
            // A space at the end of a line is invisible, but would become a part of a path.
            var value = FlagSyntax.ofProperty(properties.get(key)).strip();
            if ((flag + value).indexOf('\uFFFD') >= 0) {
                throw new IllegalArgumentException(
                        "the line of " + flag + " is not valid UTF-8; save the file in that encoding");
            }
            if (value.matches("(?s)([\"']).*\\1|.*\\s#.*")) {
                throw new IllegalArgumentException("the line of " + flag
                        + " has quotes or a comment, which would be a part of its value; remove them");
            }
            given.put(flag, value);
        }
        return given;
    }
}
