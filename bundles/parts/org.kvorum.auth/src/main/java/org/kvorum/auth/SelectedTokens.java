// SPDX-License-Identifier: Apache-2.0
package org.kvorum.auth;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.AuthOptions;
import org.kvorum.api.env.Environment;
import org.kvorum.spi.auth.TokenProvider;
import org.kvorum.spi.auth.Tokens;

/** The kind of tokens that {@code --auth-token} selects. Its bundle may start after the member. Thread-safe. */
final class SelectedTokens {
    private final Supplier<List<TokenProvider>> providers;
    private final AuthOptions options;
    private final Environment environment;
    private final String name;
    private volatile @Nullable Tokens opened;

    /**
     * Opens the tokens, if their bundle is there already.
     *
     * @throws IllegalArgumentException if the options are invalid
     */
    SelectedTokens(Supplier<List<TokenProvider>> providers, AuthOptions options, Environment environment) {
        this.providers = providers;
        this.options = options;
        this.environment = environment;
        this.name = options.tokens().split(",", 2)[0];
        var _ = find();
    }

    /** Returns the tokens; {@code null} if no bundle provides this kind. */
    @Nullable
    Tokens find() {
        var found = opened;
        return found == null ? open() : found;
    }

    private synchronized @Nullable Tokens open() {
        for (var provider : opened == null ? providers.get() : List.<TokenProvider>of()) {
            if (opened == null && provider.name().equals(name)) {
                opened = provider.open(parse(options.tokens()), options.tokenTtl(), environment);
            }
        }
        return opened;
    }

    private static Map<String, String> parse(String text) {
        var parsed = new HashMap<String, String>();
        var pairs = text.split(",", -1);
        for (int i = 1; i < pairs.length; i++) {
            var pair = pairs[i].split("=", -1);
            if (pair.length != 2 || parsed.putIfAbsent(pair[0], pair[1]) != null) {
                throw new IllegalArgumentException("invalid option number " + i
                        + " in --auth-token: write each option once, as name=value, separated by commas");
            }
        }
        return parsed;
    }

    void close() {
        var closing = opened;
        if (closing != null) {
            try {
                closing.close();
            } catch (Exception e) {
                throw new IllegalStateException("failed to close the tokens of " + name, e);
            }
        }
    }
}
