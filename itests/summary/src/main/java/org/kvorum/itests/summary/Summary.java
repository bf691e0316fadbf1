// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.summary;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.xml.sax.SAXException;

/**
 * Prints the slowest test classes of a build, and the tests that it has skipped or left out. Maven then prints the time
 * of each module.
 */
public final class Summary {
    private static final int SLOWEST = 15;
    private static final Pattern TEST_SOURCE = Pattern.compile("/src/test/java/org/kvorum/(.*)\\.java$");
    private static final Pattern FULL_TIER = Pattern.compile("(?m)^( *)@(Tag\\(\"full\"|Needs\\()");

    /**
     * The directories from the top of the project to a report, such as
     * {@code bundles/base/NAME/target/surefire-reports/FILE}.
     */
    private static final int DEPTH_MAX = 6;

    private final Map<String, Double> seconds = new TreeMap<>();
    private final Map<String, Set<String>> skippedByReason = new TreeMap<>();
    private int tests;
    private int skipped;

    private Summary() {}

    /**
     * Takes the top directory of the project, the time at which the build began, and whether it ran only the default
     * tier. Ignores older reports.
     */
    public static void main(String[] arguments) throws IOException, ParserConfigurationException, SAXException {
        var begun = Instant.parse(arguments[1]);
        List<Path> reports;
        try (var found = Files.find(
                Path.of(arguments[0]),
                DEPTH_MAX,
                (file, attributes) -> String.valueOf(file.getFileName()).matches("TEST-.*\\.xml")
                        && !attributes.lastModifiedTime().toInstant().isBefore(begun))) {
            reports = found.toList();
        }
        var summary = new Summary();
        var parser = DocumentBuilderFactory.newInstance().newDocumentBuilder();
        for (var report : reports) {
            summary.add(parser.parse(report.toFile()).getDocumentElement());
        }
        summary.print();
        if (Boolean.parseBoolean(arguments[2])) {
            printLeftOut(Path.of(arguments[0]));
        }
    }

    private static void printLeftOut(Path root) throws IOException {
        System.out.println("Left out; ./mvnw -Pfull verify runs them, the tests in Karaf, and Error Prone:");
        try (var bundles = Files.walk(root.resolve("bundles"));
                var others = Files.walk(root.resolve("itests"))) {
            for (var file : Stream.concat(bundles, others).sorted().toList()) {
                var source = TEST_SOURCE.matcher(file.toString());
                var tag = FULL_TIER.matcher(source.find() ? Files.readString(file) : "");
                if (tag.find()) {
                    System.out.println("  " + source.group(1).replace('/', '.')
                            + (tag.group(1).isEmpty() ? "" : " (in part)"));
                }
            }
        }
    }

    private void add(Element suite) {
        var cases = suite.getElementsByTagName("testcase");
        for (int i = 0; i < cases.getLength(); i++) {
            var test = (Element) cases.item(i);
            var name = test.getAttribute("classname").replace("org.kvorum.", "");
            tests++;
            seconds.merge(name, Double.parseDouble(test.getAttribute("time").replace(",", "")), Double::sum);
            if (test.getElementsByTagName("skipped").item(0) instanceof Element skip) {
                skipped++;
                // An assumption has no message, only its exception.
                var reason = skip.hasAttribute("message")
                        ? skip.getAttribute("message")
                        : skip.getTextContent()
                                .strip()
                                .lines()
                                .findFirst()
                                .orElse("")
                                .replaceFirst("^\\S+Exception: ", "");
                skippedByReason.computeIfAbsent(reason, any -> new TreeSet<>()).add(name);
            }
        }
    }

    private void print() {
        System.out.println("The slowest test classes:");
        seconds.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .limit(SLOWEST)
                .forEach(entry -> System.out.printf("%6d s  %s%n", Math.round(entry.getValue()), entry.getKey()));
        System.out.println("Skipped " + skipped + " of " + tests + " tests" + (skipped == 0 ? "." : ":"));
        skippedByReason.forEach(
                (reason, classes) -> System.out.println("  " + reason + "\n      " + String.join(", ", classes)));
    }
}
