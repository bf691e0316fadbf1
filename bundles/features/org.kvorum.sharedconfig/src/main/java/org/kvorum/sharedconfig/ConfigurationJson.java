// SPDX-License-Identifier: Apache-2.0
package org.kvorum.sharedconfig;

import java.io.IOException;
import java.io.StringReader;
import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import javax.json.Json;
import javax.json.JsonArray;
import javax.json.JsonString;
import javax.json.JsonValue;
import org.apache.felix.cm.json.Configurations;

/** Reads a configuration in the JSON format of the OSGi Configurator. Rejects values that its library would change. */
final class ConfigurationJson {
    /**
     * With the reserved names, a writer could choose a file to overwrite, or pose as another configuration.
     * Configuration Admin folds the case of names, and so maps some other characters to ASCII.
     */
    private static final Pattern NAME = Pattern.compile(
            "(?i)(?!felix\\.fileinstall\\.|service\\.(pid|factoryPid|bundleLocation)$|\\.kvorum\\.|:)[!-~]([ -~]*[!-~])?");

    private ConfigurationJson() {}

    static Map<String, Object> parse(String text) throws IOException {
        // Not the library's own reader: it takes parts of some strings for comments.
        try (var json = Json.createReader(new StringReader(text))) {
            var object = json.readObject();
            if (object.containsValue(JsonValue.NULL)) {
                throw new IOException("a property is null");
            }
            var reader = Configurations.buildReader().withIdentifier("value").build(object);
            var properties = new TreeMap<String, Object>(String.CASE_INSENSITIVE_ORDER);
            properties.putAll(reader.readConfiguration());
            if (!reader.getIgnoredErrors().isEmpty()) {
                throw new IOException(String.join("; ", reader.getIgnoredErrors()));
            }
            for (var name : properties.keySet()) {
                if (!NAME.matcher(name).matches()) {
                    throw new IOException("the property name \"" + name + "\" is reserved, or not ASCII");
                }
            }
            for (var field : object.entrySet()) {
                var value = properties.get(field.getKey().replaceFirst(":[^:]*$", ""));
                if (value == null
                        || !areSame(
                                field.getValue() instanceof JsonArray all ? all : List.of(field.getValue()),
                                elements(value))) {
                    throw new IOException("the value of " + field.getKey() + " does not fit its type");
                }
            }
            return properties;
        }
    }

    static List<?> elements(Object value) {
        if (value.getClass().isArray()) {
            return IntStream.range(0, Array.getLength(value))
                    .mapToObj(i -> Array.get(value, i))
                    .toList();
        }
        return value instanceof Collection<?> all ? new ArrayList<>(all) : List.of(value);
    }

    private static boolean areSame(List<JsonValue> given, List<?> converted) {
        return given.size() == converted.size()
                && IntStream.range(0, given.size()).allMatch(i -> isSame(given.get(i), converted.get(i)));
    }

    private static boolean isSame(JsonValue given, Object converted) {
        var text = given instanceof JsonString string ? string.getString() : given.toString();
        if (converted instanceof Boolean || converted instanceof Character) {
            return text.equalsIgnoreCase(converted.toString());
        }
        if (converted instanceof Number number && !(converted instanceof Double || converted instanceof Float)) {
            return new BigDecimal(text).compareTo(BigDecimal.valueOf(number.longValue())) == 0;
        }
        return !given.equals(JsonValue.NULL);
    }
}
