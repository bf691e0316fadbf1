// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.command;

import com.google.protobuf.ByteString;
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
        var line = ByteString.newOutput();
        return read(line) ? Optional.of(Utf8.text(line.toByteString())) : Optional.empty();
    }

    /** Returns the next line, which may lack its line feed. */
    public String last() {
        var line = ByteString.newOutput();
        read(line);
        return Utf8.text(line.toByteString());
    }

    /** Reads a line; returns whether it ends with a line feed. */
    private boolean read(ByteString.Output line) {
        try {
            for (int c = input.read(); c >= 0; c = input.read()) {
                if (c == '\n') {
                    return true;
                }
                line.write(c);
            }
            return false;
        } catch (IOException failure) {
            throw new CommandFailure(CommandFailure.INVALID_INPUT, String.valueOf(failure.getMessage()));
        }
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
