// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.client;

import java.io.Serial;
import java.util.EnumSet;
import java.util.Set;

/**
 * A request that was rejected or whose outcome is unknown. The message is the server's error message, or says why no
 * server has responded. It has a stack trace only if a blocking call has thrown it.
 */
public final class KvorumException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    private static final Set<ErrorCode> INDETERMINATE = EnumSet.of(
            ErrorCode.STOPPED,
            ErrorCode.TIMEOUT,
            ErrorCode.TIMEOUT_LEADER_FAILURE,
            ErrorCode.TIMEOUT_CONNECTION_LOST,
            ErrorCode.TIMEOUT_WAIT_APPLIED,
            ErrorCode.DEADLINE_EXCEEDED,
            ErrorCode.REQUEST_CANCELED,
            ErrorCode.TXN_RESPONSE_TOO_LARGE,
            // etcd applies a write that exceeds the quota only after its commit, and still returns this error.
            ErrorCode.NO_SPACE,
            ErrorCode.MEMBER_CORRUPT,
            ErrorCode.CONNECTION_LOST,
            ErrorCode.CLIENT_CLOSED);

    /** The gRPC codes that no server uses for a request that it has executed. */
    private static final Set<StatusCode> REFUSALS = EnumSet.of(
            StatusCode.INVALID_ARGUMENT,
            StatusCode.NOT_FOUND,
            StatusCode.ALREADY_EXISTS,
            StatusCode.PERMISSION_DENIED,
            StatusCode.FAILED_PRECONDITION,
            StatusCode.OUT_OF_RANGE,
            StatusCode.UNIMPLEMENTED,
            StatusCode.UNAUTHENTICATED);

    /** The transient errors, in addition to those with the codes Unavailable and DeadlineExceeded. */
    private static final Set<ErrorCode> TEMPORARY = EnumSet.of(
            ErrorCode.NOT_LEADER,
            ErrorCode.NOT_PRIMARY_LESSOR,
            ErrorCode.LEARNER_UNSUPPORTED,
            ErrorCode.PROPOSAL_DROPPED,
            ErrorCode.TOO_MANY_REQUESTS,
            ErrorCode.LIMIT_REACHED,
            ErrorCode.REQUEST_CANCELED);

    /** The error of an etcd member that is being removed. */
    private static final String RAFT_STOPPED = "raft: stopped";

    private final ErrorCode code;
    private final StatusCode status;
    private final boolean sent;

    /** Creates the exception with the standard message of the error. */
    public KvorumException(ErrorCode code) {
        this(code, code.status(), code.text(), true);
    }

    /** Creates the exception with details, which follow the message of the error. */
    public KvorumException(ErrorCode code, String details) {
        this(code, code.status(), code.text() + ": " + details, true);
    }

    /** Creates the exception for the status of a gRPC call. */
    public KvorumException(StatusCode status, String text) {
        this(ErrorCode.ofText(text), status, text, true);
    }

    private KvorumException(ErrorCode code, StatusCode status, String text, boolean sent) {
        this(code, status, text, sent, false);
    }

    private KvorumException(ErrorCode code, StatusCode status, String text, boolean sent, boolean stackTrace) {
        super(text, null, stackTrace, stackTrace);
        this.sent = sent;
        this.code = code;
        this.status = status;
    }

    /** Returns this error for a request that has not left the client, so that its outcome is known. */
    public KvorumException beforeSending() {
        return new KvorumException(code, status, getMessage(), false);
    }

    /** Returns a copy of this error with the stack trace of the calling thread. */
    public KvorumException withStackTrace() {
        return new KvorumException(code, status, getMessage(), sent, true);
    }

    /** Returns the reason. */
    public ErrorCode code() {
        return code;
    }

    /** Returns the gRPC status code. */
    public StatusCode status() {
        return status;
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }

    /** Returns whether the outcome is unknown: a write may have been applied or not. A read can simply be retried. */
    public boolean isIndeterminate() {
        return sent && (code == ErrorCode.OTHER ? !REFUSALS.contains(status) : INDETERMINATE.contains(code));
    }

    /**
     * Returns whether the same request may succeed later. If {@link #isIndeterminate()} is also true, a retried write
     * may be applied twice: guard it with a {@link TxnCondition}.
     */
    public boolean isRetryable() {
        return status == StatusCode.UNAVAILABLE
                || status == StatusCode.DEADLINE_EXCEEDED
                || TEMPORARY.contains(code)
                || getMessage().equals(RAFT_STOPPED);
    }
}
