// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicContainer.dynamicContainer;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.itests.process.cluster.KvorumCluster;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;

/** Runs the tests of the console's JavaScript in a browser, against the files that a member serves. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Needs(Program.CHROMIUM)
final class ConsoleValuesTest {
    private static final Path SCRIPTS = Path.of("src/test/resources/console");

    private final List<AutoCloseable> started = new ArrayList<>();
    private Browser browser;
    private KvorumCluster cluster;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        browser = Browser.start();
        started.add(browser);
        cluster = KvorumCluster.start(directory, 1);
        started.add(cluster);
        ConsolePages.awaitConsole(cluster.member(0));
        browser.open(cluster.member(0).clientUrl() + "/console/");
        // The page only gives the import map and the security policy; ConsoleTest judges what it logs.
        browser.run("document.body.replaceChildren(); return true");
        browser.errors();
    }

    @AfterAll
    void stop() throws Exception {
        for (var one : started) {
            one.close();
        }
    }

    @TestFactory
    List<DynamicNode> scripts() throws IOException {
        var suites = new ArrayList<DynamicNode>();
        for (var module : List.of("value", "kubernetes", "difference", "editor", "transfer", "verdict")) {
            var script = read("harness.js") + read(module + ".test.js") + "return Object.keys(window.tests[suite]);";
            var names = (List<?>) browser.run(script, module, read("kubernetes.jsonl"));
            assertThat(names).isNotEmpty();
            suites.add(dynamicContainer(
                    module, names.stream().map(name -> dynamicTest(name.toString(), () -> run(module, name)))));
        }
        return suites;
    }

    private void run(String module, Object name) {
        var failure = browser.runAsync("window.tests[arguments[0]][arguments[1]]().then(arguments[2])", module, name);
        assertThat(failure.toString()).as("%s: %s", module, name).isEmpty();
        assertThat(browser.errors()).as("%s: %s", module, name).isEmpty();
    }

    @Test
    void iconsAndFontsHaveFixedAddresses() throws InterruptedException {
        var icon = ConsolePages.request(cluster.member(0), "/console/icons/check.svg");
        assertThat(icon.body()).contains("<svg");
        assertThat(icon.headers().firstValue("Cache-Control")).contains("no-cache");
        assertThat(browser.runAsync("""
                new FontFace('test', 'url(fonts/inter-500.woff2)').load().then(font => font.status, String)
                  .then(arguments[0])""")).isEqualTo("loaded");
    }

    private static String read(String name) throws IOException {
        return Files.readString(SCRIPTS.resolve(name));
    }
}
