// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.helm;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A value in a JSON document. A path that does not exist leads to an empty value. */
record Json(@Nullable JsonElement element) {
    static Json parse(String text) {
        return new Json(JsonParser.parseString(text));
    }

    /** Returns the value at a path such as {@code metadata.name}. */
    Json at(String path) {
        var found = element;
        for (var name : path.split("\\.", -1)) {
            found = found instanceof JsonObject object ? object.get(name) : null;
        }
        return new Json(found);
    }

    boolean has(String path) {
        return at(path).element() != null;
    }

    String text(String path) {
        return at(path).text();
    }

    String text() {
        return element == null ? "" : element.getAsString();
    }

    List<Json> list(String path) {
        return at(path).element() instanceof JsonArray array
                ? array.asList().stream().map(Json::new).toList()
                : List.of();
    }
}
