// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.recipe;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.kvorum.api.client.KvEntry;

/**
 * Reads the value of a service instance as Go's {@code encoding/json} reads it for {@code naming/endpoints}: strict
 * JSON, names in any case, and the last of repeated fields. The client has no JSON library, because it has no
 * dependencies.
 */
final class InstanceParser {
    private static final Pattern TOKEN =
            Pattern.compile("[ \\t\\r\\n]*+(\"(?:[^\"\\\\\\x00-\\x1f]++|\\\\(?:u\\p{XDigit}{4}|[\"\\\\/bfnrt]))*+\""
                    + "|-?(?:0|[1-9]\\d*+)(?:\\.\\d++)?(?:[eE][+-]?\\d++)?|true|false|null|[{}\\[\\]:,]|\\z)");
    private static final Pattern ESCAPE = Pattern.compile("\\\\(?:u(....)|(.))");

    /** Go permits 10,000 levels, which could overflow the stack here. */
    private static final int DEPTH_MAX = 500;

    private final String json;
    private final Matcher tokens;

    /** The current token. It is empty at the end, and {@code ?} at invalid input. */
    private String token = "";

    private int tokenStart;
    private int previousEnd;
    private int end;
    private String address = "";
    private String metadata = "null";

    private InstanceParser(String json) {
        this.json = json;
        this.tokens = TOKEN.matcher(json);
    }

    /** Returns the instance; empty if Go skips the entry. */
    static Optional<ServiceDiscovery.Instance> parse(KvEntry entry) {
        var parser = new InstanceParser(entry.text());
        parser.advance();
        boolean valid =
                (parser.token.equals("{") || parser.token.equals("null")) && parser.value(0) && parser.token.isEmpty();
        return valid
                ? Optional.of(new ServiceDiscovery.Instance(entry.keyText(), parser.address, parser.metadata))
                : Optional.empty();
    }

    private void advance() {
        previousEnd = end;
        if (tokens.region(end, json.length()).lookingAt()) {
            token = tokens.group(1);
            tokenStart = tokens.start(1);
            end = tokens.end();
        } else {
            token = "?";
        }
    }

    private boolean skip(String expected) {
        boolean found = token.equals(expected);
        if (found) {
            advance();
        }
        return found;
    }

    /** Reads a value, and returns whether it is valid. */
    private boolean value(int depth) {
        boolean isObject = skip("{");
        if (!isObject && !skip("[")) {
            boolean scalar = !"}]:,?".contains(token);
            advance();
            return scalar;
        }
        var closing = isObject ? "}" : "]";
        if (skip(closing)) {
            return true;
        }
        do {
            if (depth == DEPTH_MAX || !(isObject ? field(depth) : value(depth + 1))) {
                return false;
            }
        } while (skip(","));
        return skip(closing);
    }

    private boolean field(int depth) {
        var name = token;
        advance();
        if (!name.startsWith("\"") || !skip(":")) {
            return false;
        }
        int start = tokenStart;
        return value(depth + 1) && (depth > 0 || set(unquote(name), json.substring(start, previousEnd)));
    }

    /** Returns whether the value has the type of the field. */
    private boolean set(String name, String value) {
        if (name.equalsIgnoreCase("Metadata")) {
            metadata = value;
        } else if (name.equalsIgnoreCase("Addr") && value.startsWith("\"")) {
            address = unquote(value);
        } else if (name.equalsIgnoreCase("Op") && value.matches("\\d{1,3}")) {
            return Integer.parseInt(value) <= 255;
        } else if (name.equalsIgnoreCase("Addr") || name.equalsIgnoreCase("Op")) {
            return value.equals("null");
        }
        return true;
    }

    private static String unquote(String string) {
        return ESCAPE.matcher(string.substring(1, string.length() - 1))
                .replaceAll(escape -> Matcher.quoteReplacement(Character.toString(
                        escape.group(1) != null
                                ? Integer.parseInt(escape.group(1), 16)
                                : "\"\\/\b\f\n\r\t".charAt("\"\\/bfnrt".indexOf(escape.group(2))))));
    }
}
