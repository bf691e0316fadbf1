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
    private static final Pattern NO_FLAG = Pattern.compile(".*[.:].*");

    private ConfigurationProperties() {}

    static Map<String, String> of(Dictionary<String, ?> properties) {
        var given = new TreeMap<String, String>();
        for (var key : Collections.list(properties.keys())) {
            if (!NO_FLAG.matcher(key).matches()) {
                given.put(key, FlagSyntax.ofProperty(properties.get(key)));
            }
        }
        return given;
    }
}
