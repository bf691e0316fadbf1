// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A directory that looks like a clone after {@code ./mvnw install}. Its {@code mvnw} is the Maven of this build. That
 * takes Kvorum's artifacts from the repository in the target directory, and all others from the local repository of
 * this build.
 */
record Checkout(Path directory) {
    private static final int MINUTES_MAX = 9;
    private static final Pattern EXPECTATION = Pattern.compile("(?m)^(.*?) +# → (.*)$");

    /** Creates the directory again, below the target directory. */
    static Checkout named(String name) throws IOException {
        var directory = setting("scratch").resolve(name);
        Directories.delete(directory);
        // With this directory, Maven does not find the options of this build in a directory above.
        Files.createDirectories(directory.resolve(".mvn"));
        var checkout = new Checkout(directory);
        checkout.script(
                "mvnw",
                "exec '%s' -B -ntp -nsu '-Dmaven.repo.local=%s' '-Dmaven.repo.local.tail=%s' %s \"$@\""
                        .formatted(
                                setting("maven.home").resolve("bin/mvn"),
                                setting("repository.built"),
                                setting("repository.local"),
                                "-Dmaven.repo.local.tail.ignoreAvailability=true" + (isOffline() ? " -o" : "")));
        return checkout;
    }

    void script(String name, String command) throws IOException {
        var file = Files.writeString(directory.resolve(name), "#!/bin/sh\n" + command + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }

    /** Returns a shell for the lines, which ends at the first failure. */
    ProcessBuilder shell(String lines) {
        var builder = new ProcessBuilder("sh", "-ec", lines).directory(directory.toFile());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("MAVEN_OPTS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:MetaspaceSize=256m");
        builder.environment().put("MAVEN_ARGS", "-DargLine=-XX:TieredStopAtLevel=1");
        builder.environment().remove("MAVEN_PROJECTBASEDIR");
        return builder;
    }

    /** Runs lines that must succeed, and returns their output. */
    String run(String lines) throws IOException, InterruptedException {
        var log = Files.createTempFile(directory, "output", ".txt");
        var process = shell(lines)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(process.waitFor(MINUTES_MAX, TimeUnit.MINUTES)).as(lines).isTrue();
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
        var output = Files.readString(log);
        assertThat(process.exitValue()).as("%s%n%s", lines, output).isZero();
        return output;
    }

    /**
     * Runs commands of a page, with the distribution on the path. A line that ends with {@code # → TEXT} must print the
     * text. It is repeated until it does, because a member takes some time to notice a new jar or file.
     */
    String follow(String commands, String clientUrl) throws IOException, InterruptedException {
        var steps = EXPECTATION
                .matcher(commands.replace("http://localhost:2379", clientUrl))
                .replaceAll(line ->
                        Matcher.quoteReplacement("expect " + quote(line.group(1)) + " " + quote(line.group(2))));
        Files.writeString(directory.resolve("page.sh"), """
                export PATH=%s:$PATH ETCDCTL_ENDPOINTS=%s ETCDCTL_DIAL_TIMEOUT=60s ETCDCTL_COMMAND_TIMEOUT=60s
                expect() {
                    local end=$((SECONDS + 180)) output
                    until output=$(eval "$1" 2>&1) && [[ $output == *"$2"* ]]; do
                        if [[ $1 == ./mvnw* ]] || ((SECONDS > end)); then
                            printf '%%s\\n' "$1" "$output" "The command has failed, or its output lacks: $2"
                            exit 1
                        fi
                        sleep 0.5
                    done
                    echo "$output"
                }
                %s
                """.formatted(
                        quote(setting("distribution").resolve("bin").toString()), clientUrl, steps));
        return run("exec bash -e page.sh");
    }

    /** Runs commands that need no member. The running build has done what {@code ./mvnw install} does. */
    String build(String commands) throws IOException, InterruptedException {
        return follow(commands.replaceFirst("./mvnw .*install.*\n", ""), "");
    }

    static String quote(String text) {
        return "'" + text.replace("'", "'\\''") + "'";
    }

    static boolean isOffline() {
        return "offline=true".equals(System.getProperty("network"));
    }

    static Path setting(String name) {
        return Path.of(Objects.requireNonNull(System.getProperty(name), name));
    }
}
