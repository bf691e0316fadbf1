// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;

/** The JUnit extension is one dependency that changes no library of the application, with Maven and with Gradle. */
@Tag("full")
class TestDependencyTest {
    @Test
    void springBootKeepsItsLibraries() throws IOException, InterruptedException {
        var checkout = twice(
                "spring-boot",
                "pom.xml",
                Page.of("embedding.md", "xml").with("org.kvorum.junit").indent(4));
        Files.writeString(checkout.directory().resolve("pom.xml"), """
                <project><modelVersion>4.0.0</modelVersion><groupId>example</groupId><artifactId>both</artifactId>
                <version>1</version><packaging>pom</packaging>
                <modules><module>with</module><module>without</module></modules></project>
                """);
        var list = " org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath -Dmdep.outputFile=";

        assertThat(checkout.run("./mvnw test" + list + "test.path"))
                .contains("Tests run: 2, Failures: 0, Errors: 0, Skipped: 0")
                .containsOnlyOnce("Netty started on port");
        checkout.run("./mvnw -DincludeScope=runtime" + list + "main.path");
        assertOnlyKvorumIsAdded(checkout.directory());
    }

    @Test
    @Needs(Program.GRADLE)
    void gradleProjectKeepsItsLibraries() throws IOException, InterruptedException {
        var checkout = twice(
                "gradle", "build.gradle", Page.of("embedding.md", "groovy").with("org.kvorum.junit"));
        Files.writeString(checkout.directory().resolve("settings.gradle"), "include('with', 'without')");
        Files.writeString(checkout.directory().resolve("build.gradle"), """
                subprojects { each ->
                    tasks.register('paths') {
                        doLast {
                            each.file('main.path').text = each.configurations.runtimeClasspath.asPath
                            each.file('test.path').text = each.configurations.testRuntimeClasspath.asPath
                        }
                    }
                }
                """);

        checkout.run("JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1 '%s' --no-daemon '-Dmaven.repo.local=%s' test paths"
                .formatted(Program.GRADLE.path(), Checkout.setting("repository.built")));
        assertThat(checkout.directory().resolve("with/build/test-results/test/TEST-example.greeting.GreetingTest.xml"))
                .content()
                .contains("tests=\"2\" skipped=\"0\" failures=\"0\"");
        assertOnlyKvorumIsAdded(checkout.directory());
    }

    @Test
    void aModuleThatRequiresTheClientIsToldToTestOnTheClassPath() throws IOException, InterruptedException {
        assumeFalse(Checkout.isOffline(), "the project needs libraries that this build does not download");
        var checkout = Checkout.named("module");
        var junit = Page.of("embedding.md", "xml").with("org.kvorum.junit");
        var client = junit.replace("org.kvorum.junit", "org.kvorum.client").replace("<scope>test</scope>", "");
        var files = Map.of(
                "pom.xml",
                """
                <project><modelVersion>4.0.0</modelVersion><groupId>example</groupId><artifactId>module</artifactId>
                <version>1</version><properties><maven.compiler.release>25</maven.compiler.release></properties>
                <dependencies>CLIENTS<dependency><groupId>org.junit.jupiter</groupId>
                <artifactId>junit-jupiter</artifactId><version>JUPITER</version><scope>test</scope></dependency>
                </dependencies></project>
                """.replace("CLIENTS", client + junit)
                        .replace("JUPITER", Test.class.getPackage().getImplementationVersion()),
                "src/main/java/module-info.java",
                "module example { requires org.kvorum.client; }",
                "src/main/java/example/Application.java",
                "package example; class Application {}",
                "src/test/java/example/StartTest.java",
                """
                package example;
                @org.kvorum.junit.KvorumTest
                class StartTest { @org.junit.jupiter.api.Test void starts(java.net.URI endpoint) {} }
                """);
        for (var file : files.entrySet()) {
            var path = checkout.directory().resolve(file.getKey());
            Files.createDirectories(path.getParent());
            Files.writeString(path, file.getValue());
        }

        assertThat(checkout.run("./mvnw test -Dmaven.test.failure.ignore"))
                .contains("<useModulePath>false</useModulePath>")
                .doesNotContain("IllegalAccessError");
        assertThat(checkout.run("./mvnw test -Dsurefire.useModulePath=false"))
                .contains("Tests run: 1, Failures: 0, Errors: 0");
    }

    /** Copies an example to {@code with}, and its build file without the dependency to {@code without}. */
    private static Checkout twice(String example, String buildFile, String dependency) throws IOException {
        assumeFalse(Checkout.isOffline(), "the project needs libraries that this build does not download");
        var checkout = Checkout.named(example);
        var with = checkout.directory().resolve("with");
        Directories.copy(Checkout.setting("root").resolve("examples").resolve(example), with);
        var text = Files.readString(with.resolve(buildFile));
        assertThat(text).contains(dependency);
        Files.writeString(
                Files.createDirectory(with.resolveSibling("without")).resolve(buildFile),
                text.replace(dependency, "").replace("example.shop", "without"));
        return checkout;
    }

    private static void assertOnlyKvorumIsAdded(Path directory) throws IOException {
        assertThat(jars(directory.resolve("with/main.path")))
                .isEqualTo(jars(directory.resolve("without/main.path")))
                .anyMatch(jar -> jar.contains("netty-common-"))
                .anyMatch(jar -> jar.contains("protobuf-java-"));
        var before = jars(directory.resolve("without/test.path"));
        // Gradle selects the newest version of a library.
        var added = jars(directory.resolve("with/test.path")).stream()
                .filter(jar -> !before.contains(jar) && !jar.contains("slf4j-api-"))
                .toList();
        assertThat(added).hasSize(2);
        for (var jar : added) {
            try (var zip = new ZipFile(jar)) {
                assertThat(zip.stream().filter(entry -> !entry.isDirectory()).map(ZipEntry::getName))
                        .allMatch(name -> name.matches("(META-INF/(services|maven)/)?org.kvorum.*|module-info.class"
                                + "|META-INF/(MANIFEST.MF|LICENSE|NOTICE|licenses/.*)"));
            }
        }
    }

    private static List<String> jars(Path file) throws IOException {
        return List.of(Files.readString(file).split(File.pathSeparator, -1));
    }
}
