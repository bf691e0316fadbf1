// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.published;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.zip.ZipFile;

/**
 * An artifact of another project.
 *
 * @param classifier empty if it has none
 */
record Library(String group, String artifact, String version, String classifier) {
    private static final Pattern LISTED =
            Pattern.compile("^ +([^: ]+):([^:]+):jar:(?:([^:]+):)?([^:]+):(?:compile|runtime|provided):(.+\\.jar)");

    /** Returns the libraries that a module has listed in its directory {@code target}, with their jars. */
    static Map<Library, Path> listedIn(Path target) throws IOException {
        var found = new LinkedHashMap<Library, Path>();
        for (var line : Files.readAllLines(target.resolve("artifacts.txt"))) {
            var match = LISTED.matcher(line);
            if (match.find() && !match.group(1).equals("org.kvorum")) {
                var classifier = match.group(3) == null ? "" : match.group(3);
                found.put(
                        new Library(match.group(1), match.group(2), match.group(4), classifier),
                        Path.of(match.group(5)));
            }
        }
        return found;
    }

    /** Returns the libraries of other groups that this one has packed into its jar, as far as they left their POMs. */
    List<Library> shadedIn(Path jar) throws IOException {
        var found = new ArrayList<Library>();
        try (var zip = new ZipFile(jar.toFile())) {
            for (var entry : zip.stream().toList()) {
                if (entry.getName().matches("META-INF/maven/.*/pom\\.properties")) {
                    var pom = new Properties();
                    pom.load(zip.getInputStream(entry));
                    found.add(new Library(
                            pom.getProperty("groupId", ""),
                            pom.getProperty("artifactId", ""),
                            pom.getProperty("version", ""),
                            ""));
                }
            }
        }
        found.removeIf(other -> other.group.equals(group));
        return found;
    }

    /** Returns the file that is named after the group, or, more exactly, after the group and the artifact's start. */
    Optional<String> licenseAmong(List<String> files) {
        var name = group + "." + artifact + "-";
        return files.stream()
                .filter(file -> file.equals(group + ".txt")
                        || (file.startsWith(group + ".") && name.startsWith(file.replaceAll("\\.txt$", "-"))))
                .max(Comparator.comparingInt(String::length));
    }

    @Override
    public String toString() {
        return group + ":" + artifact + ":" + version + (classifier.isEmpty() ? "" : ":" + classifier);
    }
}
