// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.auth;

import org.jspecify.annotations.Nullable;

/**
 * The origin of a request. Every request to a member names its caller, and there is no default. The permissions of
 * callers are checked only while authentication is enabled.
 *
 * @param kind how the caller was identified
 * @param username the user; empty unless the kind is {@link Kind#USER}, and for a certificate without a common name
 * @param authRevision the auth revision at which the user was identified; 0 unless the kind is {@link Kind#USER}
 * @param token the token that the client has presented, for requests that are forwarded to another member; may be empty
 * @param call the call that the request belongs to; {@code null} if it does not come through a protocol
 */
public record Caller(
        Kind kind,
        String username,
        long authRevision,
        String token,
        @Nullable ClientCall call) {
    /** How a caller was identified. */
    public enum Kind {
        /** A user, by a token or by the certificate of the connection. */
        USER,
        /** A client without credentials. */
        UNKNOWN,
        /** A client whose token is invalid. */
        REJECTED,
        /** Code in the process of the member. It has all permissions, like the role {@code root}. */
        PROCESS
    }

    private static final Caller OF_PROCESS = new Caller(Kind.PROCESS, "", 0, "", null);
    private static final Caller WITHOUT_CREDENTIALS = new Caller(Kind.UNKNOWN, "", 0, "", null);
    private static final Caller WITH_INVALID_TOKEN = new Caller(Kind.REJECTED, "", 0, "", null);

    /** Returns a user. */
    public static Caller user(String username, long authRevision, String token) {
        return new Caller(Kind.USER, username, authRevision, token, null);
    }

    /** Returns the same user for checks at any later auth revision. */
    public Caller lasting() {
        return kind == Kind.USER ? new Caller(kind, username, Long.MAX_VALUE, token, null) : this;
    }

    /** Returns the same client in a call. */
    public Caller in(@Nullable ClientCall next) {
        return new Caller(kind, username, authRevision, token, next);
    }

    /**
     * Returns the name of the client for limits and logs: its user, or else the common name of its certificate; may be
     * empty.
     */
    public String clientName() {
        return username.isEmpty() && call != null ? call.certificateName() : username;
    }

    /** Returns a client without credentials. */
    public static Caller unknown() {
        return WITHOUT_CREDENTIALS;
    }

    /** Returns a client with an invalid token. */
    public static Caller rejected() {
        return WITH_INVALID_TOKEN;
    }

    /** Returns the process itself. Never use it for a request that came over a network. */
    public static Caller process() {
        return OF_PROCESS;
    }
}
