// SPDX-License-Identifier: Apache-2.0
package org.kvorum.spi.auth;

import java.util.Optional;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Issues and verifies the tokens of one member. A token is valid on all members: either it is signed, or every member
 * registers it when it applies the login. Thread-safe; {@link #verify} and {@link #register} must not block.
 */
@ConsumerType
public interface Tokens extends AutoCloseable {
    /**
     * The user that a token stands for.
     *
     * @param username the user
     * @param authRevision the auth revision for which the token is valid, 0 for every revision
     */
    record Identity(String username, long authRevision) {}

    /** Returns the token in the header {@code Authorization} of a client, which may begin with {@code Bearer}. */
    static String presented(String authorization) {
        var scheme = "Bearer ";
        return authorization.startsWith(scheme) ? authorization.substring(scheme.length()) : authorization;
    }

    /** Returns a random string that is replicated with the next login, or an empty one if tokens are not registered. */
    default String newSeed() {
        return "";
    }

    /** Registers a login. Called on the apply loop of every member. */
    default void register(String username, String seed, long index) {}

    /** Returns whether this member can issue tokens, and not only verify them. */
    default boolean canIssue() {
        return true;
    }

    /**
     * Returns the token of a login. Called only on the member where the user has logged in, on a thread that may block.
     */
    String issue(String username, long authRevision, String seed, long index);

    /** Returns whether the token can be verified now. If not, this member may not have applied its login yet. */
    default boolean knows(String token) {
        return true;
    }

    /** Returns the user of the token; empty if it is invalid. */
    Optional<Identity> verify(String token);

    /** Invalidates all registered tokens of a user. */
    default void forget(String username) {}

    /** Invalidates all registered tokens. */
    default void forgetAll() {}

    @Override
    default void close() {}
}
