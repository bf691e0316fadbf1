// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.auth;

import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.command.AuthCommand;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Authentication and role-based access control (RBAC): the users and roles of a cluster, and the logins of a member.
 * {@link #apply} and {@link #restore} are called on the apply loop; all other methods are thread-safe. Only
 * {@link #checkPassword}, {@link #hash} and {@link #issue} may take long.
 */
@ProviderType
public interface AuthStore extends AuthView, AutoCloseable {
    /** The name of the user and of the role that has all permissions. */
    String ROOT = "root";

    /** The longest password. */
    int PASSWORD_BYTES_MAX = 72;

    /**
     * Applies a change or registers a login.
     *
     * @param index the index of its log entry, which becomes a part of simple tokens
     * @return the reason to reject it, or {@code null}
     */
    @Nullable
    ErrorCode apply(AuthCommand command, long index);

    /** Reads all users and roles again, after the contents of the backend were replaced. */
    void restore();

    /** Returns how much of the heap the users and roles need. Thread-safe and fast. */
    long heapBytes();

    /** Checks a login by password. Returns the reason to reject it, or {@code null}. Takes about 50 ms. */
    @Nullable
    ErrorCode checkPassword(String username, String password);

    /**
     * Returns the hash of a password as the replicated commands contain it. Takes about 50 ms.
     *
     * @param password at most {@link #PASSWORD_BYTES_MAX} bytes in UTF-8
     */
    String hash(String password);

    /** Returns a new random part of a token for {@link AuthCommand.Authenticate}; may be empty. */
    String newSeed();

    /**
     * Returns the token of a login that was applied here.
     *
     * @param index the index of the log entry of the login
     */
    String issue(String username, String seed, long index);

    /** Invalidates a token on this member. Returns whether it could; that depends on the kind of tokens. */
    boolean logOut(String token);

    /** Forgets all logins. */
    @Override
    void close();
}
