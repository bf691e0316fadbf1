// SPDX-License-Identifier: Apache-2.0
package org.kvorum.text;

import java.io.EOFException;
import java.io.IOException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;

/** Describes a failure for operators. Only the text of a bug has the name of a class. */
public final class ErrorText {
    private ErrorText() {}

    /** Returns the text of a failure, without the exceptions that only wrap it. */
    public static String of(Throwable failure) {
        var cause = failure.getCause();
        var message = failure.getMessage();
        var type = failure.getClass().getName();
        if (cause != null && (message == null || message.equals(cause.toString()))) {
            return of(cause);
        } else if (failure instanceof ClosedChannelException) {
            return "the connection or file is closed";
        } else if (failure instanceof EOFException && message == null) {
            return "EOF";
        } else if (failure instanceof UnknownHostException) {
            return "unknown host: " + message;
        } else if (type.endsWith("TimeoutException")) {
            return message == null || type.startsWith("io.netty.") ? "timeout" : message;
        } else if (failure instanceof NoRouteToHostException) {
            return "no route to host";
        } else if (failure instanceof IOException io) {
            var text = FileFailure.text(io);
            // Netty's native transport begins with the system call and the number of the error.
            return text.replaceFirst("^\\w+\\(\\.\\.\\) failed[^:]*: ", "");
        }
        return message != null && (type.startsWith("org.kvorum.") || type.startsWith("io.netty."))
                ? message
                : failure.toString();
    }
}
