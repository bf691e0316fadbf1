// SPDX-License-Identifier: Apache-2.0
package org.kvorum.arch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Checks the pages and the comments of the whole repository: the width of their lines, their links, and names. */
final class WritingTest {
    private static final Path ROOT = Bundle.ALL.resolve("..").toAbsolutePath().normalize();
    private static final int COLUMNS = 120;

    /** The names of what is generated, copied from elsewhere, or not text. */
    private static final Pattern SKIPPED =
            Pattern.compile("target|corpus|mvnw.*|\\.(?!ci|github).*|.*\\.(etcd|db|gz|jar|jfr|png|proto|txt|log|pyc)");

    private static final Pattern COMMENT = Pattern.compile("\\s*(//|/\\*|\\* |#|<!--).*");
    private static final Pattern FENCED = Pattern.compile("(?ms)^ *```.*?^ *```$");
    private static final Pattern CODE = Pattern.compile("`([^`]+)`");
    private static final Pattern LINK = Pattern.compile("]\\(([^)\\s:]+)\\)");
    private static final Pattern PAGE = Pattern.compile("(?<![\\w/])(docs/[\\w/-]+\\.md)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)");
    private static final Pattern NAME =
            Pattern.compile("\\b(org\\.kvorum(?:\\.[a-z0-9]+)+|[A-Z][a-z0-9]+(?:[A-Z][a-z0-9]+)+)\\b");

    /** The host of a URL or an email address, a domain with our name, or an account with our name on any host. */
    private static final Pattern ADDRESS = Pattern.compile("(?i)((?:(?<=://|\\w@)(?:[\\w-]+\\.)+[a-z]{2,}"
            + "|\\bkvorum\\.(?:org|com|net|io|dev|app)|\\b\\w++\\.(?:org|com|io)[/:]kvorum)(?![\\w-]|\\.\\w))");

    /** Names that nobody can register, names of systemd units, and the sites of other projects. */
    private static final Pattern KNOWN_ADDRESS = Pattern.compile("(.*\\.)?(invalid|example|example\\.(org|com).*|test"
            + "|localhost|local|internal|svc|service|etcd\\.io|k8s\\.io|ubuntu\\.com"
            + "|(age-encryption|apache|debian|json-schema|osgi|semver|w3)\\.org)");

    private static final Pattern PUBLISHER = Pattern.compile("<kvorum\\.(?:url|email)>([^<]+)<");

    /** Names of other programs that only the pages use. */
    private static final Set<String> FOREIGN = Set.of("TasksMax", "EtcdClusterExtension", "SystemCallFilter");

    private static final Map<Path, String> PAGES = new TreeMap<>();
    private static final Map<Path, String> SOURCES = new TreeMap<>();

    @BeforeAll
    static void read() throws IOException {
        Files.walkFileTree(ROOT, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                return isSkipped(directory) ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                if (attributes.isRegularFile() && !isSkipped(file)) {
                    (file.toString().endsWith(".md") ? PAGES : SOURCES)
                            .put(ROOT.relativize(file), new String(Files.readAllBytes(file), StandardCharsets.UTF_8));
                }
                return FileVisitResult.CONTINUE;
            }
        });
        assertThat(PAGES).containsKey(Path.of("README.md"));
    }

    private static boolean isSkipped(Path path) {
        return !path.equals(ROOT)
                && SKIPPED.matcher(path.getFileName().toString()).matches();
    }

    /** Rows of tables and lines of code cannot be wrapped. */
    @Test
    void proseAndCommentsAreWrapped() {
        var wide = new ArrayList<String>();
        PAGES.forEach((page, text) -> wideLines(prose(text))
                .filter(line -> !line.startsWith("|"))
                .forEach(line -> wide.add(page + ": " + line)));
        SOURCES.forEach((file, text) ->
                wideLines(text).filter(COMMENT.asMatchPredicate()).forEach(line -> wide.add(file + ": " + line)));
        assertThat(wide).as("lines of more than %d columns", COLUMNS).isEmpty();
    }

    private static Stream<String> wideLines(String text) {
        return text.lines()
                .filter(line -> line.length() > COLUMNS && line.strip().contains(" "));
    }

    @Test
    void linksLeadToFilesAndHeadings() {
        var broken = new ArrayList<String>();
        PAGES.forEach((page, text) -> found(LINK, prose(text))
                .filter(link -> !exists(page, link))
                .forEach(link -> broken.add(page + ": " + link)));
        SOURCES.forEach((file, text) -> found(PAGE, text)
                .filter(page -> !PAGES.containsKey(Path.of(page)))
                .forEach(page -> broken.add(file + ": " + page)));
        assertThat(broken).as("broken links").isEmpty();
    }

    private static boolean exists(Path page, String link) {
        var parts = link.split("#", 2);
        var file = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]).normalize();
        return parts.length == 1
                ? Files.exists(ROOT.resolve(file))
                : found(HEADING, prose(PAGES.getOrDefault(file, "")))
                        .map(heading -> heading.toLowerCase(Locale.ROOT)
                                .replaceAll("[^\\w -]", "")
                                .replace(' ', '-'))
                        .anyMatch(parts[1]::equals);
    }

    @Test
    void theIndexLeadsToEveryPage() {
        var index = Path.of("docs/README.md");
        var linked = found(LINK, Objects.requireNonNull(PAGES.get(index)))
                .map(link -> index.resolveSibling(link).normalize())
                .toList();
        assertThat(PAGES.keySet())
                .filteredOn(page -> page.startsWith("docs") && !page.equals(index))
                .isSubsetOf(linked);
    }

    @Test
    void namesOfClassesAndPackagesOccurInTheCode() {
        var known = new HashSet<>(FOREIGN);
        SOURCES.values().forEach(text -> found(NAME, text).forEach(known::add));
        var unknown = new ArrayList<String>();
        PAGES.forEach((page, text) -> found(CODE, prose(text))
                // Options of the JVM and tests of etcd are no classes.
                .filter(code -> !code.matches("(?s)(-|KVORUM_|Test[A-Z]).*"))
                .flatMap(code -> found(NAME, code.replace(".*", "")))
                .filter(name -> !known.contains(name))
                .forEach(name -> unknown.add(page + ": " + name)));
        assertThat(unknown).as("names that only the pages have").isEmpty();
    }

    /** Anyone could register such an address, and would get our users and their reports of vulnerabilities. */
    @Test
    void noAddressIsInvented() {
        var owned = found(PUBLISHER, Objects.requireNonNull(SOURCES.get(Path.of("pom.xml"))))
                .toList();
        var texts = new TreeMap<>(SOURCES);
        texts.keySet().removeIf(file -> file.toString().matches(".*src.test.*"));
        texts.putAll(PAGES);
        var unknown = new ArrayList<String>();
        texts.forEach((file, text) -> found(ADDRESS, owned.stream().reduce(text, (rest, own) -> rest.replace(own, "")))
                .filter(KNOWN_ADDRESS.asMatchPredicate().negate())
                .forEach(address -> unknown.add(file + ": " + address)));
        assertThat(unknown).as("addresses that the publisher may not own").isEmpty();
    }

    private static String prose(String page) {
        return FENCED.matcher(page).replaceAll("");
    }

    private static Stream<String> found(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1));
    }
}
