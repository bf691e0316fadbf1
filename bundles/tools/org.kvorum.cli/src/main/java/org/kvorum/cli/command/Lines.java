// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.command;

import com.google.protobuf.ByteString;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.text.GoUnquote;
import org.kvorum.cli.text.Utf8;

/** Reads lines without a buffer, so that the bytes after a line stay in the stream for its next reader. */
public final class Lines {
    /** The quantifiers are possessive, since backtracking needs a stack frame for each character. */
    private static final Pattern WORD = Pattern.compile("\"(?:[^\"\\\\]|\\\\.)*+\"|'[^']*'|[^'\"\\s]\\S*[^'\"\\s]?");

    private final InputStream input;

    public Lines(InputStream input) {
        this.input = input;
    }

    /** Returns the next line without its line feed; empty at the end of the input, even if characters are left. */
    public Optional<String> next() {
        var line = read();
        return line.endsWith("\n") ? Optional.of(line.substring(0, line.length() - 1)) : Optional.empty();
    }

    /** Returns the next line, which may lack its line feed. */
    public String last() {
        var line = read();
        return line.endsWith("\n") ? line.substring(0, line.length() - 1) : line;
    }

    private String read() {
        try {
            return Utf8.text(ByteString.copyFrom(bytes(input, Integer.MAX_VALUE)));
        } catch (IOException failure) {
            throw new CommandFailure(CommandFailure.INVALID_INPUT, String.valueOf(failure.getMessage()));
        }
    }

    /**
     * Returns the next line with its line feed, or its first {@code bytesMax} bytes; nothing at the end of the input.
     */
    public static byte[] bytes(InputStream input, int bytesMax) throws IOException {
        var line = new ByteArrayOutputStream();
        for (int next = 0; next != '\n' && line.size() < bytesMax && (next = input.read()) >= 0; ) {
            line.write(next);
        }
        return line.toByteArray();
    }

    /** Splits a line into words, which may be quoted. */
    public static List<String> words(String line) {
        List<String> words = new ArrayList<>();
        Matcher word = WORD.matcher(line);
        while (word.find()) {
            words.add(unquoted(word.group()));
        }
        return words;
    }

    private static String unquoted(String word) {
        if (word.startsWith("'")) {
            return word.substring(1, word.length() - 1);
        }
        if (!word.startsWith("\"")) {
            return word;
        }
        try {
            return GoUnquote.unquote(word);
        } catch (IllegalArgumentException wrong) {
            throw new CommandFailure(CommandFailure.INVALID_INPUT, String.valueOf(wrong.getMessage()));
        }
    }
}
