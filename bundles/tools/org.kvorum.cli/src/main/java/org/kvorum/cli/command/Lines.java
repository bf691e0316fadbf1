// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.command;

import com.google.protobuf.ByteString;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.text.GoUnquote;
import org.kvorum.cli.text.Utf8;

/** Reads lines without a buffer, so that the bytes after a line stay in the stream for its next reader. */
public final class Lines {
    private static final String WHITE_SPACE = " \t\n\013\f\r";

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

    /** Splits a line into words, which may be quoted. An opening quote that is never closed is skipped. */
    public static List<String> words(String line) {
        var words = new ArrayList<String>();
        for (int at = 0; at < line.length(); at++) {
            char first = line.charAt(at);
            boolean quoted = first == '"' || first == '\'';
            int end = quoted ? find(line, at + 1, "" + first, first == '"') : find(line, at, WHITE_SPACE, false);
            if (quoted && end < line.length()) {
                words.add(first == '"' ? unquote(line.substring(at, end + 1)) : line.substring(at + 1, end));
                at = end;
            } else if (!quoted && end > at) {
                words.add(line.substring(at, end));
                at = end;
            }
        }
        return words;
    }

    /** Returns the index of the next delimiter, or the length of the line. */
    private static int find(String line, int from, String delimiters, boolean skipEscaped) {
        int at = from;
        while (at < line.length() && delimiters.indexOf(line.charAt(at)) < 0) {
            at += skipEscaped && line.charAt(at) == '\\' ? 2 : 1;
        }
        return Math.min(at, line.length());
    }

    private static String unquote(String word) {
        try {
            return GoUnquote.unquote(word);
        } catch (IllegalArgumentException failure) {
            throw new CommandFailure(CommandFailure.INVALID_INPUT, String.valueOf(failure.getMessage()));
        }
    }
}
