// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.request;

import java.io.Serial;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.member.EngineSwitchException;
import org.kvorum.api.member.RequestException;
import org.kvorum.concurrent.Futures;
import org.kvorum.spi.web.WebResponse;

/** A request that is not carried out. The message is for humans: it says what is wrong, and what to do. */
public final class ConsoleException extends RuntimeException {
    public static final int BAD_REQUEST = 400;
    /** The page then asks for a login. */
    static final int UNAUTHORIZED = 401;

    static final int NOT_FOUND = 404;
    public static final int CONFLICT = 409;
    static final int UNAVAILABLE = 503;

    @Serial
    private static final long serialVersionUID = 1;

    private final int status;

    public ConsoleException(int status, String sentences) {
        this(status, sentences, null);
    }

    public ConsoleException(int status, String sentences, @Nullable Throwable cause) {
        super(sentences, cause, false, false);
        this.status = status;
    }

    /**
     * Returns the rejection that a failure stands for.
     *
     * @throws CompletionException if it is a bug
     */
    public static ConsoleException of(Throwable failure) {
        var cause = Futures.unwrap(failure);
        if (cause instanceof ConsoleException refusal) {
            return refusal;
        }
        if (cause instanceof EngineSwitchException) {
            return new ConsoleException(CONFLICT, sentence(String.valueOf(cause.getMessage())), cause);
        }
        if (cause instanceof RequestException refused) {
            return new ConsoleException(status(refused.error()), sentences(refused), refused);
        }
        throw new CompletionException(cause);
    }

    private static int status(ErrorCode error) {
        return switch (error) {
            case USER_EMPTY, USER_NOT_FOUND, AUTH_OLD_REVISION, INVALID_AUTH_TOKEN -> UNAUTHORIZED;
            case NOT_CAPABLE -> UNAVAILABLE;
            default -> error.status().httpStatus();
        };
    }

    private static String sentences(RequestException refused) {
        return switch (refused.error()) {
            case USER_EMPTY, USER_NOT_FOUND -> "Authentication is enabled. Log in.";
            case AUTH_OLD_REVISION, INVALID_AUTH_TOKEN -> "The session has expired. Log in again.";
            case PERMISSION_DENIED -> "Permission denied. Log in as a user who has this permission.";
            case NO_LEADER -> "The cluster has no leader. Try again when a quorum of members is running.";
            case NOT_LEADER, LEADER_CHANGED -> "The leader changed during the request. Try again.";
            case TIMEOUT, TIMEOUT_LEADER_FAILURE, TIMEOUT_CONNECTION_LOST, TIMEOUT_WAIT_APPLIED ->
                "The request timed out. Check whether it took effect before you retry it.";
            case NOT_CAPABLE ->
                "This member has not joined its cluster yet, so it cannot check permissions. Use the console of"
                        + " another member, or run 'kvorumctl doctor'.";
            case STOPPED -> "The member is shutting down. Use the console of another member.";
            case MEMBER_NOT_FOUND -> "The cluster has no such member.";
            case BAD_LEADER_TRANSFEREE -> "A learner cannot be the leader. Choose a voting member.";
            case LEADER_TRANSFER_TIMEOUT ->
                "The leadership transfer timed out. Check that the member is running and is not lagging.";
            default -> sentence(String.valueOf(refused.getMessage()).replaceFirst("^(etcdserver: )?(mvcc: )?", ""));
        };
    }

    /** Returns a message of the member as a sentence. */
    public static String sentence(String text) {
        return text.isEmpty()
                ? text
                : Character.toUpperCase(text.charAt(0)) + text.substring(1) + (text.endsWith(".") ? "" : ".");
    }

    int status() {
        return status;
    }

    /** Returns the response for the page. */
    WebResponse response() {
        return WebResponse.text(status, getMessage() + "\n");
    }
}
