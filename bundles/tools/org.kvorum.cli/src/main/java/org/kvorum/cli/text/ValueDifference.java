// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.text;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonParseException;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.StringReader;
import java.util.List;
import java.util.regex.Pattern;

/** Compares two values by lines, for humans. JSON is indented first, so that each field has a line. */
public final class ValueDifference {
    /** These limits bound time and memory: in a shell, the comparison runs inside a member. */
    private static final int BYTES_MAX = 512 * 1024;

    private static final int LINES_MAX = 10_000;
    private static final int NESTING_MAX = 32;

    private static final int CONTEXT_LINES = 2;

    /** The lines of a unified diff that name its two files. */
    private static final int HEADER_LINES = 2;

    /** A terminal would take these as commands. */
    private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}&&[^\\n\\r\\t]]");

    private static final List<String> TOO_LONG = List.of("(too long to compare)");

    private ValueDifference() {}

    /**
     * Returns the lines of a unified diff, or one line that says why there is none. Empty for equal values. An empty
     * value has no lines.
     */
    public static List<String> of(ByteString before, ByteString after) {
        if (before.equals(after)) {
            return List.of();
        }
        if (BYTES_MAX < Math.max(before.size(), after.size())) {
            return TOO_LONG;
        }
        if (!isText(before) || !isText(after)) {
            return List.of("(binary)");
        }
        var old = before.toStringUtf8();
        var now = after.toStringUtf8();
        var oldIndented = indented(old);
        var nowIndented = indented(now);
        // Two forms of the same JSON differ only as strings.
        return oldIndented.equals(nowIndented)
                ? compare(lines(old), lines(now))
                : compare(lines(oldIndented), lines(nowIndented));
    }

    private static boolean isText(ByteString value) {
        return value.isValidUtf8() && !CONTROL.matcher(value.toStringUtf8()).find();
    }

    private static List<String> lines(String text) {
        return text.isEmpty() ? List.of() : List.of(text.replace("\r", "\\r").split("\n", -1));
    }

    private static List<String> compare(List<String> before, List<String> after) {
        if (LINES_MAX < before.size() + after.size()) {
            return TOO_LONG;
        }
        var patch = DiffUtils.diff(before, after);
        if (patch.getDeltas().isEmpty()) {
            return List.of();
        }
        var lines = UnifiedDiffUtils.generateUnifiedDiff("", "", before, patch, CONTEXT_LINES);
        // The position of the first part says nothing if the whole value is shown.
        boolean whole = patch.getDeltas().size() == 1
                && patch.getDeltas().get(0).getSource().size() == before.size();
        return List.copyOf(lines.subList(HEADER_LINES + (whole ? 1 : 0), lines.size()));
    }

    /** Returns an object or an array of JSON with indentation, and any other text as it is. */
    private static String indented(String text) {
        var start = text.stripLeading();
        if (!start.startsWith("{") && !start.startsWith("[")) {
            return text;
        }
        var gson = new GsonBuilder()
                .setPrettyPrinting()
                .serializeNulls()
                .disableHtmlEscaping()
                .create();
        try (var reader = new JsonReader(new StringReader(text))) {
            reader.setStrictness(Strictness.STRICT);
            reader.setNestingLimit(NESTING_MAX);
            var json = gson.getAdapter(JsonElement.class).read(reader);
            var indented = reader.peek() == JsonToken.END_DOCUMENT ? gson.toJson(json) : text;
            return CONTROL.matcher(indented).find() ? text : indented;
        } catch (IOException | JsonParseException notJson) {
            return text;
        }
    }
}
