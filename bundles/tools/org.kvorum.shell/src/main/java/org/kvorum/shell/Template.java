// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.felix.service.command.Function;
import org.jspecify.annotations.Nullable;

/**
 * The words of a command as they were typed, with gaps for variables and nested commands. It passes through Gogo as one
 * quoted string, followed by the code of each gap. So Gogo computes the values, but changes no character of them.
 */
record Template(List<List<Part>> words) {
    private static final Pattern SPECIAL = Pattern.compile("[\\p{Cntrl} %<>'\"\\\\$\\x{FFFF}]");
    private static final Pattern ESCAPE = Pattern.compile("%(\\p{XDigit}{4})");
    private static final Pattern GAP = Pattern.compile("<([^>]*)>");
    private static final Pattern PARAMETER = Pattern.compile("\\$\\{?(it|args|[1-9])}?");

    /** The variables that the shell sets. At the prompt, they are text like all that the user has not set. */
    private static final Set<String> BUILT_IN = Set.of("$SCOPE", "$COLUMNS", "${SCOPE}", "${COLUMNS}");

    /** @param code what Gogo evaluates instead of the text; empty for a literal */
    record Part(String text, String code) {
        static Part literal(String text) {
            return new Part(text, "");
        }

        /**
         * Gogo would fail for a missing parameter without naming it, so this takes the list of all. And it would expand
         * the value of a name in braces again.
         */
        static Part variable(String text) {
            return new Part(
                    text,
                    PARAMETER.matcher(text).matches() ? "$argv" : text.replaceFirst("^\\$\\{([\\w.]+)}$", "\\$$1"));
        }
    }

    /** Returns the words without evaluating anything. */
    List<String> typed() {
        return words.stream()
                .map(word -> word.stream().map(Part::text).collect(Collectors.joining()))
                .toList();
    }

    /** Returns the code of the arguments for {@link #fill}. */
    String toArguments() {
        var template = new ArrayList<String>();
        var gaps = new StringBuilder();
        for (var word : words) {
            var encoded = new StringBuilder();
            for (var part : word) {
                encoded.append(part.code().isEmpty() ? encode(part.text()) : "<" + encode(part.text()) + ">");
                gaps.append(part.code().isEmpty() ? "" : " " + part.code());
            }
            template.add(encoded.toString());
        }
        return "'" + String.join(" ", template) + "'" + gaps;
    }

    /**
     * Returns the words of the command.
     *
     * @param strict whether a variable without a value is an error; otherwise it is text
     */
    static List<String> fill(List<?> arguments, boolean strict) {
        var values = arguments.iterator();
        var words = new ArrayList<String>();
        for (var word : String.valueOf(values.next()).split(" ", -1)) {
            if (strict && word.equals("<" + encode("$args") + ">")) {
                if (values.next() instanceof Collection<?> all) {
                    all.forEach(each -> words.add(String.valueOf(each)));
                }
                continue;
            }
            var filled = new StringBuilder();
            int from = 0;
            for (var gap = GAP.matcher(word); gap.find(); from = gap.end()) {
                filled.append(decode(word.substring(from, gap.start())))
                        .append(value(decode(gap.group(1)), values.next(), strict));
            }
            words.add(filled + decode(word.substring(from)));
        }
        if (values.hasNext()) {
            throw new ShellException("a nested command has several values; use $args as an argument of its own");
        }
        return words;
    }

    private static String value(String typed, @Nullable Object evaluated, boolean strict) {
        var value = evaluated;
        var parameter = PARAMETER.matcher(typed);
        if (parameter.matches() && evaluated instanceof List<?> all) {
            int index = Character.isDigit(parameter.group(1).charAt(0)) ? Integer.parseInt(parameter.group(1)) - 1 : 0;
            value = parameter.group(1).equals("args")
                    ? all.stream().map(String::valueOf).collect(Collectors.joining(" "))
                    : index < all.size() ? all.get(index) : null;
        }
        if (!strict && (value == null || value instanceof Function || BUILT_IN.contains(typed))) {
            return typed;
        }
        if (value == null) {
            throw new ShellException(typed + " has no value; for a literal $, use single quotes");
        }
        return value.toString();
    }

    /** Returns a text without the characters that have a meaning here, or between Gogo's single quotes. */
    static String encode(String text) {
        return SPECIAL.matcher(text)
                .replaceAll(
                        found -> "%" + HexFormat.of().toHexDigits(found.group().charAt(0)));
    }

    static String decode(String encoded) {
        return ESCAPE.matcher(encoded)
                .replaceAll(
                        found -> Matcher.quoteReplacement(Character.toString(HexFormat.fromHexDigits(found.group(1)))));
    }
}
