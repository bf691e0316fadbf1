// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli;

import java.io.IOException;
import java.io.Serial;

/** Ends a command with an error: the text is printed as {@code Error: text}, and the exit code is that of etcdctl. */
public final class CommandFailure extends RuntimeException {
    /** Any other failure. */
    public static final int ERROR = 1;
    /** No connection to a server. */
    public static final int BAD_CONNECTION = 2;
    /** The input of a transaction or of an interactive watch is invalid. */
    public static final int INVALID_INPUT = 3;
    /** An unsupported output format or value of a flag. */
    public static final int BAD_FEATURE = 4;
    /** The command was interrupted, or the server ended the stream. */
    public static final int INTERRUPTED = 5;
    /** Reading or writing a stream failed. */
    public static final int IO = 6;
    /** Invalid arguments. Their errors are printed with the usage of the command. */
    public static final int BAD_ARGUMENTS = 128;

    /** The status that a shell reports for SIGPIPE, by which etcdctl ends. */
    private static final int BROKEN_PIPE = 141;

    @Serial
    private static final long serialVersionUID = 1;

    private final int code;

    /** Creates a failure; an empty string prints nothing. */
    public CommandFailure(int code, String text) {
        super(text);
        this.code = code;
    }

    /** Creates a failure for invalid arguments. */
    public static CommandFailure badArguments(String text) {
        return new CommandFailure(BAD_ARGUMENTS, text);
    }

    /** Returns the exit code. */
    public int code() {
        return code;
    }

    /** Returns the text. */
    public String text() {
        return String.valueOf(getMessage());
    }

    /** Returns the failure to write the output. It is silent if a reader such as {@code head} has all that it wants. */
    public static CommandFailure ofOutput(IOException cause) {
        return "Broken pipe".equals(cause.getMessage())
                ? new CommandFailure(BROKEN_PIPE, "")
                : new CommandFailure(IO, "cannot write the output: " + cause.getMessage());
    }
}
