// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.auth;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.command.AuthCommand;
import org.kvorum.command.KeyPermission;
import org.kvorum.command.KeyRange;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Authentication and role-based access control (RBAC): the users and roles of a cluster, and the logins of a member.
 * {@link #apply} and {@link #restore} are called on the apply loop; all other methods are thread-safe. Only
 * {@link #checkPassword}, {@link #hash} and {@link #issue} may take long.
 *
 * <p>A check returns the reason to reject the caller, or {@code null}. While authentication is disabled, it always
 * returns {@code null}.
 */
@ProviderType
public interface AuthStore extends AutoCloseable {
    /** The name of the user and of the role that has all permissions. */
    String ROOT = "root";

    /** The longest password. */
    int PASSWORD_BYTES_MAX = 72;

    /** Returns whether authentication is enabled. Cheap. */
    boolean isEnabled();

    /** Returns the auth revision, which changes with every user, role and permission. */
    long revision();

    // ------------------------------------------------------------ changes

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

    // ------------------------------------------------------------ checks

    /**
     * Checks that the caller has not logged in before the last change of its password. The result may differ between
     * members, so it must not decide how an entry is applied.
     */
    @Nullable
    ErrorCode checkLogin(Caller caller);

    /** Checks that the caller is a user. */
    @Nullable
    ErrorCode checkUser(Caller caller);

    /** Checks that the caller has the role {@code root}. */
    @Nullable
    ErrorCode checkRoot(Caller caller);

    /** Checks that the caller may read all keys in the range. */
    @Nullable
    ErrorCode checkRead(Caller caller, KeyRange keys);

    /** Checks that the caller may write all keys in the range. */
    @Nullable
    ErrorCode checkWrite(Caller caller, KeyRange keys);

    /**
     * Returns the key ranges that the caller may read, sorted, with a gap between any two. None is in the form of a
     * single key. This is not a permission check: it ignores the age of the login.
     */
    List<KeyRange> readable(Caller caller);

    // ------------------------------------------------------------ logins

    /** Returns whether this member can verify the token, or needs to apply more entries before. */
    boolean knows(String token);

    /**
     * Identifies a client. A token takes precedence over a certificate.
     *
     * @param token the presented token; empty if there is none
     * @param commonName the common name of the verified client certificate; empty if there is none, or if it must not
     *     identify users
     */
    Caller identify(String token, String commonName);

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

    // ------------------------------------------------------------ users and roles

    /** Returns the roles of a user, sorted; empty if there is no such user. */
    Optional<List<String>> rolesOf(String username);

    /** Returns all users, in byte order. */
    List<String> users();

    /** Returns the permissions of a role, sorted by key; empty if there is no such role. */
    Optional<List<KeyPermission>> permissionsOf(String role);

    /** Returns all roles, in byte order. */
    List<String> roles();

    /** Forgets all logins. */
    @Override
    void close();
}
