// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Follows docs/extend/first-plugin.md, and the section about JPMS of docs/extend/osgi.md. */
@Tag("full")
class SmallExamplesTest {
    @Test
    void theFirstPluginListensHasACommandAndIsConfigured() throws IOException, InterruptedException {
        var page = Page.of("first-plugin.md", "shell");
        var checkout = checkout("first-plugin", "first-plugin.md");
        var bin = Checkout.setting("distribution").resolve("bin");
        checkout.script("kvorum", "exec '" + bin.resolve("kvorum") + "' \"$@\"");
        checkout.run(afterInstall(page.with("./mvnw")));
        var path = "export PATH='" + bin + "':$PATH\n";

        try (var member = new Member(checkout.directory(), checkout.shell("exec " + page.with("./kvorum")))) {
            member.awaitReady().awaitLine("keeping 10 changes");
            // The listener is attached, and then called, asynchronously.
            String shown = "";
            for (int i = 0; i < 50 && !shown.contains("PUT app/color"); i++) {
                shown = checkout.run(path + page.with("put app/color"));
            }
            assertThat(shown).startsWith("OK\nPUT app/color\n");

            checkout.run(page.with("limit = 3"));
            member.awaitLine("keeping 3 changes");

            assertThat(member.log()).noneMatch(line -> line.contains("\"level\":\"debug\""));
            checkout.run(path + page.with("logger-levels"));
            member.awaitLine("a key has changed");
        }
    }

    @Test
    void anApplicationRunsOnTheModulePath() throws IOException, InterruptedException {
        assumeFalse(Checkout.isOffline(), "the project needs libraries that this build does not download");
        var commands = afterInstall(Page.of("osgi.md", "shell").with("--module-path"));

        assertThat(checkout("modular", "osgi.md").run("PATH=$JAVA_HOME/bin:$PATH\n" + commands))
                .endsWith("\nhello\n");
    }

    /** Copies an example, after checking that its page shows the real code. */
    private static Checkout checkout(String example, String page) throws IOException {
        var checkout = Checkout.named(example);
        var directory = Path.of("examples", example);
        Directories.copy(
                Checkout.setting("root").resolve(directory),
                checkout.directory().resolve(directory));
        var code = new StringBuilder();
        try (var files = Files.walk(checkout.directory().resolve(directory).resolve("src"))) {
            for (var file : files.filter(Files::isRegularFile).toList()) {
                code.append(Files.readString(file));
            }
        }
        assertThat(code).contains(Page.of(page, "java").blocks());
        return checkout;
    }

    /** The running build has done what the first line does. */
    private static String afterInstall(String commands) {
        return commands.replaceFirst("./mvnw .*install.*\n", "");
    }
}
