// SPDX-License-Identifier: Apache-2.0
package org.kvorum.config;

import java.math.BigDecimal;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.text.GoInteger;
import org.snakeyaml.engine.v2.api.ConstructNode;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.resolver.ScalarResolver;
import org.snakeyaml.engine.v2.schema.Schema;

/**
 * Converts YAML words without quotes like etcd's parser: by the rules of YAML 1.1, with Go's formats of numbers.
 * Published files rely on this: {@code True}, {@code ~}, and {@code 8.589934592e+09}, which templates write for large
 * numbers.
 */
final class GoYaml implements Schema {
    private static final Set<String> NULLS = Set.of("", "~", "null", "Null", "NULL");
    private static final Set<String> TRUTHS = inAnyUsualCase("y", "yes", "true", "on");
    private static final Set<String> UNTRUTHS = inAnyUsualCase("n", "no", "false", "off");
    private static final Pattern DECIMAL = Pattern.compile("[-+]?(\\.\\d+|\\d+(\\.\\d*)?)([eE][-+]?\\d{1,3})?");

    private static Set<String> inAnyUsualCase(String... words) {
        return Stream.of(words)
                .flatMap(word -> {
                    var upper = word.toUpperCase(java.util.Locale.ROOT);
                    return Stream.of(word, upper, upper.charAt(0) + word.substring(1));
                })
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Returns null, a {@link Boolean}, a {@link BigDecimal}, or the word itself. */
    private static @Nullable Object value(String word) {
        if (NULLS.contains(word)) {
            return null;
        }
        if (TRUTHS.contains(word) || UNTRUTHS.contains(word)) {
            return TRUTHS.contains(word);
        }
        if (word.startsWith("_")) {
            return word;
        }
        var number = word.replace("_", "");
        // 017 has both forms, and is octal. 019 is only a decimal.
        return GoInteger.parse(number)
                .<Object>map(BigDecimal::new)
                .orElseGet(() -> DECIMAL.matcher(number).matches() ? new BigDecimal(number) : word);
    }

    @Override
    public ScalarResolver getScalarResolver() {
        return (word, plain) -> {
            if (plain && word.equals("<<")) {
                return Tag.MERGE;
            }
            var value = plain ? value(word) : word;
            if (value == null) {
                return Tag.NULL;
            }
            return value instanceof Boolean ? Tag.BOOL : value instanceof BigDecimal ? Tag.FLOAT : Tag.STR;
        };
    }

    @Override
    public Map<Tag, ConstructNode> getSchemaTagConstructors() {
        ConstructNode byWord = node -> value(((ScalarNode) node).getValue());
        return Stream.of(Tag.NULL, Tag.BOOL, Tag.INT, Tag.FLOAT, Tag.MERGE)
                .collect(Collectors.toUnmodifiableMap(Function.identity(), tag -> byWord));
    }
}
