// SPDX-License-Identifier: Apache-2.0
package org.kvorum.launcher.framework;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.osgi.framework.Constants;
import org.osgi.framework.Version;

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

    /** Returns a text that changes when a jar is added, removed or replaced. */
    String stamp() throws IOException {
        var stamp = new StringBuilder(home.toString());
        for (var jar : all()) {
            var file = Files.readAttributes(jar, BasicFileAttributes.class);
            stamp.append(' ').append(jar.getFileName()).append(' ').append(file.size());
            stamp.append(' ').append(file.lastModifiedTime().toMillis());
        }
        return stamp.toString();
    }

    /**
     * Returns the bundles on the class path: those of the build, or all if the start script has missed one of these.
     * Opens a jar.
     */
    List<Path> onClassPath() throws IOException {
        var names = builtNames();
        for (var entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (entry.startsWith(home.toString())) {
                names.add(new File(entry).getName());
            }
        }
        return all().stream()
                .filter(bundle -> names.contains(bundle.getFileName().toString()))
                .toList();
    }

    private Set<String> builtNames() throws IOException {
        try (var program = new JarFile(home.resolve("lib/kvorum.jar").toFile(), false)) {
            var classPath = program.getManifest().getMainAttributes().getValue(Attributes.Name.CLASS_PATH);
            var names = new HashSet<String>();
            for (var entry : classPath.split(" ", -1)) {
                names.add(entry.substring(entry.lastIndexOf('/') + 1));
            }
            return names;
        }
    }

    /**
     * Returns the jars for which there is a newer version of the same bundle. Reads the manifests only if a jar has
     * been added since the build.
     *
     * @throws IOException if a jar is corrupt, or if two have the same version
     */
    List<Path> superseded() throws IOException {
        var built = builtNames();
        var jars = all();
        if (jars.stream()
                .allMatch(jar -> jar.startsWith(home.resolve("lib"))
                        || built.contains(jar.getFileName().toString()))) {
            return List.of();
        }
        var versions = new HashMap<String, TreeMap<Version, Path>>();
        for (var jar : jars) {
            var headers = HeaderIndex.headers(jar);
            var name = headers.getOrDefault(Constants.BUNDLE_SYMBOLICNAME, jar.toString())
                    .split(";", 2)[0];
            var same = versions.computeIfAbsent(name.strip(), _ -> new TreeMap<>())
                    .put(Version.parseVersion(headers.get(Constants.BUNDLE_VERSION)), jar);
            if (same != null) {
                throw new IOException(same + " and " + jar + " are the same version of one bundle; delete one of them");
            }
        }
        return versions.values().stream()
                .flatMap(each -> each.headMap(each.lastKey()).values().stream())
                .toList();
    }

    Distribution without(List<Path> jars) {
        return new Distribution(
                home,
                bundles.stream().filter(jar -> !jars.contains(jar)).toList(),
                platform.stream().filter(jar -> !jars.contains(jar)).toList());
    }
}
