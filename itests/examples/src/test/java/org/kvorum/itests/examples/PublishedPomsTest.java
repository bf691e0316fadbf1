// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Projects that do not inherit Kvorum's POM, made of the snippets of docs/extend/embedding.md. Maven selects their
 * libraries from the published POMs, and an application runs with them.
 */
@Tag("full")
class PublishedPomsTest {
    private static final String VERSION = System.getProperty("kvorum.version");
    private static final String SPRING = "<groupId>org.springframework.boot</groupId><artifactId>%s</artifactId>"
            + "<version>" + System.getProperty("spring.boot.version") + "</version>";

    /** Relocates Netty, and does not merge the service files. */
    private static final String ONE_JAR = """
            <build><plugins><plugin><artifactId>maven-shade-plugin</artifactId><version>3.6.2</version>
            <executions><execution><phase>package</phase><goals><goal>shade</goal></goals></execution></executions>
            <configuration><createDependencyReducedPom>false</createDependencyReducedPom>
            <relocations><relocation><pattern>io.netty</pattern><shadedPattern>own.io.netty</shadedPattern>
            </relocation></relocations></configuration></plugin></plugins></build>
            """;

    private static Checkout checkout = new Checkout(Path.of(""));
    private static String bom = "";

    @BeforeAll
    static void resolve() throws IOException, InterruptedException {
        assumeFalse(Checkout.isOffline(), "the projects need libraries that this build does not download");
        var page = Page.of("embedding.md", "xml");
        bom = page.with("kvorum-bom").replaceFirst("(?<=<version>)[^<]+", VERSION);
        var shaded = page.with("org.kvorum.embed.shaded");
        var embed = shaded.replace(".shaded", "");
        var bundles = embed.replace("embed", "client") + embed.replace("embed", "storage.xodus");
        var jetcd = page.with("jetcd-core");
        assertThat(page.blocks())
                .as("snippets, each of which needs a project here or in TestDependencyTest")
                .hasSize(4);
        var parent = "<parent>" + SPRING.formatted("spring-boot-starter-parent") + "<relativePath/></parent>";
        var spring = "<dependency>" + SPRING.formatted("spring-boot-dependencies")
                + "<type>pom</type><scope>import</scope></dependency>";

        var projects = Map.of(
                "jetcd-first",
                bom + dependencies(jetcd + embed),
                "jetcd-last",
                bom + dependencies(embed + jetcd),
                "spring-parent",
                parent + bom + dependencies(embed + jetcd),
                "spring-last",
                bom.replace("</dependencies>", spring + "</dependencies>") + dependencies(embed + jetcd),
                "spring-first",
                bom.replace("<dependencies>", "<dependencies>" + spring) + dependencies(embed + jetcd),
                "no-bom",
                dependencies(jetcd + embed),
                "shaded-last",
                parent + dependencies(jetcd + bundles + shaded),
                "shaded-first",
                dependencies(shaded + bundles + jetcd),
                "one-jar",
                bom + dependencies(embed) + ONE_JAR);

        checkout = Checkout.named("projects");
        for (var project : projects.entrySet()) {
            write(checkout.directory().resolve(project.getKey()), project.getValue());
        }
        // One run of Maven for all. The list of modules is not their parent.
        write(
                checkout.directory(),
                projects.keySet().stream()
                        .map(name -> "<module>" + name + "</module>")
                        .collect(Collectors.joining("", "<packaging>pom</packaging><modules>", "</modules>")));
        checkout.run("./mvnw org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath"
                + " -Dmdep.outputFile=class.path");
        var javac = ToolProvider.findFirst("javac").orElseThrow();
        var classPath = Files.readString(checkout.directory().resolve("jetcd-first/class.path"));
        var classes = checkout.directory().toString();
        assertThat(javac.run(
                        System.out, System.err, "-cp", classPath, "-d", classes, "src/test/resources/Application.java"))
                .isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"jetcd-first", "jetcd-last", "spring-parent", "spring-last"})
    void withTheBomEverySideOfTheServerAnswers(String project) throws IOException, InterruptedException {
        assertAnswers(run(project));
    }

    /** The application also has the client and an engine, which depend on the original bundles. */
    @ParameterizedTest
    @ValueSource(strings = {"shaded-first", "shaded-last"})
    void theShadedJarNeedsNoBom(String project) throws IOException, InterruptedException {
        assertAnswers(run(project, "xodus"));
    }

    @Test
    void aShadedApplicationRunsOrIsToldToMergeTheServiceFiles() throws IOException, InterruptedException {
        checkout.run("./mvnw -pl one-jar package");
        // Only for jetcd.
        var others = Stream.of(Files.readString(checkout.directory().resolve("jetcd-last/class.path"))
                        .split(":", -1))
                .filter(jar -> !jar.contains("org.kvorum"))
                .collect(Collectors.joining(":"));
        Files.writeString(checkout.directory().resolve("one-jar/class.path"), "one-jar/target/one-jar-1.jar:" + others);

        assertThat(run("one-jar", "memory")).contains("merge the files in META-INF/services");
        assertAnswers(run("one-jar"));
    }

    private static void assertAnswers(String output) {
        assertThat(output)
                .contains("\"health\":\"true\"", "etcd_server_has_leader 1", "\"value\":\"Yg==\"", "\"users\":[\"u\"]");
    }

    @Test
    void theProjectsSeeTheBomAsItIsPublished() {
        assertThat(Checkout.setting("repository.built")
                        .resolve("org/kvorum/kvorum-bom/" + VERSION + "/kvorum-bom-" + VERSION + ".pom"))
                .content()
                .doesNotContain("<parent>");
    }

    @Test
    void withoutTheBomTheStartEndsWithTheSnippetThatIsMissing() throws IOException, InterruptedException {
        assertThat(run("no-bom"))
                .contains("com.google.protobuf:protobuf-java is 3.")
                .containsIgnoringWhitespaces(bom.replaceAll("</?dependenc(ies|yManagement)>", ""));
    }

    @Test
    void behindTheBomOfSpringTheStartEndsWithTheRightOrder() throws IOException, InterruptedException {
        assertThat(run("spring-first")).contains("io.netty:netty-common is 4.1.", "before any other BOM");
    }

    private static String dependencies(String elements) {
        return "<dependencies>" + elements + "</dependencies>";
    }

    private static void write(Path directory, String elements) throws IOException {
        Files.writeString(
                Files.createDirectories(directory).resolve("pom.xml"),
                "<project><modelVersion>4.0.0</modelVersion><groupId>example</groupId><artifactId>"
                        + directory.getFileName() + "</artifactId><version>1</version>" + elements + "</project>");
    }

    private static String run(String project) throws IOException, InterruptedException {
        return run(project, "bbolt");
    }

    private static String run(String project, String engine) throws IOException, InterruptedException {
        return checkout.run("\"$JAVA_HOME/bin/java\" -XX:TieredStopAtLevel=1 -cp \".:$(cat " + project
                + "/class.path)\" Application " + project + "/data " + engine);
    }
}
