// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.published;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The packages that a bundle can work without, with the effect of their absence. An optional import without an
 * explanation could hide a missing bundle.
 */
final class OptionalImports {
    private static final String ANY = "*";

    /** The reasons by bundle, then by the prefix of the package name. */
    private static final Map<String, Map<String, String>> REASONS = Map.of(
            ANY,
            Map.of("org.jspecify.annotations", "read by compilers and never at run time"),
            "org.kvorum.tls",
            Map.of("io.netty", "a client uses the sockets of the JDK", "org.slf4j", "a client logs by System.Logger"),
            "org.kvorum.sockets",
            Map.of("io.netty.channel.epoll", "NIO serves where the native transport is missing"),
            "org.kvorum.cli",
            Map.of("org.jline", "only Kvorum's own shell at a terminal needs it, not the commands in Karaf"),
            "org.kvorum.leader",
            Map.of("org.osgi.service.condition", "Karaf does not export it by default"),
            "org.kvorum.sharedconfig",
            Map.of("org.osgi.service.condition", "Karaf does not export it by default"),
            "org.kvorum.metrics",
            Map.of("com.sun.management", "Karaf delegates it to the JDK and does not export it"),
            "org.kvorum.xodus",
            Map.of(
                    "com.sun.management", "Karaf delegates it to the JDK and does not export it",
                    "com.sun.nio.file", "Karaf delegates it to the JDK and does not export it",
                    "sun.misc", "direct buffers are freed by the collector without it",
                    "sun.nio.ch", "Xodus looks for it, but needs it only for interrupted threads"));

    private OptionalImports() {}

    static Optional<String> reason(String bundle, String packageName) {
        return Optional.ofNullable(REASONS.getOrDefault(bundle, Map.of()).get(key(bundle, packageName)))
                .or(() ->
                        Optional.ofNullable(REASONS.getOrDefault(ANY, Map.of()).get(packageName)));
    }

    /** Returns the reasons that no bundle needs any more. */
    static List<String> unused(List<BuiltBundle> bundles) {
        var left = new TreeMap<String, String>();
        REASONS.forEach((bundle, reasons) -> reasons.keySet().forEach(name -> left.put(bundle + " " + name, name)));
        for (var bundle : bundles) {
            for (var name : bundle.parameters("Import-Package").keySet()) {
                left.remove(bundle.artifactId() + " " + key(bundle.artifactId(), name));
                left.remove(ANY + " " + name);
            }
        }
        return List.copyOf(left.keySet());
    }

    private static String key(String bundle, String packageName) {
        return REASONS.getOrDefault(bundle, Map.of()).keySet().stream()
                .filter(name -> (packageName + ".").startsWith(name + "."))
                .findFirst()
                .orElse(packageName);
    }
}
