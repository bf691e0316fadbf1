// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.request;

import java.io.Serial;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.member.RequestException;
import org.kvorum.api.web.WebResponse;
import org.kvorum.concurrent.Futures;

/** A request that is not carried out. The message is for people: it says what is wrong, and what to do. */
public final class ConsoleException extends RuntimeException {
    public static final int BAD_REQUEST = 400;
    /** The page then asks for a login. */
    static final int UNAUTHORIZED = 401;

    static final int FORBIDDEN = 403;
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
     * Returns the refusal that a failure stands for.
     *
     * @throws CompletionException if it is a defect
     */
    public static ConsoleException of(Throwable failure) {
        var cause = Futures.unwrap(failure);
        if (cause instanceof ConsoleException refusal) {
            return refusal;
        }
        if (cause instanceof RequestException refused) {
            return new ConsoleException(status(refused.error()), sentences(refused), refused);
        }
        throw new CompletionException(cause);
    }

    private static int status(ErrorCode error) {
        return switch (error) {
            case USER_EMPTY, USER_NOT_FOUND, AUTH_OLD_REVISION, INVALID_AUTH_TOKEN -> UNAUTHORIZED;
            default -> error.status().httpStatus();
        };
    }

    private static String sentences(RequestException refused) {
        return switch (refused.error()) {
            case USER_EMPTY, USER_NOT_FOUND -> "Authentication is on. Log in.";
            case AUTH_OLD_REVISION, INVALID_AUTH_TOKEN -> "The login is no longer valid. Log in again.";
            case PERMISSION_DENIED -> "You have no permission for this. Log in as a user who has it.";
            case NO_LEADER -> "The cluster has no leader. Try again when a majority of the members runs.";
            case NOT_LEADER, LEADER_CHANGED -> "The leader has changed meanwhile. Try again.";
            case TIMEOUT, TIMEOUT_LEADER_FAILURE, TIMEOUT_CONNECTION_LOST, TIMEOUT_WAIT_APPLIED ->
                "The cluster has not answered in time. Check whether the request took effect before you repeat it.";
            case STOPPED -> "The member stops. Use the console of another member.";
            case MEMBER_NOT_FOUND -> "The cluster has no such member.";
            case BAD_LEADER_TRANSFEREE -> "This member cannot lead. Choose a member that votes.";
            case LEADER_TRANSFER_TIMEOUT ->
                "The member has not become the leader in time. Check that it runs and is not behind.";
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
