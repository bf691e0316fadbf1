// SPDX-License-Identifier: Apache-2.0
package org.kvorum.policy;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayDeque;
import java.util.HashSet;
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
            var root = JsonParser.parseString(text);
            refuseSlips(text);
            return reader.apply(new RuleObject(object("the file", root), names));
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

    /** The lenient parser would take the last of two equal names, and typographic quotation marks as part of a text. */
    private static void refuseSlips(String text) throws IOException {
        var in = new JsonReader(new StringReader(text));
        in.setStrictness(Strictness.LENIENT);
        var objects = new ArrayDeque<Set<String>>();
        for (var token = text.isBlank() ? JsonToken.END_DOCUMENT : in.peek();
                token != JsonToken.END_DOCUMENT;
                token = in.peek()) {
            switch (token) {
                case BEGIN_OBJECT -> {
                    in.beginObject();
                    objects.push(new HashSet<>());
                }
                case END_OBJECT -> {
                    in.endObject();
                    objects.pop();
                }
                case BEGIN_ARRAY -> in.beginArray();
                case END_ARRAY -> in.endArray();
                case NAME -> refuseIf(!objects.element().add(in.nextName()), "a name is repeated", in);
                case STRING ->
                    refuseIf(in.nextString().matches("[\u2018\u201C\u201E].*"), "a quotation mark is not \"", in);
                case NULL -> refuseIf(true, "a value is empty; is there a trailing comma?", in);
                default -> in.skipValue();
            }
        }
    }

    private static void refuseIf(boolean wrong, String what, JsonReader in) {
        if (wrong) {
            // Only its text tells the line.
            throw new IllegalArgumentException(in.toString().replace("JsonReader ", "") + ": " + what);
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
            throw new IllegalArgumentException(what + " must be " + expected + ", but is " + value);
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
