// SPDX-License-Identifier: Apache-2.0
package org.kvorum.policy;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * An object in a file with rules. Its methods throw an {@link IllegalArgumentException} with a message for the operator
 * if a value is not valid.
 */
final class RuleObject {
    private final JsonObject json;

    private RuleObject(JsonObject json, Set<String> names) {
        this.json = json;
        for (var name : json.keySet()) {
            if (!names.contains(name)) {
                throw new IllegalArgumentException("unknown name \"" + name + "\"; expected one of "
                        + names.stream().sorted().toList());
            }
        }
    }

    /**
     * Reads a whole file.
     *
     * @param where the flag and the file, for errors
     * @param names the names that its object may contain
     * @param reader makes the result from the object
     * @throws IOException if the file is not valid; the message begins with {@code where}
     */
    static <T> T read(String where, String text, Set<String> names, Function<RuleObject, T> reader) throws IOException {
        try {
            return reader.apply(new RuleObject(object("the file", JsonParser.parseString(text)), names));
        } catch (JsonParseException e) {
            var cause = e.getCause() == null ? e : e.getCause();
            throw new IOException(
                    where + ": not valid JSON: "
                            + String.valueOf(cause.getMessage())
                                    .lines()
                                    .findFirst()
                                    .orElse(""),
                    e);
        } catch (IllegalArgumentException e) {
            throw new IOException(where + ": " + e.getMessage(), e);
        }
    }

    private static JsonObject object(String what, JsonElement value) {
        require(value.isJsonObject(), what, "an object", value);
        return value.getAsJsonObject();
    }

    private static String text(String what, JsonElement value) {
        require(value instanceof JsonPrimitive plain && plain.isString(), what, "a string in quotation marks", value);
        return value.getAsString();
    }

    private static void require(boolean valid, String what, String expected, JsonElement value) {
        if (!valid) {
            throw new IllegalArgumentException(what + " must be " + expected + ", but is "
                    + (value.isJsonNull() ? "empty; is there a trailing comma?" : value));
        }
    }

    private static String quoted(String name) {
        return '"' + name + '"';
    }

    /** Returns whether there is a value. */
    boolean has(String name) {
        return json.has(name);
    }

    /** Returns the objects of a list. */
    List<RuleObject> objects(String name, Set<String> names) {
        return list(name, element -> new RuleObject(object("each element of " + quoted(name), element), names));
    }

    /** Returns a list of strings; empty if it is missing. */
    List<String> texts(String name) {
        return list(name, element -> text("each element of " + quoted(name), element));
    }

    /** Returns a string; empty if it is missing. */
    String text(String name) {
        return json.has(name) ? text(quoted(name), json.get(name)) : "";
    }

    /** Returns whether the value is {@code true}. */
    boolean isTrue(String name) {
        var value = json.get(name);
        if (value == null) {
            return false;
        }
        require(value instanceof JsonPrimitive plain && plain.isBoolean(), quoted(name), "true or false", value);
        return value.getAsBoolean();
    }

    /** Returns an integer above 0, or the default if it is missing. */
    long count(String name, long otherwise) {
        if (!json.has(name)) {
            return otherwise;
        }
        var value = json.get(name);
        require(
                value.toString().matches("[1-9][0-9]{0,17}"),
                quoted(name),
                "a positive integer, without a unit",
                value);
        return value.getAsLong();
    }

    private <T> List<T> list(String name, Function<JsonElement, T> reader) {
        var value = json.get(name);
        if (value == null) {
            return List.of();
        }
        require(value.isJsonArray(), quoted(name), "a list in square brackets", value);
        return value.getAsJsonArray().asList().stream().map(reader).toList();
    }
}
