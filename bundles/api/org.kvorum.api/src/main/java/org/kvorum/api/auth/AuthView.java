// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.auth;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.command.KeyPermission;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Read-only access to the users and roles of a cluster, and the checks of permissions. Thread-safe; never blocks.
 *
 * <p>A check returns the reason to reject the caller, or {@code null}. While authentication is disabled, it always
 * returns {@code null}.
 */
@ProviderType
public interface AuthView {

    /** Returns whether authentication is enabled. Cheap. */
    boolean isEnabled();

    /** Returns the auth revision, which changes with every user, role and permission. */
    long revision();

    /**
     * Checks that the caller has not logged in before the last change of its password. The result may differ between
     * members, so it must not decide how an entry is applied.
     */
    @Nullable
    ErrorCode checkLogin(Caller caller);

    /** Returns whether the token of the caller was ended by {@link AuthStore#logOut}. */
    boolean hasLoggedOut(Caller caller);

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
     * Returns whether the versions of etcd disagree on the caller's permission for a range without keys. A write with
     * such a range must not be proposed, because only some members of a mixed cluster would apply it.
     */
    boolean isDisputed(Caller caller, KeyRange keys, boolean write);

    /**
     * Returns the first key after this one that needs a check of its own: the caller's roles grant all keys between
     * them. Returns {@code null} if they grant all later keys.
     */
    @Nullable
    Bytes nextToCheck(Caller caller, Bytes key, boolean write);

    /**
     * Returns the key ranges that the caller may read, sorted, with a gap between any two. None is in the form of a
     * single key. This is not a permission check: it ignores the age of the login.
     */
    List<KeyRange> readable(Caller caller);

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

    /** Returns the roles of a user, sorted; empty if there is no such user. */
    Optional<List<String>> rolesOf(String username);

    /** Returns whether there is such a user, and it was not added as one without a password. */
    boolean hasPassword(String username);

    /** Returns all users, in byte order. */
    List<String> users();

    /** Returns the permissions of a role, sorted by key; empty if there is no such role. */
    Optional<List<KeyPermission>> permissionsOf(String role);

    /** Returns all roles, in byte order. */
    List<String> roles();
}
