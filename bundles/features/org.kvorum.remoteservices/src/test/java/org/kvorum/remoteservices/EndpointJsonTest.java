// SPDX-License-Identifier: Apache-2.0
package org.kvorum.remoteservices;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.invoke.MethodType;
import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.net.URI;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.osgi.framework.Version;
import org.osgi.service.remoteserviceadmin.EndpointDescription;

/** Readers get the properties that were published. */
final class EndpointJsonTest {
    private static final List<Object> SCALARS = List.of(
            "",
            "a:b",
            "/* \"\\\n\0ä😀 //",
            "1",
            true,
            'c',
            '1',
            Byte.MIN_VALUE,
            Short.MAX_VALUE,
            Integer.MIN_VALUE,
            1L,
            Long.MAX_VALUE,
            0.1f,
            1f,
            Float.MAX_VALUE,
            Float.NaN,
            0.1,
            1.0,
            -0.0,
            12345678.0,
            1e300,
            Double.MIN_VALUE,
            Double.NaN,
            Double.NEGATIVE_INFINITY);

    private final List<String> changed = new ArrayList<>();

    @Test
    void keepsEveryName() {
        var parts = List.of("", ":", "%", "3A", "25", "Integer", ":configurator:", "\"\\\n//ä ");
        for (var first : parts) {
            for (var second : parts) {
                for (var third : parts) {
                    check(first + second + third, "1", "1");
                    check(first + second + third, 1, 1);
                }
            }
        }
        assertThat(changed).isEmpty();
    }

    @Test
    void keepsScalarsAndTheirArraysAndCollections() {
        for (var scalar : SCALARS) {
            check("p", scalar, scalar);
            check("p", List.of(scalar, scalar), List.of(scalar, scalar));
            check("p", Set.of(scalar), List.of(scalar));
            var primitive = MethodType.methodType(scalar.getClass()).unwrap().returnType();
            for (var type : List.of(scalar.getClass(), primitive)) {
                for (int length = 0; length < 3; length++) {
                    var array = Array.newInstance(type, length);
                    for (int i = 0; i < length; i++) {
                        Array.set(array, i, scalar);
                    }
                    check("p", array, array);
                }
            }
        }
        check("p", List.of(), List.of());
        assertThat(changed).isEmpty();
    }

    @Test
    void otherValuesBecomeStrings() {
        for (var other : List.of(new Version(1, 2, 3), URI.create("tcp://a:1"), new BigDecimal("1.50"), Map.of(1, 2))) {
            check("p", other, other.toString());
            check("p", List.of(other), List.of(other.toString()));
            check("p", new Object[] {other}, new String[] {other.toString()});
        }
        check("p", List.of(1, "a"), List.of("1", "a"));
        check("p", List.of(1, 1.5), List.of("1", "1.5"));
        check("p", new Integer[] {1, null}, new String[] {"1", "null"});
        assertThat(changed).isEmpty();
    }

    @Test
    void readsValuesWithoutATypeAndNamesWithAPercentSign() throws IOException {
        var endpoint = EndpointJson.decode("""
                {"endpoint.id": "a", "objectClass": ["a.B"], "service.imported.configs": "tcp", "load%": 1}""");
        assertThat(endpoint.getProperties()).containsEntry("load%", 1L);
    }

    private void check(String name, Object value, Object expected) {
        try {
            var read = EndpointJson.decode(EndpointJson.encode(endpoint(name, value)));
            if (!describe(read).equals(describe(endpoint(name, expected)))) {
                changed.add(
                        name + "=" + typed(value) + " became " + describe(read).get(name));
            }
        } catch (IOException | RuntimeException e) {
            changed.add(name + "=" + typed(value) + " failed with " + e);
        }
    }

    private static EndpointDescription endpoint(String name, Object value) {
        return new EndpointDescription(Map.of(
                "endpoint.id",
                "a",
                "objectClass",
                new String[] {"a.B"},
                "service.imported.configs",
                "tcp",
                name,
                value));
    }

    private static Map<String, String> describe(EndpointDescription endpoint) {
        var properties = new HashMap<String, String>();
        endpoint.getProperties().forEach((name, value) -> properties.put(name, typed(value)));
        return properties;
    }

    private static String typed(Object value) {
        return value instanceof Collection<?> values
                ? values.stream().map(EndpointJsonTest::typed).toList().toString()
                : value.getClass().getSimpleName() + Arrays.deepToString(new Object[] {value});
    }
}
