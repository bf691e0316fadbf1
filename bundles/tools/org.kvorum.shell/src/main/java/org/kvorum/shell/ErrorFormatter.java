// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Turns the failures of commands into messages for operators, without the names of Java classes. */
final class ErrorFormatter {
    static final String ERROR = "Error: ";

    private static final Pattern NOT_FOUND = Pattern.compile("Command not found: (.*)");
    private static final Pattern NOT_COERCED = Pattern.compile("Cannot coerce (\\w+)\\(.*", Pattern.DOTALL);
    private static final Pattern NO_FILE = Pattern.compile("(?:[\\w.]+\\.)?NoSuchFileException: (.*)");
    private static final Pattern NO_ACCESS = Pattern.compile("(?:[\\w.]+\\.)?AccessDeniedException: (.*)");
    private static final Pattern CLASS = Pattern.compile("\\b(?:\\w+\\.)*+[A-Z]\\w*(?:Exception|Error): ");
    private static final String OF_A_PIPE = "gogo: ";

    private ErrorFormatter() {}

    /** Returns the message of a failure, with those of its causes. */
    static String of(Throwable failure) {
        if (failure instanceof ShellException) {
            return ERROR + failure.getMessage();
        }
        var text = new StringBuilder();
        for (var cause = failure; cause != null; cause = cause.getCause()) {
            var message = cause.getMessage();
            if (message != null && text.indexOf(message) < 0) {
                text.append(text.isEmpty() ? "" : ": ")
                        .append(cause.getClass().getSimpleName())
                        .append(": ")
                        .append(message);
            }
        }
        return ERROR + (text.isEmpty() ? "the command failed without an error message (" + failure + ")" : plain(text));
    }

    /** Returns a text of the error stream. */
    static String ofPrinted(String text) {
        if (text.startsWith("grep: ")) {
            // for a file that it cannot read
            return ERROR + text;
        }
        return text.startsWith(OF_A_PIPE)
                ? ERROR + plain(text.substring(OF_A_PIPE.length()).strip()) + "\n"
                : plain(text);
    }

    private static String plain(CharSequence text) {
        var plain = NO_FILE.matcher(text).replaceAll("$1: no such file or directory");
        plain = NO_ACCESS.matcher(plain).replaceAll("$1: permission denied");
        plain = CLASS.matcher(plain).replaceAll("").replace("unexpected EOT", "a bracket or a quote is not closed");
        plain = NOT_COERCED
                .matcher(plain)
                .replaceAll(found -> Matcher.quoteReplacement(ShellHelp.misused(found.group(1))));
        return NOT_FOUND
                .matcher(plain)
                .replaceAll(found -> Matcher.quoteReplacement(ShellHelp.unknown(found.group(1))));
    }
}
