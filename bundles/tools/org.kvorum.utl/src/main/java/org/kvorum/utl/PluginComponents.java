// SPDX-License-Identifier: Apache-2.0
package org.kvorum.utl;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;

/**
 * Finds the components of a plugin that work without a framework: those that refer to no other service. Reads the
 * descriptions that bnd writes for Declarative Services.
 */
final class PluginComponents {
    private static final Pattern IMPLEMENTATION = Pattern.compile("<implementation\\s+class=\"([^\"]+)\"");

    private PluginComponents() {}

    /** Returns the names of the classes in a jar that provide a service. */
    static List<String> providing(Class<?> port, Path plugin) {
        var names = new ArrayList<String>();
        try (var jar = new JarFile(plugin.toFile())) {
            for (var entry : Collections.list(jar.entries())) {
                if (entry.getName().startsWith("OSGI-INF/") && entry.getName().endsWith(".xml")) {
                    try (var in = jar.getInputStream(entry)) {
                        implementation(port, new String(in.readAllBytes(), StandardCharsets.UTF_8))
                                .ifPresent(names::add);
                    }
                }
            }
        } catch (IOException e) {
            // A member also continues without an invalid plugin.
            LoggerFactory.getLogger(PluginComponents.class)
                    .atWarn()
                    .addKeyValue("path", plugin)
                    .addKeyValue("error", e.getMessage())
                    .log("cannot read a plugin");
        }
        return names;
    }

    private static Optional<String> implementation(Class<?> port, String description) {
        var named = IMPLEMENTATION.matcher(description);
        boolean provides = description.contains("<provide interface=\"" + port.getName() + "\"");
        return provides && !description.contains("<reference ") && named.find()
                ? Optional.of(named.group(1))
                : Optional.empty();
    }
}
