// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Finds Kvorum's commands in a line, and reads their words as they were typed. Gogo would evaluate them: it removes the
 * quotes of {@code {"x":1}}, and gives a meaning to {@code null}, {@code $}, {@code *} and brackets.
 *
 * <p>Spaces separate words. Quotes count only around a whole word, or around the value of {@code --flag=}. Between
 * double quotes, {@code \"} and {@code \\} stand for one character. An operator or {@code #} counts only as its own
 * word.
 */
final class TypedLine {
    private static final Set<String> BEFORE_COMMAND = Set.of("|", ";", "&&", "||", "&");
    private static final Set<String> BEFORE_FILE = Set.of(">", ">>", "<");
    private static final String COMMENT = "#";
    private static final String WHITESPACE = " \t\r\n";

    private static final Pattern OPENING_QUOTE = Pattern.compile("(--[a-z-]+=)?(['\"])");
    private static final Pattern WORD_OF_GOGO = Pattern.compile("(?:'[^']*+'|\"(?:[^\"\\\\]|\\\\.)*+\"|\\S)++");

    /** Gogo's blocks may contain operators, so only Gogo can find the commands after one. */
    private static final Pattern BLOCK = Pattern.compile("[({\\[]");

    /** A variable or a nested command as an argument: its user asks Gogo to evaluate. */
    private static final Pattern EVALUATED = Pattern.compile("\\s(\\$\\w+(\\s|$)|\\$[{(]|\\(|\"[^\"]*\\$)");

    private final String line;
    private int at;

    private TypedLine(String line) {
        this.line = line;
    }

    /**
     * Returns the line with other strings in the places of some commands and their arguments.
     *
     * @param wanted selects commands by their first word
     * @param replacement gets the words of such a command, its name first
     * @throws ShellException if the quotes of such a command are wrong
     */
    static String replace(String line, Predicate<String> wanted, Function<List<String>, String> replacement) {
        return new TypedLine(line).replaced(wanted, replacement);
    }

    /**
     * Returns the arguments of a command in a job of any Gogo shell. Empty if the job does not have this command
     * exactly once, or uses variables or nested commands.
     */
    static Optional<List<String>> argumentsOf(String command, String job) {
        if (EVALUATED.matcher(job).find()) {
            return Optional.empty();
        }
        var found = new ArrayList<List<String>>();
        replace(job, word -> word.equals(command) || word.equals(KvorumCommands.SCOPE + command), words -> {
            found.add(words.subList(1, words.size()));
            return "";
        });
        return found.size() == 1 ? Optional.of(found.get(0)) : Optional.empty();
    }

    private String replaced(Predicate<String> wanted, Function<List<String>, String> replacement) {
        var result = new StringBuilder();
        boolean atCommand = true;
        for (var next = peek(); !next.isEmpty() && !next.equals(COMMENT); next = peek()) {
            if (atCommand && wanted.test(next)) {
                result.append(replacement.apply(words())).append(' ');
                atCommand = false;
                continue;
            }
            var word = WORD_OF_GOGO.matcher(line).region(at, line.length());
            if (!word.lookingAt() || BLOCK.matcher(word.group()).find()) {
                return result.append(line, at, line.length()).toString();
            }
            at = word.end();
            result.append(word.group()).append(' ');
            atCommand = BEFORE_COMMAND.contains(word.group()) || word.group().endsWith(";");
        }
        return result.toString();
    }

    /** Skips spaces, and returns the text up to the next one. */
    private String peek() {
        while (at < line.length() && isEnd(at)) {
            at++;
        }
        int end = at;
        while (!isEnd(end)) {
            end++;
        }
        return line.substring(at, end);
    }

    private boolean isEnd(int index) {
        return index == line.length() || WHITESPACE.indexOf(line.charAt(index)) >= 0;
    }

    private List<String> words() {
        var words = new ArrayList<String>();
        for (var next = peek(); !endsCommand(next); next = peek()) {
            var opening = OPENING_QUOTE.matcher(next);
            if (opening.lookingAt()) {
                at += opening.end();
                words.add(next.substring(0, opening.start(2)) + quoted(next.charAt(opening.start(2))));
            } else {
                at += next.length();
                words.add(next);
            }
        }
        return words;
    }

    private static boolean endsCommand(String word) {
        return word.isEmpty() || word.equals(COMMENT) || BEFORE_COMMAND.contains(word) || BEFORE_FILE.contains(word);
    }

    private String quoted(char quote) {
        var word = new StringBuilder();
        while (at < line.length() && line.charAt(at) != quote) {
            if (quote == '"' && (line.startsWith("\\\"", at) || line.startsWith("\\\\", at))) {
                at++;
            }
            word.append(line.charAt(at++));
        }
        if (at == line.length()) {
            throw new ShellException("the closing quote " + quote + " is missing");
        }
        if (!isEnd(++at)) {
            throw new ShellException("a space must follow the closing quote " + quote
                    + "; to keep quotes in an argument, enclose all of it in the other kind of quotes");
        }
        return word.toString();
    }
}
