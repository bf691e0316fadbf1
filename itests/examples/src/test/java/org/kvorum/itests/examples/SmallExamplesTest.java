// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kvorum.itests.support.FreePorts;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;
import org.kvorum.itests.support.ShortLived;

/** Follows docs/extend/first-plugin.md, the pages that build on it, and the section about JPMS of osgi.md. */
@Tag("full")
@Needs(Program.BASH)
class SmallExamplesTest {
    @Test
    @Needs({Program.BASH, Program.CURL})
    void theFirstPluginListensIsConfiguredAndIsExtended() throws IOException, InterruptedException {
        var page = Page.of("first-plugin.md", "shell");
        var checkout = firstPlugin();

        try (var member = new Member(checkout.directory(), checkout.shell("exec " + page.with("./kvorum")))) {
            var url = member.awaitReady().awaitLine("keeping 10 changes").clientUrl();
            // The listener is attached asynchronously.
            checkout.follow("kvorumctl put app/a b && kvorumctl shell --data-dir demo/data -c changes # → app/a", url);
            checkout.follow(page.with("put app/color"), url);

            checkout.follow(page.with("limit = 3"), url);
            member.awaitLine("keeping 3 changes");

            assertThat(member.log()).noneMatch(line -> line.contains("\"level\":\"debug\""));
            checkout.follow(page.with("logger-levels"), url);
            member.awaitLine("a key has changed");

            addClass(checkout, "in-process.md", "Greeter.java", url);

            var pom = checkout.directory().resolve("examples/first-plugin/pom.xml");
            var spi = Page.of("extension-points.md", "xml").with("org.kvorum.spi");
            Files.writeString(pom, Files.readString(pom).replace("</dependencies>", spi + "</dependencies>"));
            addClass(checkout, "extension-points.md", "Greeting.java", url);
        }
    }

    /** Saves the class that a page shows, and runs the commands of that page. */
    private static void addClass(Checkout checkout, String page, String file, String clientUrl)
            throws IOException, InterruptedException {
        var sources = checkout.directory().resolve("examples/first-plugin/src/main/java/example/changes");
        Files.writeString(sources.resolve(file), Page.of(page, "java " + file).with("@Component"));
        checkout.follow(Page.of(page, "shell").with("./mvnw"), clientUrl);
    }

    @Test
    void theFirstPluginBecomesAClusterSingleton() throws IOException, InterruptedException {
        var checkout = firstPlugin();
        var blocks = Page.of("cluster-services.md", "shell").blocks();
        var commands = String.join(
                "\n",
                "trap 'kill -9 $(jobs -p); wait' EXIT",
                "export ETCD_ELECTION_TIMEOUT=3000 KVORUM_JAVA_OPTS=" + Checkout.quote(ShortLived.JAVA_OPTIONS),
                blocks.get(0),
                // A busy machine must not move the singleton.
                "echo 'ttl = 3600' > trio/conf/org.kvorum.leader-jobs.cfg",
                onFreePorts(String.join("", blocks.subList(1, blocks.size()))),
                "grep -c keeping trio/n1.log trio/n2.log trio/n3.log");

        assertThat(checkout.follow(commands, "")).contains("n1.log:1\ntrio/n2.log:1\ntrio/n3.log:0\n");
    }

    /** Gives the three members of a page different ports of one address, and makes the first the default endpoint. */
    private static String onFreePorts(String commands) {
        var ports = FreePorts.of(6);
        return "client=(0 %d %d %d) peer=(0 %d %d %d)\n"
                        .formatted(ports[0], ports[1], ports[2], ports[3], ports[4], ports[5])
                + "export ETCDCTL_ENDPOINTS=127.0.0.1:${client[1]}\n"
                + commands.replaceAll("127.0.0.(\\$i|\\d):2379", "127.0.0.1:\\${client[$1]}")
                        .replaceAll("127.0.0.(\\$i|\\d):2380", "127.0.0.1:\\${peer[$1]}");
    }

    @Test
    void anApplicationRunsOnTheModulePath() throws IOException, InterruptedException {
        assumeFalse(Checkout.isOffline(), "the project needs libraries that this build does not download");
        var commands = Page.of("osgi.md", "shell").with("--module-path");

        assertThat(checkout("modular", "osgi.md").build("PATH=$JAVA_HOME/bin:$PATH\n" + commands))
                .endsWith("\nhello\n");
    }

    @Test
    void theJobQueueCompilesWithItsOwnPom() throws IOException, InterruptedException {
        var checkout = Checkout.named("recipes");
        Directories.copy(
                Checkout.setting("root").resolve("examples/recipes"),
                checkout.directory().resolve("recipes"));

        checkout.run("./mvnw -f recipes compile");

        assertThat(checkout.directory().resolve("recipes/target/classes/example/recipes/Worker.class"))
                .isNotEmptyFile();
    }

    private static Checkout firstPlugin() throws IOException, InterruptedException {
        var checkout = checkout("first-plugin", "first-plugin.md");
        checkout.script("kvorum", "exec '" + Checkout.setting("distribution").resolve("bin/kvorum") + "' \"$@\"");
        checkout.build(Page.of("first-plugin.md", "shell").with("./mvnw"));
        return checkout;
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
}
