// SPDX-License-Identifier: Apache-2.0
package org.kvorum.arch;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks the layers of the picture in docs/internals/architecture.md. Each directory of {@code bundles/} is a layer. A
 * bundle may use the layers below its own, and the bundles of its own layer that {@link #SIBLINGS} names.
 *
 * @param layers the layer of each bundle
 */
record Layers(Map<String, String> layers) {
    private static final String PREFIX = "org.kvorum.";

    /** From top to bottom. */
    static final List<String> ORDER =
            List.of("testing", "tools", "edge", "features", "server", "parts", "wire", "api", "core", "base");

    /** The only dependencies within a layer: each bundle, and the siblings that it may use. */
    static final Map<String, Set<String>> SIBLINGS = Map.ofEntries(
            siblings("frames", "bytes"),
            siblings("api", "api.client", "settings", "spi"),
            siblings("support", "api", "api.client", "spi"),
            siblings("rpc", "local"),
            siblings("lock", "local"),
            siblings("ctl", "cli"),
            siblings("proxy", "cli"),
            siblings("utl", "cli"),
            siblings("shell", "cli"));

    /**
     * An additional layer for libraries that are not bundles themselves. Each one may be used only by the bundles that
     * need it.
     */
    static final String WRAPS = "wraps";

    private static final Map<String, Set<String>> USERS_OF_WRAPS =
            Map.of("org.kvorum.xodus", Set.of("org.kvorum.storage.xodus"));

    /** The package prefixes of each repackaged library. */
    static final Map<String, String> WRAPPED = Map.of("jetbrains.exodus", "org.kvorum.xodus");

    record Use(String from, String to) {}

    private static Map.Entry<String, Set<String>> siblings(String bundle, String... used) {
        return Map.entry(PREFIX + bundle, Stream.of(used).map(PREFIX::concat).collect(Collectors.toSet()));
    }

    static Layers of(List<Bundle> bundles) {
        return new Layers(bundles.stream().collect(Collectors.toMap(Bundle::name, Bundle::layer)));
    }

    boolean allowed(Use use) {
        if (use.from().equals(use.to())) {
            return true;
        }
        if (WRAPS.equals(layers.get(use.to()))) {
            return USERS_OF_WRAPS.getOrDefault(use.to(), Set.of()).contains(use.from());
        }
        if (SIBLINGS.getOrDefault(use.from(), Set.of()).contains(use.to())) {
            return true;
        }
        int from = ORDER.indexOf(layers.getOrDefault(use.from(), ""));
        int to = ORDER.indexOf(layers.getOrDefault(use.to(), ""));
        return from >= 0 && from < to;
    }
}
