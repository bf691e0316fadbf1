// SPDX-License-Identifier: Apache-2.0
package org.kvorum.launcher.framework;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The bundles that belong to this executable.
 *
 * @param home the directory of the distribution
 * @param bundles the jars that a member needs, in installation order
 * @param platform the jars for operators, started after clients are served
 */
public record Distribution(Path home, List<Path> bundles, List<Path> platform) {
    /**
     * Reads a directory with the subdirectories {@code backup, bin, bundle, conf, lib, platform}.
     *
     * @throws IOException also if one version was unpacked over another, because their code would be mixed
     */
    public static Distribution in(Path home) throws IOException {
        return in(home, System.getProperty("os.arch"));
    }

    /** On ARM64, the fragments in {@code lib/aarch64} replace those with native code for x86-64. */
    static Distribution in(Path home, String architecture) throws IOException {
        var bundles = new ArrayList<>(jars(home.resolve("bundle")));
        var servers = new ArrayList<String>();
        for (var jar : bundles) {
            if (jar.getFileName().toString().startsWith("org.kvorum.server-")) {
                servers.add(jar.getFileName().toString());
            }
        }
        if (servers.size() > 1) {
            throw new IOException(home + " has the jars of several versions, such as " + String.join(" and ", servers)
                    + "; unpack the archive into an empty directory");
        }
        if (architecture.equals("aarch64")) {
            bundles.removeIf(jar -> jar.toString().endsWith("-linux-x86_64.jar"));
            bundles.addAll(jarsIfPresent(home.resolve("lib/aarch64")));
        }
        // Felix's shell is not in platform/, because it would take the terminal of other frameworks.
        var platform = new ArrayList<>(jarsIfPresent(home.resolve("lib/gogo")));
        platform.addAll(jarsIfPresent(home.resolve("platform")));
        return new Distribution(home, List.copyOf(bundles), List.copyOf(platform));
    }

    /**
     * Returns the jars that only a member with {@code --backup-to} needs. They are not on the class path, so that other
     * starts do not open them.
     */
    List<Path> backup() throws IOException {
        return jarsIfPresent(home.resolve("backup"));
    }

    private static List<Path> jarsIfPresent(Path directory) throws IOException {
        return Files.isDirectory(directory) ? jars(directory) : List.of();
    }

    private static List<Path> jars(Path directory) throws IOException {
        try (var files = Files.newDirectoryStream(directory, "*.jar")) {
            var jars = new ArrayList<Path>();
            files.forEach(jars::add);
            jars.sort(null);
            return List.copyOf(jars);
        }
    }

    /** Returns the jars of both lists. */
    List<Path> all() {
        return Stream.concat(bundles.stream(), platform.stream()).toList();
    }

    /**
     * Returns the bundles that were built with the executable and are on its class path; others were added later. Opens
     * a jar.
     */
    List<Path> built() throws IOException {
        try (var program = new JarFile(home.resolve("lib/kvorum.jar").toFile(), false)) {
            var classPath = program.getManifest().getMainAttributes().getValue(Attributes.Name.CLASS_PATH);
            Set<String> names = Stream.of(classPath.split(" ", -1))
                    .map(entry -> entry.substring(entry.lastIndexOf('/') + 1))
                    .collect(Collectors.toSet());
            return all().stream()
                    .filter(bundle -> names.contains(bundle.getFileName().toString()))
                    .toList();
        }
    }
}
