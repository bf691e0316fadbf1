// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.auth;

import org.kvorum.spi.auth.Tokens;
import org.osgi.annotation.versioning.ProviderType;

/** Tokens of which a single one can be invalidated. No two logins have the same token. */
@ProviderType
public interface RevocableTokens extends Tokens {
    /** Invalidates a token on this member, until that restarts. Returns whether it could. */
    boolean revoke(String token);

    /** Returns whether the token was revoked. One that has only expired was not. */
    boolean isRevoked(String token);
}
