// SPDX-License-Identifier: Apache-2.0
package org.kvorum.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.member.KvorumBuild;
import org.kvorum.itests.support.Needs;
import org.kvorum.itests.support.Program;

/** Runs the real script and the real launcher with only PATH in the environment, and without bundles. */
@Tag("process")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs /proc and the commands of Linux")
@Tag("full")
class ScriptTest {
    /** Surefire runs the tests of a module in the module's directory. */
    private static final Path PARTS = Path.of("../../../distro/lib");

    private static final Path SCRIPT = Path.of("../../../distro/bin/kvorum");

    @TempDir
    private static Path home;

    private record Ended(int status, String out, String err) {}

    @BeforeAll
    static void assemble() throws IOException {
        Files.createDirectories(home.resolve("bundle"));
        Files.createDirectories(home.resolve("lib"));
        Files.writeString(home.resolve("lib/build"), "test\n");
        var bin = Files.createDirectories(home.resolve("bin"));
        for (var name : List.of("kvorum", "kvorumctl", "kvorumutl")) {
            Files.copy(
                    SCRIPT.resolveSibling(name), bin.resolve(name), java.nio.file.StandardCopyOption.COPY_ATTRIBUTES);
        }
        try (var parts = Files.walk(PARTS)) {
            for (var part : parts.skip(1).toList()) {
                Files.copy(part, home.resolve("lib").resolve(PARTS.relativize(part)));
            }
        }
        var script = bin.resolve("kvorum");
        Files.writeString(script, Files.readString(script).replace("@BUILD@", KvorumBuild.CURRENT.text()));
        Files.createSymbolicLink(home.resolve("etcd"), bin.resolve("kvorum"));
        var classes = new ArrayList<String>();
        for (var entry : System.getProperty("java.class.path").split(java.io.File.pathSeparator, -1)) {
            classes.add(Path.of(entry).toUri().toString());
        }
        var manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(Attributes.Name.MAIN_CLASS, "org.kvorum.launcher.Start");
        manifest.getMainAttributes().put(Attributes.Name.CLASS_PATH, String.join(" ", classes));
        new JarOutputStream(Files.newOutputStream(home.resolve("lib/kvorum.jar")), manifest).close();
    }

    @AfterEach
    void deleteJvmCaches() throws Exception {
        assertThat(new ProcessBuilder("rm", "-rf", home + "/lib/cache").start().waitFor())
                .isZero();
    }

    private static Ended run(Map<String, String> environment, String... args) throws Exception {
        return finish(start(home.resolve("etcd"), environment, args));
    }

    private static Process start(Path program, Map<String, String> environment, String... args) throws IOException {
        var command = new ArrayList<>(List.of(program.toString()));
        command.addAll(List.of(args));
        var builder = new ProcessBuilder(command).directory(home.toFile());
        var path = System.getenv().getOrDefault("PATH", "/usr/bin:/bin");
        builder.environment().clear();
        builder.environment().put("PATH", path);
        builder.environment().putAll(environment);
        return builder.redirectOutput(home.resolve("out").toFile())
                .redirectError(home.resolve("err").toFile())
                .start();
    }

    private static Ended finish(Process process) throws Exception {
        assertThat(process.waitFor(5, TimeUnit.MINUTES)).isTrue();
        return new Ended(
                process.exitValue(), Files.readString(home.resolve("out")), Files.readString(home.resolve("err")));
    }

    @Test
    void testsOfOptimizedCodeUseTheOptionsOfTheScript() throws Exception {
        var top = Path.of("../../..");
        var option = Pattern.compile("-XX:[\\w+=-]+");
        var inPom =
                Files.readString(top.resolve("pom.xml")).replaceAll("(?s)^.*<test.launcher>|</test.launcher>.*", "");
        var inScript = Files.readString(PARTS.resolve("jvm/kvorum.options"))
                        .replaceAll("(?s)^.*ScriptTest compares", "")
                + Files.readString(PARTS.resolve("jvm/all.options")).replaceAll("(?s)^.*ScriptTest compares", "");

        assertThat(option.matcher(inPom).results().map(MatchResult::group))
                .isNotEmpty()
                .containsExactlyElementsOf(option.matcher(inScript)
                        .results()
                        .map(MatchResult::group)
                        .toList());
    }

    @Test
    void theVersionIsThatOfTheLauncherAndNeedsNoJdk() throws Exception {
        var ended = run(Map.of("KVORUM_JAVA_HOME", "/nonexistent"), "--version");

        assertThat(ended)
                .isEqualTo(new Ended(
                        0, VersionText.text(System.getProperty("os.name"), System.getProperty("os.arch")), ""));
        assertThat(ended.out()).startsWith("etcd Version: 3.7.5\nGit SHA: ");
    }

    @Test
    void helpListsEveryFlag() throws Exception {
        var ended = run(Map.of(), "--help");

        assertThat(ended.status()).isZero();
        assertThat(ended.out()).contains("\nMember:\n", "  --listen-client-urls 'http://localhost:2379'\n");
        assertThat(ended.err()).startsWith("Usage:\n").contains("kvorum create-caches");
    }

    @Test
    void anUnknownFlagExitsWithTwo() throws Exception {
        var ended = run(Map.of(), "--frob");

        assertThat(ended.status()).isEqualTo(2);
        assertThat(ended.err()).startsWith("flag provided but not defined: -frob\nUsage:\n");
        assertThat(ended.out()).isEmpty();
    }

    @Test
    void aFlagAndItsVariableTogetherExitWithOneAndALogLine() throws Exception {
        var ended = run(Map.of("ETCD_NAME", "a"), "--name=b");

        assertThat(ended.status()).isEqualTo(1);
        assertThat(ended.err().lines())
                .allMatch(line -> line.startsWith("{\"level\":\"") && line.endsWith("}"))
                .last()
                .asString()
                .contains("\"level\":\"fatal\"", "conflicting environment variable is shadowed");
    }

    @Test
    void nonAsciiArgumentsWorkInAnyLocale() throws Exception {
        var ended = run(Map.of("LC_ALL", "C"), "--warning-unary-request-duration=1µs", "--name=µ", "x");

        assertThat(ended.status()).isEqualTo(1);
        assertThat(ended.err()).contains("\"--name=µ\"").contains("\\\"x\\\" is not a valid flag");
    }

    /** Prints its arguments, and writes the files of a training run. */
    private static final String TRAINING_JDK = """
            eval "set -- $JDK_JAVA_OPTIONS \\"\\$@\\""
            while [ $# -gt 0 ]; do
                case $1 in
                env) exec "$@" ;;
                -XX:AOTMode=create) creates=yes ;;
                -XX:AOTMode=on) [ ! -e "$0.rejects" ] || exit 1 ;;
                -XX:AOTCache=*) [ -z "$creates" ] || echo made >"${1#*=}" ;;
                esac
                printf '%s\\n' "$1"
                shift
            done""";

    private static Process createCaches(Path jdk) throws IOException {
        return start(home.resolve("etcd"), Map.of("KVORUM_JAVA_HOME", jdk.toString()), "create-caches");
    }

    private static String argumentsOf(String program, Map<String, String> variables) throws Exception {
        var ended = finish(start(home.resolve("bin").resolve(program), variables));
        assertThat(ended.err()).isEmpty();
        return ended.out();
    }

    private static Path jvmCaches(String release) throws IOException {
        return home.toRealPath().resolve("lib/cache/test-" + release);
    }

    @ParameterizedTest
    @ValueSource(strings = {"kvorum", "kvorumctl", "kvorumutl"})
    void aStartCreatesNoJvmCache(String program, @TempDir Path jdk) throws Exception {
        fakeJdk(jdk, 25, "echo started >>\"$0.starts\"; echo \"$@\"");

        assertThat(argumentsOf(program, Map.of("KVORUM_JAVA_HOME", jdk.toString(), "KVORUM_CACHE_DIR", "/dev/null")))
                .contains("-jar")
                .doesNotContain("AOT");
        assertThat(jdk.resolve("bin/java.starts")).hasContent("started");
        assertThat(home.resolve("lib/cache")).doesNotExist();
    }

    /** The start has no writable directory, as in a container with a read-only file system. */
    @ParameterizedTest
    @ValueSource(ints = {25, 99})
    void oneCommandCreatesTheCachesOfAllPrograms(int version, @TempDir Path jdk) throws Exception {
        fakeJdk(jdk, version, TRAINING_JDK);
        var ended = finish(createCaches(jdk));
        assertThat(ended.status()).as(ended.err()).isZero();
        assertThat(ended.out()).isEmpty();

        var variables = new HashMap<>(Map.of("KVORUM_JAVA_HOME", jdk.toString(), "KVORUM_CACHE_DIR", "/dev/null"));
        var prefix = "-XX:AOTCache=" + jvmCaches("" + version);
        assertThat(argumentsOf("kvorum", variables)).contains(prefix + "/kvorum.aot");
        assertThat(argumentsOf("kvorumutl", variables)).contains(prefix + "/kvorum.aot");
        assertThat(argumentsOf("kvorumctl", variables)).contains(prefix + "/kvorumctl.aot");
        for (var name : List.of("ETCDCTL_ENDPOINTS", "ETCDCTL_CACERT", "ETCDCTL_CERT")) {
            var secure = new HashMap<>(variables);
            secure.put(name, name.endsWith("CERT") ? "file" : "https://host:2379");
            assertThat(argumentsOf("kvorumctl", secure)).contains(prefix + "/kvorumctl-tls.aot");
        }
        variables.put("KVORUM_ARCHIVE", "no");
        assertThat(argumentsOf("kvorum", variables)).doesNotContain(prefix);
    }

    @Test
    void aMemberGetsNoCacheForOptionsThatForbidIt(@TempDir Path jdk) throws Exception {
        fakeJdk(jdk, 25, TRAINING_JDK);
        var ended = run(Map.of("KVORUM_JAVA_HOME", jdk.toString(), "KVORUM_JAVA_OPTS", "-XX:+UseZGC"), "create-caches");

        assertThat(ended.status()).isZero();
        assertThat(ended.err()).containsOnlyOnce("cannot be used with these JVM options");
        assertThat(jvmCaches("25").resolve("kvorum.aot")).doesNotExist();
        assertThat(jvmCaches("25").resolve("kvorumctl.aot")).exists();
    }

    @Test
    void theAotCacheIsUsedOnlyWithItsJdkAndWithOptionsThatAllowIt(@TempDir Path jdk) throws Exception {
        fakeJdk(jdk, 25, TRAINING_JDK);
        assertThat(finish(createCaches(jdk)).status()).isZero();
        var caches = jvmCaches("25");

        var variables = new HashMap<>(Map.of("KVORUM_JAVA_HOME", jdk.toString(), "KVORUM_CACHE_DIR", "/dev/null"));
        assertThat(run(variables).out()).contains("-XX:AOTCache=" + caches);

        variables.put("KVORUM_JAVA_OPTS", "-javaagent:agent.jar");
        assertThat(run(variables).out()).contains("-jar").doesNotContain("AOT", "aot.options");

        variables.remove("KVORUM_JAVA_OPTS");
        Files.writeString(jdk.resolve("release"), "JAVA_VERSION=\"25.0.1\"\n");
        assertThat(run(variables).out()).contains("-jar").doesNotContain("lib/cache");
    }

    @Test
    void theCommandKeepsValidCachesAndReplacesTheOthers(@TempDir Path jdk) throws Exception {
        fakeJdk(jdk, 25, TRAINING_JDK);
        var otherBuild = Files.createDirectories(home.resolve("lib/cache/old-25"));
        var otherUpdate = Files.createDirectories(jvmCaches("25.0.1"));
        var otherJdk = Files.createDirectories(jvmCaches("26"));
        assertThat(finish(createCaches(jdk)).err()).hasLineCount(3);
        assertThat(List.of(otherBuild, otherUpdate)).noneMatch(Files::exists);
        assertThat(otherJdk).exists();
        var cache = Files.writeString(jvmCaches("25").resolve("kvorum.aot"), "earlier");

        assertThat(finish(createCaches(jdk))).isEqualTo(new Ended(0, "", ""));
        assertThat(cache).hasContent("earlier");

        Files.createFile(jdk.resolve("bin/java.rejects"));
        assertThat(finish(createCaches(jdk)).status()).isZero();
        assertThat(cache).hasContent("made");
    }

    @Test
    void aTrainingRunThatFailsNamesItsLogAndIsTriedAgain(@TempDir Path jdk) throws Exception {
        fakeJdk(jdk, 25, "echo reason; exit 1");

        for (int attempt = 0; attempt < 3; attempt++) {
            var ended = finish(createCaches(jdk));
            assertThat(ended.status()).isOne();
            assertThat(ended.err()).contains("the training run failed", "/kvorum.aot.log");
            assertThat(ended.err().lines()).allMatch(line -> line.startsWith("{\"level\":"));
        }
        assertThat(jvmCaches("25").resolve("kvorum.aot.log")).hasContent("reason");
        assertThat(jvmCaches("25"))
                .isDirectoryNotContaining(file -> !file.toString().endsWith(".log"));
    }

    /** The real JVM stands for a later one, and an unknown option for one that it has removed. */
    @ParameterizedTest
    @CsvSource({"25, 1", "26, 0"})
    void onlyALaterJdkIgnoresUnknownOptions(int version, int status, @TempDir Path jdk) throws Exception {
        fakeJdk(jdk, version, "exec '" + System.getProperty("java.home") + "/bin/java' \"$@\"");
        var variables = Map.of(
                "KVORUM_JAVA_HOME",
                jdk.toString(),
                "KVORUM_CACHE_DIR",
                "/dev/null",
                "KVORUM_JAVA_OPTS",
                "-XX:+Removed");

        assertThat(run(variables, "--help").status()).isEqualTo(status);
    }

    @Test
    void aSignalEndsTheCommandAndItsTrainingRun(@TempDir Path jdk) throws Exception {
        fakeJdk(jdk, 25, "echo $$ >\"$0.new\"; mv \"$0.new\" \"$0.pid\"; exec sleep 600");
        var process = createCaches(jdk);
        var pid = jdk.resolve("bin/java.pid");
        while (!Files.exists(pid)) {
            assertThat(process.waitFor(10, TimeUnit.MILLISECONDS)).isFalse();
        }

        process.destroy();

        assertThat(finish(process).status()).isEqualTo(143);
        assertThat(ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())))
                .isEmpty();
        assertThat(jvmCaches("25")).isDirectoryNotContaining(Files::isDirectory);
    }

    /** Uses the JDK's own class-data cache, which is valid for any class path. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCorruptCacheOnlyCostsTime(boolean truncated) throws Exception {
        var jdk = Path.of(System.getProperty("java.home"));
        var original = jdk.resolve("lib/server/classes_coh.jsa");
        assumeTrue(Files.exists(original), "this JDK has no class-data cache");
        var bytes = Files.readAllBytes(original);
        Arrays.fill(bytes, bytes.length / 8, bytes.length / 2, (byte) 0x55);
        var caches = Files.createDirectories(jvmCaches(System.getProperty("java.version")));
        Files.write(caches.resolve("kvorum.aot"), truncated ? Arrays.copyOf(bytes, bytes.length / 8) : bytes);

        var ended = run(Map.of("KVORUM_JAVA_HOME", jdk.toString()), "--help");

        assertThat(ended.status()).isZero();
        assertThat(ended.err()).startsWith("Usage:\n");
    }

    /**
     * Runs shell commands in a new directory, and then a member with its {@code a/cache}, and with a JDK that prints
     * its arguments.
     *
     * @param commands {@code other} runs a command as another user, and {@code $as} is put before the program
     */
    private static String withCacheAfter(Path directory, String commands) throws Exception {
        fakeJdk(directory.resolve("jdk"), 25, "echo \"$@\"");
        var script = """
                other() { setpriv --reuid=4711 --regid=4711 --clear-groups "$@"; }
                umask 022; chmod -R go+rX . "$0"; mkdir -p a/cache elsewhere; echo precious >victim; own=a/cache/test-25; as=
                plant() { $1 mkdir -p $own; $1 ln -s "$PWD/victim" $own/beginning; }
                %s
                export KVORUM_JAVA_HOME=$PWD/jdk KVORUM_CACHE_DIR=$PWD/a/cache
                $as "$0/bin/kvorum"
                """.formatted(commands);
        var process = new ProcessBuilder("sh", "-ec", script, home.toRealPath().toString())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }

    private static void assertCacheIsRefused(Path directory, String commands) throws Exception {
        assertThat(withCacheAfter(directory, commands))
                .contains("other users can write to it", "-Dkvorum.cache=/dev/null/");
        assertThat(directory.resolve("victim")).hasContent("precious");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {":", "chmod 1777 a", "chmod 1777 a/cache", "mv a/cache elsewhere; ln -s ../elsewhere/cache a"})
    void aPrivateCacheIsUsed(String change, @TempDir Path directory) throws Exception {
        assertThat(withCacheAfter(directory, "plant; chmod 700 $own; " + change))
                .containsPattern("-Dkvorum.cache=\\S+/(a|elsewhere)/cache/test-25 ")
                .doesNotContain("warn");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "chmod 777 a",
                "chmod 775 a/cache",
                "chmod 1777 $own",
                "chmod 755 $own",
                "mv a/cache elsewhere; ln -s ../elsewhere/cache a; chmod 777 elsewhere"
            })
    void aCacheThatOthersCanWriteToIsNotUsed(String change, @TempDir Path directory) throws Exception {
        assertCacheIsRefused(directory, "plant; chmod 700 $own; " + change);
    }

    @Test
    void noDirectoryIsCreatedBehindALinkToAnUnsafePlace(@TempDir Path directory) throws Exception {
        assertCacheIsRefused(directory, "mv a/cache elsewhere; ln -s ../elsewhere/cache a; chmod 777 elsewhere");
        assertThat(directory.resolve("elsewhere/cache")).isEmptyDirectory();
    }

    @ParameterizedTest
    @EnabledIfSystemProperty(
            named = "user.name",
            matches = "root",
            disabledReason = "only root can act as another user")
    @ValueSource(
            strings = {
                "chown 4711 a/cache; plant other",
                "chmod 1777 a/cache; plant other; other chmod 700 $own",
                "plant; chmod 700 $own; chown 4711 a",
                "chmod 1777 a; rmdir a/cache; other ln -s ../elsewhere a/cache"
            })
    @Needs(Program.SETPRIV)
    void theCacheOfAnotherUserIsNotUsed(String commands, @TempDir Path directory) throws Exception {
        assertCacheIsRefused(directory, commands);
        assertThat(directory.resolve("elsewhere")).isEmptyDirectory();
    }

    /** As in the image. */
    @Test
    @EnabledIfSystemProperty(
            named = "user.name",
            matches = "root",
            disabledReason = "only root can act as another user")
    @Needs(Program.SETPRIV)
    void everyUserHasACacheInAStickyDirectory(@TempDir Path directory) throws Exception {
        assertThat(withCacheAfter(directory, "chmod 1777 a/cache; plant; as=other"))
                .contains("-Dkvorum.cache=" + directory.toRealPath() + "/a/cache/kvorum-4711/test-25")
                .doesNotContain("other users");
    }

    /** Runs commands in a directory with a copy of the scripts, which does not find the JDKs of this machine. */
    private static String isolated(Path directory, String commands) throws Exception {
        var script = """
                cd "$1"; umask 022; mkdir kvorum path; cp -R "$0/bin" "$0/lib" kvorum
                sed '/for jdk in/s, /, /nonexistent/,g' "$0/lib/jdk.sh" >kvorum/lib/jdk.sh
                program() { printf '#!/bin/sh\\n%s\\n' "$2" >"$1"; chmod +x "$1"; }
                jdk() {
                    jdk=$PWD/$2/$1; mkdir -p "$jdk/bin"; echo "JAVA_VERSION=\\"$1\\"" >"$jdk/release"
                    program "$jdk/bin/java" "echo $1 \\"\\$@\\""
                }
                installed() { for version; do jdk "$version" .sdkman/candidates/java; done; }
                variable() { jdk "$2" own; export "$1=$jdk"; }
                link() { jdk "$1" own; ln -sf "$jdk/bin/java" path/java; }
                stub() { jdk "$1" 'with space'; program path/java "echo '    java.home = $jdk' >&2"; }
                packaged() { jdk "$1" own; ln -s "$jdk" kvorum/runtime; }
                program path/java 'exit 1'
                export HOME="$PWD" PATH="$PWD/path:$PATH"
                """;
        var ended =
                finish(start(Path.of("sh"), Map.of(), "-ec", script + commands, home.toString(), directory.toString()));
        return ended.out() + ended.err();
    }

    @ParameterizedTest
    @CsvSource({
        "27, variable KVORUM_JAVA_HOME 27; variable JAVA_HOME 26; installed 25",
        "27, variable JAVA_HOME 27; link 26; installed 25",
        "25, variable JAVA_HOME 1.8.0; installed 25",
        "25, variable JAVA_HOME 17; link 21; installed 24 25 28-ea",
        "25, link 28; installed 25",
        "26, installed 11 26 28-ea",
        "26, installed 26 25; chmod 777 $jdk",
        "25, stub 25",
        "25, stub 25; installed 28",
        "26, packaged 26; link 25; variable JAVA_HOME 17",
        "27, packaged 25; variable JAVA_HOME 27",
        "kvorumctl: needs, stub 24",
        "kvorumctl: needs, link 17; installed 21",
        "kvorumctl: needs, variable KVORUM_JAVA_HOME 17; variable JAVA_HOME 25"
    })
    void selectsTheJdk(String expected, String machine, @TempDir Path directory) throws Exception {
        assertThat(isolated(directory, machine + "; kvorum/bin/kvorumctl")).startsWith(expected + " ");
    }

    @ParameterizedTest
    @CsvSource({"data, tmp", "data/member data/.cache, tmp", "data/.cache, data/.cache"})
    void theCacheIsNotInADataDirectoryThatIsHome(String existing, String expected, @TempDir Path directory)
            throws Exception {
        var commands = "link 25; touch kvorum/cache; mkdir -p tmp " + existing
                + "; HOME=$PWD/data TMPDIR=$PWD/tmp kvorum/bin/kvorum";

        assertThat(isolated(directory, commands))
                .contains("-Dkvorum.cache=" + directory.toRealPath().resolve(expected));
    }

    @ParameterizedTest
    @ValueSource(strings = {"kvorum", "kvorumctl", "kvorumutl"})
    void pathsMayContainSpaces(String program, @TempDir Path directory) throws Exception {
        fakeJdk(directory.resolve("with space/jdk"), 25, TRAINING_JDK);
        var script = """
                cd 'with space'; mkdir kvorum; cp -R "$0/bin" "$0/lib" kvorum
                export HOME="$PWD" KVORUM_JAVA_HOME="$PWD/jdk" KVORUM_CACHE_DIR="$PWD/cache"
                kvorum/bin/kvorum create-caches
                KVORUM_ARCHIVE= "kvorum/bin/$1"
                """;
        var builder = new ProcessBuilder("sh", "-ec", script, home.toRealPath().toString(), program);
        var process =
                builder.directory(directory.toFile()).redirectErrorStream(true).start();

        assertThat(process.inputReader().lines())
                .anyMatch(line -> line.matches("-XX:AOTCache=.*/with space/kvorum/lib/cache/test-25/.*"))
                .noneMatch(line -> line.startsWith("space/"));
    }

    private static void fakeJdk(Path jdk, int version, String script) throws IOException {
        var java = Files.createDirectories(jdk.resolve("bin")).resolve("java");
        Files.writeString(jdk.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");
        Files.writeString(java, "#!/bin/sh\n" + script + "\n");
        assertThat(java.toFile().setExecutable(true)).isTrue();
    }

    @Test
    void theSecondStartLogsWhyTheJvmCannotStart() throws Exception {
        var impossible = Map.of("KVORUM_JAVA_OPTS", "-Xmx1000000g");
        assertThat(run(impossible, "--help").status()).isEqualTo(1);

        var ended = run(impossible, "--help");

        assertThat(ended.status()).isEqualTo(1);
        assertThat(ended.err())
                .startsWith("{\"level\":\"fatal\",")
                .contains("the JVM failed to start", "KVORUM_JAVA_OPTS")
                .endsWith("\"}\n");
        assertThat(run(Map.of(), "--help").status()).isZero();
    }

    @Test
    void theSecondStartLeavesOutACacheThatStopsTheJvm(@TempDir Path directory) throws Exception {
        var jdk = directory.resolve("jdk");
        fakeJdk(jdk, 25, "case $* in *AOTCache*) exit 1 ;; esac; echo \"$@\"");
        Files.writeString(Files.createDirectories(jvmCaches("25")).resolve("kvorum.aot"), "corrupt");
        var variables = Map.of("KVORUM_JAVA_HOME", jdk.toString(), "KVORUM_CACHE_DIR", directory + "/cache");
        assertThat(run(variables).status()).isOne();

        var ended = run(variables);

        assertThat(ended.status()).isZero();
        assertThat(ended.out()).contains("-jar").doesNotContain("AOTCache");
        assertThat(ended.err()).contains("the JVM cache is corrupt", "/kvorum.aot");
    }

    @Test
    void aFullHeapIsLogged() throws Exception {
        var large = home.resolve("large.yml");
        try (var file = new RandomAccessFile(large.toFile(), "rw")) {
            file.setLength(200 << 20);
        }
        var ended = run(Map.of("KVORUM_JAVA_OPTS", "-Xmx32m"), "--config-file=" + large);

        assertThat(ended.status()).isEqualTo(3);
        assertThat(ended.err().lines())
                .last()
                .asString()
                .matches(
                        "\\{\"level\":\"fatal\",\"ts\":\"[-0-9]+T[0-9:]+Z\",\"caller\":.*\"msg\":\"out of memory: .*\\}")
                .contains("KVORUM_JAVA_OPTS=-Xmx");
    }

    /** Otherwise, Java reads from or writes to the first files that it opens. */
    @Test
    void closedStandardStreamsAreOpened() throws Exception {
        var script = """
                exec <&- >&- 2>&-
                home=.
                . lib/java.sh
                streams="$(readlink /proc/$$/fd/0) $(readlink /proc/$$/fd/1) $(readlink /proc/$$/fd/2)"
                echo "$streams" >streams
                """;
        var process =
                new ProcessBuilder("sh", "-c", script).directory(home.toFile()).start();

        assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
        assertThat(home.resolve("streams")).hasContent("/dev/null /dev/null /dev/null");
    }

    @Test
    void javaHomeMayBeALink(@TempDir Path directory) throws Exception {
        var jdk = directory.resolve("jdk-98");
        fakeJdk(jdk, 98, "exit 42");
        var link = Files.createSymbolicLink(directory.resolve("current"), jdk);

        assertThat(run(Map.of("JAVA_HOME", link.toString())).status()).isEqualTo(42);
    }

    @ParameterizedTest
    @ValueSource(strings = {"kvorum", "kvorumctl", "kvorumutl"})
    void aCopiedExecutableSaysToUseALink(String name, @TempDir Path directory) throws Exception {
        var copy = Files.createDirectory(directory.resolve("bin")).resolve(name.replace("kvorum", "etcd"));
        Files.copy(SCRIPT.resolveSibling(name), copy);

        var process = new ProcessBuilder("sh", copy.toString(), "--help").start();

        assertThat(process.getErrorStream())
                .asString(java.nio.charset.StandardCharsets.UTF_8)
                .hasLineCount(1)
                .contains("is a copy", "ln -sf /opt/kvorum/bin/" + name + " " + copy);
        assertThat(process.waitFor()).isOne();
    }

    @Test
    void aMissingJdkIsAnError() throws Exception {
        var ended = run(Map.of("KVORUM_JAVA_HOME", "/nonexistent"));

        assertThat(ended.status()).isEqualTo(1);
        assertThat(ended.err()).startsWith("kvorum: needs a JDK 25 or newer");
    }

    @Test
    void linesHaveAPriorityOnlyIfTheUnitAsksAndStandardErrorIsTheJournal() throws Exception {
        run(Map.of(), "--version");
        var file = Files.readAttributes(home.resolve("err"), "unix:dev,ino");
        var stream = file.get("dev") + ":" + file.get("ino");

        assertThat(run(Map.of("KVORUM_JOURNAL", "yes", "JOURNAL_STREAM", stream), "stray")
                        .err())
                .startsWith("<6>{")
                .contains("\n<4>{\"level\":\"warn\"");
        assertThat(run(Map.of("JOURNAL_STREAM", stream), "stray").err()).startsWith("{");
        assertThat(run(Map.of("KVORUM_JOURNAL", "yes", "JOURNAL_STREAM", "1:1"), "stray")
                        .err())
                .startsWith("{");
    }
}
