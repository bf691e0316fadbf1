// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.auth;

import java.util.List;
import java.util.function.Supplier;
import org.kvorum.api.env.Environment;
import org.kvorum.api.storage.Backend;
import org.kvorum.spi.auth.TokenProvider;
import org.osgi.annotation.versioning.ProviderType;

/** Opens the users and roles of members. */
@ProviderType
public interface AuthStoreFactory {
    /**
     * Returns a factory whose members select one of these kinds of tokens. The list may change; it is read when a kind
     * is needed that was not there before.
     */
    AuthStoreFactory with(Supplier<List<TokenProvider>> providers);

    /**
     * Opens the users and roles in the backend.
     *
     * @throws IllegalArgumentException if the options of the tokens are invalid; the message says which
     */
    AuthStore open(Backend backend, AuthOptions options, Environment environment);
}
