// SPDX-License-Identifier: Apache-2.0
package org.kvorum.remoteservices;

import java.io.IOException;
import java.io.StringReader;
import java.lang.reflect.Array;
import java.util.Collection;
import java.util.HashMap;
import java.util.Set;
import java.util.stream.IntStream;
import javax.json.Json;
import javax.json.JsonArrayBuilder;
import org.apache.felix.cm.json.Configurations;
import org.osgi.service.remoteserviceadmin.EndpointDescription;

/**
 * An endpoint in the JSON format of the OSGi Configurator, such as {@code "port:Integer": "80"}. Values are written as
 * strings with an explicit type, because JSON numbers lose their type and have no NaN. A colon in a name is escaped.
 */
final class EndpointJson {
    private static final Set<Class<?>> SCALARS = Set.of(
            Boolean.class,
            Character.class,
            Byte.class,
            Short.class,
            Integer.class,
            Long.class,
            Float.class,
            Double.class);

    private EndpointJson() {}

    static String encode(EndpointDescription endpoint) {
        var json = Json.createObjectBuilder();
        endpoint.getProperties().forEach((name, value) -> {
            var key = name.replace("%", "%25").replace(":", "%3A") + ":";
            if (value instanceof Collection<?> values) {
                var type = SCALARS.stream()
                        .filter(scalar -> !values.isEmpty() && allAre(scalar, values))
                        .findAny();
                json.add(key + "Collection<" + typeName(type.orElse(String.class)) + ">", strings(values));
            } else if (value.getClass().isArray()) {
                var values = IntStream.range(0, Array.getLength(value))
                        .mapToObj(i -> Array.get(value, i))
                        .toList();
                var type = value.getClass().getComponentType();
                json.add(
                        key + typeName(type.isPrimitive() || allAre(type, values) ? type : String.class) + "[]",
                        strings(values));
            } else {
                json.add(key + typeName(value.getClass()), value.toString());
            }
        });
        return json.build().toString();
    }

    static EndpointDescription decode(String text) throws IOException {
        try (var json = Json.createReader(new StringReader(text))) {
            var properties = new HashMap<String, Object>();
            for (var entry : Configurations.buildReader()
                    .build(json.readObject())
                    .readConfiguration()
                    .entrySet()) {
                properties.put(entry.getKey().replace("%3A", ":").replace("%25", "%"), entry.getValue());
            }
            return new EndpointDescription(properties);
        }
    }

    private static boolean allAre(Class<?> type, Collection<?> values) {
        return values.stream().allMatch(type::isInstance);
    }

    private static String typeName(Class<?> type) {
        return type.isPrimitive() || SCALARS.contains(type) ? type.getSimpleName() : "String";
    }

    private static JsonArrayBuilder strings(Collection<?> values) {
        var array = Json.createArrayBuilder();
        values.forEach(value -> array.add(String.valueOf(value)));
        return array;
    }
}
