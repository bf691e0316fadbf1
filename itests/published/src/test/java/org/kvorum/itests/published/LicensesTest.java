// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.published;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Finds the libraries in the built jars, and checks that their licences are shipped with them. */
final class LicensesTest {
    private static final Path LICENSES = BuiltBundle.ROOT.resolve("distro/licenses");
    private static final List<BuiltBundle> BUNDLES = BuiltBundle.all();

    /** The entries of a jar that do not show from which library they come. */
    private static final Pattern COMMON =
            Pattern.compile(".*/|.*module-info\\.class|META-INF/([^/]+|services/.*)|org/kvorum/.*");

    /** Relocation changes the name and the content of a class. */
    private static final String RELOCATED = "org/kvorum/tls/shaded/";

    /** The libraries that are packed into our bundles, by the name of the bundle. */
    private static final Map<String, List<Library>> PACKED = new HashMap<>();

    /** The libraries of the distribution, with the jars into which they are packed. */
    private static final Map<Library, Set<String>> SHIPPED = new TreeMap<>(Comparator.comparing(Library::toString));

    private static List<String> files = List.of();

    @BeforeAll
    static void find() throws IOException {
        try (var paths = Files.list(LICENSES)) {
            files = paths.map(path -> path.getFileName().toString()).toList();
        }
        for (var bundle : BUNDLES) {
            PACKED.put(bundle.artifactId(), packedInto(bundle));
        }
        var libraries = Library.listedIn(Distribution.TARGET);
        for (var jar : jarsOfTheDistribution()) {
            var name = jar.getFileName().toString().replaceAll("-[0-9].*|\\.jar$", "");
            var inside = PACKED.get(name);
            if (inside == null) {
                var library = libraryWith(jar, libraries);
                SHIPPED.computeIfAbsent(library, any -> new TreeSet<>()).add("");
                inside = library.shadedIn(jar);
            }
            inside.forEach(library ->
                    SHIPPED.computeIfAbsent(library, any -> new TreeSet<>()).add(name));
        }
    }

    /** The release takes its bill of materials from this list. */
    @Test
    void listNamesEveryShippedLibraryWithItsLicense() {
        var list = new StringBuilder();
        SHIPPED.forEach((library, jars) -> {
            var packed = jars.stream().filter(jar -> !jar.isEmpty()).collect(Collectors.joining(", "));
            var also = jars.contains("") ? "also in " : "in ";
            list.append("%-72s %-28s %s"
                            .formatted(library, license(library), packed.isEmpty() ? "" : also + packed)
                            .strip())
                    .append('\n');
        });
        new Listing(LICENSES.resolve("README"), "----\n", "----\n").isNow(list.toString());
    }

    @Test
    void everyLicenseIsStillNeeded() {
        var needed = new HashSet<>(Set.of("README"));
        SHIPPED.keySet().forEach(library -> needed.add(license(library)));
        PACKED.values().forEach(libraries -> libraries.forEach(library -> needed.add(license(library))));
        assertThat(files).isSubsetOf(needed);
    }

    @Test
    void bundlesHaveOurLicenseAndThoseOfTheirLibraries() {
        for (var bundle : BUNDLES) {
            var expected = new TreeSet<>(Set.of("META-INF/LICENSE", "META-INF/NOTICE"));
            PACKED.getOrDefault(bundle.artifactId(), List.of())
                    .forEach(library -> expected.add("META-INF/licenses/" + license(library)));
            assertThat(bundle.entries("").keySet())
                    .filteredOn(name -> name.matches("META-INF/(LICENSE|NOTICE|licenses/.+)"))
                    .as("the licences in %s; -licenses in its bnd.bnd names them", bundle)
                    .containsExactlyInAnyOrderElementsOf(expected);
        }
    }

    @Test
    void archivePackageAndImageHaveAllTexts() throws IOException {
        var texts = new TreeMap<String, Path>();
        List.of("LICENSE", "NOTICE").forEach(name -> texts.put(name, BuiltBundle.ROOT.resolve(name)));
        files.forEach(name -> texts.put("licenses/" + name, LICENSES.resolve(name)));
        var places = Map.of(
                "kvorum-[^/]+/", TarEntry.ofGzip(Distribution.packed(".tar.gz")),
                "\\./usr/share/kvorum/", TarEntry.ofDebian(Distribution.packed(".deb"), "data"),
                "/?opt/kvorum/",
                        ImageTest.layers().stream().flatMap(List::stream).toList());
        places.forEach((home, entries) -> texts.forEach((name, source) -> assertThat(entries)
                .filteredOn(entry -> entry.name().matches(home + name))
                .as("%s%s", home, name)
                .singleElement()
                .satisfies(entry ->
                        assertThat(source).hasBinaryContent(entry.content().array()))));
    }

    private static String license(Library library) {
        return library.licenseAmong(files)
                .orElseThrow(() -> new AssertionError("%s is shipped without a licence: write distro/licenses/%s.txt"
                        .formatted(library, library.group())));
    }

    /** Returns the dependencies that have a file with the same name and content as the bundle. */
    private static List<Library> packedInto(BuiltBundle bundle) throws IOException {
        var content = content(bundle.jar());
        var unknown = new HashSet<>(content.keySet());
        var relocated = bundle.entries(".class").keySet().stream()
                .filter(name -> name.startsWith(RELOCATED))
                .map(name -> name.replace(RELOCATED, "org/"))
                .toList();
        unknown.addAll(relocated);
        var found = new ArrayList<Library>();
        for (var library : Library.listedIn(bundle.jar().resolveSibling(".")).entrySet()) {
            var shared = content(library.getValue());
            shared.entrySet()
                    .removeIf(file -> !content.entrySet().contains(file) && !relocated.contains(file.getKey()));
            if (!shared.isEmpty()) {
                found.add(library.getKey());
                unknown.removeAll(shared.keySet());
            }
        }
        assertThat(unknown).as("files of unknown origin in %s", bundle).noneMatch(name -> name.endsWith(".class"));
        return found;
    }

    private static Map<String, Long> content(Path jar) throws IOException {
        try (var zip = new ZipFile(jar.toFile())) {
            return zip.stream()
                    .filter(entry -> !COMMON.matcher(entry.getName()).matches())
                    .collect(Collectors.toMap(ZipEntry::getName, ZipEntry::getCrc, (a, b) -> a, HashMap::new));
        }
    }

    /** Leaves out the caches, and the two jars that only have a manifest. */
    private static List<Path> jarsOfTheDistribution() throws IOException {
        var jars = new ArrayList<Path>();
        // The cache is not even listed, because running members change it.
        try (var children = Files.newDirectoryStream(Distribution.HOME, child -> !child.endsWith("cache"))) {
            for (var child : children) {
                try (var paths = Files.walk(child)) {
                    paths.filter(path -> Distribution.HOME
                                    .relativize(path)
                                    .toString()
                                    .matches("(?!lib/kvorum).*\\.jar"))
                            .forEach(jars::add);
                }
            }
        }
        return jars;
    }

    private static Library libraryWith(Path jar, Map<Library, Path> libraries) throws IOException {
        for (var library : libraries.entrySet()) {
            if (Files.mismatch(jar, library.getValue()) < 0) {
                return library.getKey();
            }
        }
        throw new AssertionError(jar + " is neither a bundle of ours nor a dependency of distro");
    }
}
