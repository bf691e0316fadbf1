// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.admission;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** An object in a file with rules. Its methods throw an {@link IllegalArgumentException} with a text for the operator if a value is not valid. */
final class RuleObject {
    private final JsonObject json;

    private RuleObject(JsonObject json, Set<String> names) {
        this.json = json;
        for (var name : json.keySet()) {
            if (!names.contains(name)) {
                throw new IllegalArgumentException("unknown name \"" + name + "\"; known are "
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
            return reader.apply(new RuleObject(JsonParser.parseString(text).getAsJsonObject(), names));
        } catch (JsonParseException | IllegalStateException | IllegalArgumentException e) {
            throw new IOException(where + ": " + e.getMessage(), e);
        }
    }

    /** Returns whether there is a value. */
    boolean has(String name) {
        return json.has(name);
    }

    /** Returns the objects of a list. */
    List<RuleObject> objects(String name, Set<String> names) {
        return list(name, element -> new RuleObject(element.getAsJsonObject(), names));
    }

    /** Returns a list of texts; empty if it is missing. */
    List<String> texts(String name) {
        return list(name, JsonElement::getAsString);
    }

    /** Returns a text; empty if it is missing. */
    String text(String name) {
        return json.has(name) ? json.get(name).getAsString() : "";
    }

    /** Returns whether the value is {@code true}. */
    boolean isTrue(String name) {
        return json.has(name) && json.get(name).getAsBoolean();
    }

    /** Returns a whole number above 0, or the default if it is missing. */
    long count(String name, long otherwise) {
        if (!json.has(name)) {
            return otherwise;
        }
        long value = json.get(name).getAsBigDecimal().longValueExact();
        if (value <= 0) {
            throw new IllegalArgumentException("\"" + name + "\" must be above 0, but is " + value);
        }
        return value;
    }

    private <T> List<T> list(String name, Function<JsonElement, T> reader) {
        return json.has(name)
                ? json.getAsJsonArray(name).asList().stream().map(reader).toList()
                : List.of();
    }
}
