// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.verb;

import io.grpc.Status;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Translates the status of a gRPC call into the texts of etcd's Go client. */
final class GoStatus {
    private static final Pattern CONNECTION =
            Pattern.compile("Last Pick Failure=Status\\{.*?cause=[\\w.$]+: ([^\n]*)\n");

    /**
     * The same if the failure has no cause, for example because the server closed the connection in the TLS handshake.
     */
    private static final Pattern CLOSED =
            Pattern.compile("Last Pick Failure=Status\\{code=\\w+, description=([^\n,]+)");

    private static final Pattern REFUSED = Pattern.compile("Connection refused: [^/]*/(.*)");

    private static final Set<String> STALE_TOKEN =
            Set.of("etcdserver: invalid auth token", "etcdserver: revision of auth store is old");

    private GoStatus() {}

    /**
     * Returns whether the text says that the authentication token has expired. The connections authenticate again
     * before the next call.
     */
    static boolean isStaleToken(@Nullable String text) {
        return text != null && STALE_TOKEN.contains(text);
    }

    /** Returns the text for the user. */
    static String told(Status status) {
        String text = text(status);
        if (text.startsWith("etcdserver: ")) {
            return text;
        }
        return switch (status.getCode()) {
            case DEADLINE_EXCEEDED -> "context deadline exceeded";
            case CANCELLED -> "context canceled";
            default -> full(status);
        };
    }

    /** Returns the text with the status code, for logs. */
    static String full(Status status) {
        return "rpc error: code = " + name(status.getCode()) + " desc = " + text(status);
    }

    private static String text(Status status) {
        String text = Optional.ofNullable(status.getDescription()).orElse("");
        return status.getCode() == Status.Code.DEADLINE_EXCEEDED ? deadline(text) : text;
    }

    /** Returns the reason of the last failed connection, if the deadline has passed while the call waited for one. */
    private static String deadline(String text) {
        Matcher failure = CONNECTION.matcher(text);
        if (!failure.find() && !failure.usePattern(CLOSED).reset().find()) {
            return text.startsWith("etcdserver: ") ? text : "context deadline exceeded";
        }
        Matcher refused = REFUSED.matcher(failure.group(1));
        String reason =
                refused.matches() ? "dial tcp " + refused.group(1) + ": connect: connection refused" : failure.group(1);
        return "latest balancer error: connection error: desc = \"transport: Error while dialing: " + reason + "\"";
    }

    private static String name(Status.Code code) {
        if (code == Status.Code.CANCELLED) {
            return "Canceled";
        }
        var name = new StringBuilder();
        for (String word : code.name().split("_", -1)) {
            name.append(word.charAt(0)).append(word.substring(1).toLowerCase(Locale.ROOT));
        }
        return code == Status.Code.OK ? "OK" : name.toString();
    }
}
