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
     * Takes the top directory of the project, the time at which the build began, and {@code left-out=FILE}, in which
     * the file is empty with {@code -Pfull}. Ignores older reports.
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
        var leftOut = arguments[2].substring(arguments[2].indexOf('=') + 1);
        if (!leftOut.isEmpty()) {
            printLeftOut(Path.of(leftOut));
        }
    }

    private static void printLeftOut(Path list) throws IOException {
        System.out.println("Left out, see " + list + "; ./mvnw -Pfull verify runs them:");
        Files.readAllLines(list).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> line.replace("org.kvorum.", "").replaceFirst("#.*", " (in part)"))
                .distinct()
                .sorted()
                .forEach(name -> System.out.println("  " + name));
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
