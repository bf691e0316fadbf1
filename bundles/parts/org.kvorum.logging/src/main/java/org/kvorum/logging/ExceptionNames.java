// SPDX-License-Identifier: Apache-2.0
package org.kvorum.logging;

import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Removes the class names of I/O errors and timeouts from error messages. They also get there as the message of an
 * exception that wraps another one. Other names stay, because they show a bug.
 */
final class ExceptionNames {
    private static final Pattern NAME =
            Pattern.compile("(?<![\\w.])(?:javax?\\.(?:io|net|nio|util\\.concurrent)|io\\.netty"
                    + "|org\\.kvorum)\\.(?:\\w+[.$]){0,8}(?:Stackless)?(\\w+)Exception\\b(: )?");

    /** The message of these exceptions is only a path or a host. */
    private static final Pattern WITHOUT_REASON =
            Pattern.compile("AccessDenied|NoSuchFile|NotDirectory|DirectoryNotEmpty|FileAlreadyExists|UnknownHost");

    private ExceptionNames() {}

    static String replace(String text) {
        return NAME.matcher(text).replaceAll(ExceptionNames::words);
    }

    private static String words(MatchResult found) {
        var name = found.group(1);
        boolean hasMessage = found.group(2) != null;
        if (hasMessage && !WITHOUT_REASON.matcher(name).matches()) {
            return "";
        }
        var words =
                switch (name) {
                    case "IO" -> "I/O error";
                    case "EOF" -> name;
                    case "AccessDenied" -> "permission denied";
                    case "ClosedChannel" -> "the connection or file is closed";
                    default -> name.replaceAll("(?<=[a-z])(?=[A-Z])", " ").toLowerCase(Locale.ROOT);
                };
        return hasMessage ? words + ": " : words;
    }
}
