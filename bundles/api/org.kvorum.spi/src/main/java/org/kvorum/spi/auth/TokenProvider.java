// SPDX-License-Identifier: Apache-2.0
package org.kvorum.spi.auth;

import java.time.Duration;
import java.util.Map;
import org.kvorum.spi.PluginContext;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A kind of token for users who have logged in. A bundle registers it as a service; {@code --auth-token} selects one by
 * its name. Thread-safe.
 */
@ConsumerType
public interface TokenProvider {
    /** Returns the name, such as {@code simple}. */
    String name();

    /**
     * Returns the tokens of one member.
     *
     * @param options the options after the name in {@code --auth-token}
     * @param ttl the setting {@code --auth-token-ttl}
     * @throws IllegalArgumentException if an option is invalid; the message says which, and what is valid
     */
    Tokens open(Map<String, String> options, Duration ttl, PluginContext context);
}
