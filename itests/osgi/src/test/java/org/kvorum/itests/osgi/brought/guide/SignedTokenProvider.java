// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi.brought.guide;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.kvorum.spi.PluginContext;
import org.kvorum.spi.auth.TokenProvider;
import org.kvorum.spi.auth.Tokens;
import org.osgi.service.component.annotations.Component;

/** Provides {@link SignedTokens}. */
@Component
public final class SignedTokenProvider implements TokenProvider {
    @Override
    public String name() {
        return "signed";
    }

    @Override
    public Tokens open(Map<String, String> options, Duration ttl, PluginContext context) {
        var keyFile = options.get("key-file");
        if (keyFile == null) {
            throw new IllegalArgumentException("--auth-token=signed needs the option key-file");
        }
        return new SignedTokens(Path.of(keyFile), ttl, context.clock());
    }
}
