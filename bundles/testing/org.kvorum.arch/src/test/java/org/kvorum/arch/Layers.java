// SPDX-License-Identifier: Apache-2.0
package org.kvorum.arch;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Checks the layers of the picture in README.md. Each folder of {@code bundles/} is a layer. A bundle may use the
 * layers below its own, but no other bundle of the same layer.
 *
 * @param layers the layer of each bundle
 */
record Layers(Map<String, String> layers) {
    /** From top to bottom. */
    static final List<String> ORDER =
            List.of("testing", "tools", "edge", "member", "parts", "wire", "ports", "core", "base");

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
        int from = ORDER.indexOf(layers.getOrDefault(use.from(), ""));
        int to = ORDER.indexOf(layers.getOrDefault(use.to(), ""));
        return from >= 0 && from < to;
    }
}
