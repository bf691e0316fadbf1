// SPDX-License-Identifier: Apache-2.0
package org.kvorum.sockets;

import java.util.regex.Pattern;

/** Explains why a server cannot listen on an address. */
public final class ListenFailure {
    /** Netty's native transport puts the system call and the number of the error in front of the reason. */
    private static final Pattern SYSTEM_CALL = Pattern.compile("^\\w+\\(\\.\\.\\) failed with error\\(-?\\d+\\): ");

    private ListenFailure() {}

    /** Returns the operating system's message, such as {@code Address already in use}. */
    public static String reason(Throwable failure) {
        var cause = failure;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        var text = cause.getMessage();
        return text == null ? cause.toString() : SYSTEM_CALL.matcher(text).replaceFirst("");
    }
}
