// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.kvorum.api.auth.AuthView;
import org.kvorum.api.auth.Caller;
import org.kvorum.command.AuthCommand;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The users and roles of a member. Changes without a password are {@linkplain KvorumMember#propose proposed}.
 *
 * <p>The rules of {@link KvorumMember} for threads, failures and the admission apply.
 */
@ProviderType
public interface MemberUsers {
    /** Returns the users and roles, and the checks that the admission itself uses. */
    AuthView auth();

    /** Logs a user in; completes with a token. */
    CompletableFuture<String> authenticate(String username, String password, Caller caller);

    /**
     * Invalidates a token, and ends the watch streams that use it. Only on this member, because etcd's log has no entry
     * for it. Returns whether it could.
     */
    boolean logOut(String token);

    /**
     * Replicates a command that sets a password. The slow work of hashing begins only after the admission.
     *
     * @param command makes the command from the hash; may be called several times
     */
    CompletableFuture<ApplyResult> proposeWithPassword(
            String password, Function<String, AuthCommand> command, Caller caller);
}
