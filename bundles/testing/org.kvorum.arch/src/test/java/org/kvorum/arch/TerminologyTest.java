// SPDX-License-Identifier: Apache-2.0
package org.kvorum.arch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Keeps everyday words that stand in for technical terms out of what users read: the Markdown pages, the string
 * literals and type names of the main code, the console, the scripts, and the alerts and dashboards.
 */
final class TerminologyTest {
    private static final Path ROOT = Bundle.ALL.resolve("..").toAbsolutePath().normalize();

    private static final List<Rule> RULES = List.of(
            new Rule("images?", "snapshot")
                    // These pages are about the container image.
                    .exceptIn(
                            "(docs/(start/install|start/helm|operate/kubernetes|internals/releasing)|distro/helm/README)\\.md")
                    // A container image, the path of a picture, or a property of CSS.
                    .exceptNear("container|docker|\\boci\\b|helm|/image|images?/|(mask|background)-image"),
            new Rule("moments?", "point in time, recovery target"),
            new Rule("proofs?|proven|on trial|trial restores?", "verification, verified, test restore"),
            new Rule("founders?|founding|founded", "initial member, bootstrap"),
            new Rule("(un)?damage[ds]?", "corruption, corrupt"),
            new Rule("(sets?|setting) aside", "quarantine"),
            new Rule("idle members?", "recovering member"),
            new Rule("vacancy|vacancies", "pending replacement"),
            new Rule("duty|duties|upkeep", "maintenance task"),
            new Rule("witness(es)?", "status source"),
            new Rule("hand(s|ed|ing)? over|handovers?", "transfer leadership"),
            new Rule("rehears(als?|es?|ed)", "training run"),
            new Rule("patience", "timeout"),
            new Rule("verbs?", "subcommand"),
            new Rule("folders?", "directory").exceptNear("Zstd Temp Folder"), // a property of zstd-jni
            new Rule("blanks", "spaces"),
            new Rule("strangers?", "unauthenticated client"),
            new Rule("for good", "permanently"),
            new Rule("anew", "again"),
            new Rule("all the same", "anyway"),
            new Rule("mend(s|ed)?", "fix"),
            new Rule("ports? for (peers|clients)", "peer port, client port"),
            new Rule("syncs? of (the|its) log", "WAL fsync"),
            new Rule("time of a (read|write)", "latency"));

    private static final Pattern SKIPPED = Pattern.compile("target|.*\\.etcd|\\.(?!github).*");
    private static final Pattern MAIN_CODE = Pattern.compile("bundles/.*/src/main/java/.*\\.java");
    private static final Pattern TEXT = Pattern.compile(
            ".*\\.md|bundles/.*/src/main/resources/.*\\.(js|html|css)|distro/(bin|lib|conf|monitoring)/.*");

    /** Comments and characters are matched too, so that a quotation mark in them starts no string. */
    private static final Pattern TOKEN = Pattern.compile("\"\"\"(?s:.*?)\"\"\""
            + "|\"(?:\\\\.|[^\"\\\\\\n])*+\"(?:\\s*+\\+\\s*+\"(?:\\\\.|[^\"\\\\\\n])*+\")*+"
            + "|'(?:\\\\.|[^'\\\\\\n])++'"
            + "|//[^\\n]*+"
            + "|/\\*(?s:.*?)\\*/"
            + "|\\b(?:class|interface|enum|record) [A-Z]\\w*+");

    private static final Pattern CONCATENATION = Pattern.compile("\"\\s*\\+\\s*\"");
    private static final Pattern WORD_BREAK = Pattern.compile("(?<=[a-z])(?=[A-Z])|_|\\\\n|\\s+");

    @Test
    void usersReadOnlyStandardTerms() throws IOException {
        var files = read();
        assertThat(files).containsKey("README.md");
        assertThat(files.keySet())
                .anyMatch(path -> path.endsWith("/Setting.java"))
                .anyMatch(path -> path.endsWith("/app.js"));

        var found = new ArrayList<String>();
        files.forEach((path, text) -> found.addAll(violations(path, text)));
        assertThat(found).as("non-standard terms").isEmpty();
    }

    @Test
    void findsWordsInPagesFlagsAndMetrics() {
        assertThat(violations("a.md", "It is gone for\ngood."))
                .singleElement()
                .asString()
                .contains("a.md", "for good", "permanently");
        assertThat(violations("a.md", "`--backup-image-interval`, `kvorum_backup_proof_age`"))
                .hasSize(2);
    }

    @Test
    void findsWordsInLiteralsAndTypeNamesButNotInComments() {
        assertThat(violations("A.java", """
                        // A " and a folder.
                        record DamagedStore(String verb) {
                            static final String TEXT = "it was set" + " aside";
                        }
                        """))
                .satisfiesExactly(
                        first -> assertThat(first).contains("'Damaged'"),
                        second -> assertThat(second).contains("'set aside'"));
    }

    @Test
    void acceptsContainerImagesAndLongerWords() {
        assertThat(violations("a.md", "The container image has a verbose command."))
                .isEmpty();
    }

    private static List<String> violations(String path, String content) {
        var text = WORD_BREAK
                .matcher(path.endsWith(".java") ? literalsAndTypeNames(content) : content)
                .replaceAll(" ");
        return RULES.stream()
                .flatMap(rule -> rule.violations(path, text).stream())
                .toList();
    }

    private static String literalsAndTypeNames(String java) {
        return TOKEN.matcher(java)
                .results()
                .map(MatchResult::group)
                .filter(token -> !token.startsWith("/") && !token.startsWith("'"))
                .map(token -> CONCATENATION.matcher(token).replaceAll(""))
                .collect(Collectors.joining(" | "));
    }

    private static Map<String, String> read() throws IOException {
        var files = new TreeMap<String, String>();
        Files.walkFileTree(ROOT, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                return !directory.equals(ROOT)
                                && SKIPPED.matcher(directory.getFileName().toString())
                                        .matches()
                        ? FileVisitResult.SKIP_SUBTREE
                        : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                var path = ROOT.relativize(file).toString();
                if (attributes.isRegularFile()
                        && (MAIN_CODE.matcher(path).matches()
                                || TEXT.matcher(path).matches())) {
                    files.put(path, Files.readString(file));
                }
                return FileVisitResult.CONTINUE;
            }
        });
        return files;
    }

    /**
     * Words to avoid, and the terms to use instead.
     *
     * @param paths the files in which the words have another, standard meaning
     * @param context what shows, close to the words, that they have such a meaning
     */
    private record Rule(Pattern words, String instead, Pattern paths, Pattern context) {
        private static final Pattern NOTHING = Pattern.compile("(?!)");
        private static final int CONTEXT_CHARS = 80;

        Rule(String words, String instead) {
            this(Pattern.compile("(?i)\\b(" + words.replace(" ", "[ -]") + ")\\b"), instead, NOTHING, NOTHING);
        }

        Rule exceptIn(String regex) {
            return new Rule(words, instead, Pattern.compile(regex), context);
        }

        Rule exceptNear(String regex) {
            return new Rule(words, instead, paths, Pattern.compile("(?i)" + regex));
        }

        List<String> violations(String path, String text) {
            if (paths.matcher(path).matches()) {
                return List.of();
            }
            return words.matcher(text)
                    .results()
                    .filter(match -> !context.matcher(around(text, match)).find())
                    .map(match ->
                            "%s: '%s' (use: %s) in: %s".formatted(path, match.group(), instead, around(text, match)))
                    .toList();
        }

        private static String around(String text, MatchResult match) {
            return text.substring(
                    Math.max(0, match.start() - CONTEXT_CHARS), Math.min(text.length(), match.end() + CONTEXT_CHARS));
        }
    }
}
