// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.client;

/** The gRPC status codes, in the order of their numbers. */
public enum StatusCode {
    OK("OK", 200),
    CANCELED("Canceled", 499),
    UNKNOWN("Unknown", 500),
    INVALID_ARGUMENT("InvalidArgument", 400),
    DEADLINE_EXCEEDED("DeadlineExceeded", 504),
    NOT_FOUND("NotFound", 404),
    ALREADY_EXISTS("AlreadyExists", 409),
    PERMISSION_DENIED("PermissionDenied", 403),
    RESOURCE_EXHAUSTED("ResourceExhausted", 429),
    FAILED_PRECONDITION("FailedPrecondition", 400),
    ABORTED("Aborted", 409),
    OUT_OF_RANGE("OutOfRange", 400),
    UNIMPLEMENTED("Unimplemented", 501),
    INTERNAL("Internal", 500),
    UNAVAILABLE("Unavailable", 503),
    DATA_LOSS("DataLoss", 500),
    UNAUTHENTICATED("Unauthenticated", 401);

    private static final StatusCode[] ALL = values();

    private final String label;
    private final int httpStatus;

    StatusCode(String label, int httpStatus) {
        this.label = label;
        this.httpStatus = httpStatus;
    }

    /** Returns the code with this number; {@link #UNKNOWN} if gRPC defines none. */
    public static StatusCode of(int number) {
        return 0 <= number && number < ALL.length ? ALL[number] : UNKNOWN;
    }

    /** Returns the number on the wire. */
    @SuppressWarnings("EnumOrdinal")
    public int number() {
        return ordinal();
    }

    /** Returns the name in etcd's metrics and error messages, such as {@code PermissionDenied}. */
    public String label() {
        return label;
    }

    /** Returns the HTTP status that the JSON gateway uses for this code. */
    public int httpStatus() {
        return httpStatus;
    }
}
