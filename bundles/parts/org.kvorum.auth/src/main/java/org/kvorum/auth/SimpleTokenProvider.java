// SPDX-License-Identifier: Apache-2.0
package org.kvorum.auth;

import java.time.Duration;
import java.util.Map;
import org.kvorum.spi.PluginContext;
import org.kvorum.spi.auth.TokenProvider;
import org.kvorum.spi.auth.Tokens;
import org.osgi.service.component.annotations.Component;

/**
 * Tokens that every member keeps in memory: 16 random letters, a dot, and the index of the login in the log. They are
 * lost when a member restarts.
 *
 * <p>The design and the format follow etcd's simple tokens.
 */
@Component
public final class SimpleTokenProvider implements TokenProvider {
    /** Called by the framework and by the service loader. */
    public SimpleTokenProvider() {}

    @Override
    public String name() {
        return "simple";
    }

    @Override
    public Tokens open(Map<String, String> options, Duration ttl, PluginContext context) {
        return new SimpleTokens(ttl, context::nanoTime, context.random());
    }
}
